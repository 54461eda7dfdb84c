// The hosts do not replicate their values.
const values = new Map();
require("node:http")
  .createServer((request, response) => {
    const [, key, value] = request.url.split("/");
    if (request.method === "PUT") values.set(key, value);
    response.writeHead(values.has(key) ? 200 : 404).end(values.get(key));
  })
  .listen(80);
