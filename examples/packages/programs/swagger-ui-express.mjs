import { once } from "node:events";
import express from "express";
import swaggerUi from "swagger-ui-express";

const server = express()
  .use("/docs", swaggerUi.serve, swaggerUi.setup({ openapi: "3.0.0" }))
  .listen(0, "127.0.0.1");
await once(server, "listening");
for (const path of ["/docs/", "/docs/swagger-ui.css"]) {
  const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`);
  console.log(path, response.status, (await response.text()).length);
}
process.exit(0);
