const { createServer } = require("node:http");

/** Stores the first note, and then serves the notes. */
exports.serve = async ({ add, list }) => {
  await add("first");
  createServer(async ({ method }, response) => {
    if (method === "POST") await add("more");
    response.end(JSON.stringify(await list()));
  }).listen(8080);
};
