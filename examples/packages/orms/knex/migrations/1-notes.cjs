exports.up = (knex) =>
  knex.schema.createTable("notes", (table) => {
    table.increments();
    table.text("text");
  });

exports.down = (knex) => knex.schema.dropTable("notes");
