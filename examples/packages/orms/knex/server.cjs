const { join } = require("node:path");
const { serve } = require("../serve.cjs");

require("dotenv").config({ path: join(__dirname, "settings.env"), quiet: true });
const migrations = { directory: join(__dirname, process.env.MIGRATIONS) };
const knex = require("knex")({ client: "pg", connection: process.env.DATABASE_URL, migrations });

knex.migrate.latest().then(() => serve({ add: (text) => knex("notes").insert({ text }), list: () => knex("notes") }));
