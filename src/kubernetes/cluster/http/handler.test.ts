import { once } from "node:events";
import { createServer, get, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { type ApiBackend, createApiListener } from "./index.ts";

const TABLE = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };

/** The answer to a request for a table. */
function tableFrom(executor: Partial<ApiBackend>, url: string) {
  let status = 0;
  let text = "";
  const add = (more = "") => {
    text += more;
  };
  const handle = createApiListener({ wallUs: () => 0, ...executor } as ApiBackend);
  const end = (event: string, listener: () => void) => {
    if (event === "end") listener();
  };
  const request = { method: "GET", url, headers: TABLE, setEncoding() {}, on: end as never };
  handle(request, {
    writeHead(code) {
      status = code;
    },
    flushHeaders() {},
    write: add,
    end: add,
    destroy() {},
    on() {},
  });
  return { status, body: JSON.parse(text) };
}

test("a bookmark in a watch of tables has a row that says nothing but the version", () => {
  const object = { apiVersion: "v1", kind: "Pod", metadata: { name: "", resourceVersion: "7" } };
  const watch: ApiBackend["watch"] = (_http, _request, watcher) => {
    watcher.events([{ type: "BOOKMARK", object }]);
    return () => {};
  };
  const { body } = tableFrom({ watch }, "/api/v1/pods?watch=true&allowWatchBookmarks=true");
  const [row] = body.object.rows;
  expect([body.type, body.object.kind, new Set(row.cells)]).toEqual(["BOOKMARK", "Table", new Set([""])]);
  expect(row.object.metadata).toEqual({ resourceVersion: "7" });
});

test("a request that meets a bug of ours gets an answer, and the server goes on", () => {
  const broken = { apiVersion: "v1", kind: "Pod", metadata: { name: "p" } };
  const call: ApiBackend["call"] = (_http, _request, answer) =>
    answer({ kind: "object", object: broken, warnings: [] });
  const { status, body } = tableFrom({ call }, "/api/v1/namespaces/default/pods/p");
  expect(status).toBe(500);
  expect(body).toMatchObject({ reason: "InternalError", message: expect.stringContaining("TypeError") });
});

test("a warning reaches its client in UTF-8, unless it has a control character", async () => {
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a: "€" } };
  const call: ApiBackend["call"] = (_http, _request, answer) =>
    answer({ kind: "object", object, warnings: ["⚠ größer", "a\u007fb"] });
  const server = createServer(createApiListener({ wallUs: () => 0, call } as ApiBackend)).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const asked = get({ host: "127.0.0.1", port, path: "/api/v1/namespaces/default/configmaps/a" });
  const [response] = (await once(asked, "response")) as [IncomingMessage];
  expect(Buffer.from(response.headers.warning!, "latin1").toString()).toBe('299 - "⚠ größer"');
  expect(await json(response)).toMatchObject(object);
});
