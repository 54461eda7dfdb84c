import v8 from "node:v8";
import { expect, test, vi } from "vitest";
import { Http2Socket } from "./http2.ts";

/** Sends a request, and answers it with the header that has this index in HPACK's table. */
function exchange(index: number) {
  const listener = { onHead: vi.fn(), onData() {}, onEnd() {}, onError: vi.fn() };
  const settings = [0, 0, 0, 4, 0, 0, 0, 0, 0];
  const headers = [0, 0, 1, 1, 4, 0, 0, 0, 1, 0x80 | index];
  const socket = new Http2Socket({ method: "GET", path: "/", headers: { host: "n1" } }, listener);
  socket.write(Buffer.from([...settings, ...headers]));
  return listener;
}

test("a finished exchange is collected before Node's next tick", () => {
  const before = v8.queryObjects(Http2Socket, { format: "count" });
  for (let i = 0; i < 20; i++) expect(exchange(8).onHead).toHaveBeenCalledWith(200, []);
  expect(v8.queryObjects(Http2Socket, { format: "count" }) - before).toBeLessThan(10);
});

test("invalid headers fail the request", () => {
  const { onHead, onError } = exchange(100);
  expect(onError).toHaveBeenCalledWith(expect.stringContaining("invalid headers"));
  expect(onHead).not.toHaveBeenCalled();
});
