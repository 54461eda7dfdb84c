import { join } from "node:path";
import autoload from "@fastify/autoload";
import swagger from "@fastify/swagger";
import swaggerUi from "@fastify/swagger-ui";
import fastify from "fastify";

const app = fastify();
await app.register(swagger);
await app.register(swaggerUi, { routePrefix: "/docs" });
for (const folder of ["plugins", "routes"])
  await app.register(autoload, { dir: join(import.meta.dirname, "autoload", folder) });
const address = await app.listen({ port: 0, host: "127.0.0.1" });
for (const path of ["/users", "/docs/json", "/docs/static/swagger-ui.css"]) {
  const response = await fetch(address + path);
  const text = await response.text();
  console.log(path, response.status, text.length, text.slice(0, 30));
}
process.exit(0);
