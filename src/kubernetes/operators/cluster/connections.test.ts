import { expect, test } from "vitest";
import { chunkText, closesConnection, parseRequest, responseText } from "./connections.ts";

const bytesOf = (text: string) => Buffer.from(text, "utf8").toString("latin1");

test.each([
  ["its length", `PUT /a?b=c HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\n${bytesOf("aéb")}`],
  [
    "chunks",
    `PUT /a?b=c HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n${chunkText("a")}${chunkText("éb")}${chunkText("")}`,
  ],
])("a request with %s is read once all of it has come", (_, text) => {
  for (let length = 0; length < text.length; length++) expect(parseRequest(text.slice(0, length))).toBeNull();
  const read = parseRequest(`${text}GET / HTTP/1.1\r\nConnection: close\r\n\r\n`)!;
  expect(read.request).toMatchObject({ method: "PUT", url: "/a?b=c", body: bytesOf("aéb") });
  const next = parseRequest(read.rest)!;
  expect([next.request.method, next.rest, closesConnection(read.request), closesConnection(next.request)]).toEqual([
    "GET",
    "",
    false,
    true,
  ]);
});

test("an answer has the length of its bytes, and to HEAD no body", () => {
  const response = { status: 200, headers: { a: "b" }, body: "é" };
  const request = { method: "GET", url: "/", headers: {}, body: "" };
  const head = "HTTP/1.1 200 \r\na: b\r\ncontent-length: 2\r\n\r\n";
  expect(responseText(response, request)).toBe(head + bytesOf("é"));
  expect(responseText(response, { ...request, method: "HEAD" })).toBe(head);
});
