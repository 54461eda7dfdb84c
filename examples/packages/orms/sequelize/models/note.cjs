module.exports = (sequelize, DataTypes) => sequelize.define("Note", { text: DataTypes.TEXT });
