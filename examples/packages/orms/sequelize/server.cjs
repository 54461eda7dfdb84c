const { readdirSync } = require("node:fs");
const { join } = require("node:path");
const { DataTypes, Sequelize } = require("sequelize");
const { serve } = require("../serve.cjs");

const sequelize = new Sequelize(process.env.DATABASE_URL, { logging: false });
for (const file of readdirSync(join(__dirname, "models")))
  require(join(__dirname, "models", file))(sequelize, DataTypes);
const { Note } = sequelize.models;

sequelize.sync().then(() => serve({ add: (text) => Note.create({ text }), list: () => Note.findAll() }));
