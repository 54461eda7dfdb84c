import { expect, test } from "vitest";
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
