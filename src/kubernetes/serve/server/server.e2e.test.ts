import { connect } from "node:tls";
import { expect, test } from "vitest";
import { createTlsIdentity } from "./certificates.ts";
import { LocalServer } from "./server.ts";

test("a request of several TLS records is answered although the long answer before it has only just left", async () => {
  const identity = await createTlsIdentity();
  const body = "b".repeat(20_000);
  const server = new LocalServer(identity, (request, response) => {
    if (request.method === "PUT")
      request.resume().on("end", () => response.setHeader("connection", "close").end("the second answer"));
    else
      setImmediate(() => {
        response.end("a".repeat(100_000));
        // As Go does at the beginning of a connection.
        socket.setMaxSendFragment(1024);
        socket.write(`PUT / HTTP/1.1\r\nhost: a\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
      });
  });
  const socket = connect({ host: "127.0.0.1", port: await server.listen(0), ca: identity.ca });
  socket.write("GET / HTTP/1.1\r\nhost: a\r\n\r\n");
  let received = "";
  socket.on("data", (part) => (received += part)).on("error", () => {});
  await new Promise((resolve) => socket.on("close", resolve));
  server.close();
  expect(received.slice(-17)).toBe("the second answer");
});
