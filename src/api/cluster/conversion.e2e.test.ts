import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runScenario } from "../../harness/run.ts";
import { decode } from "../../harness/schema.ts";
import { type Cluster, eventually, simulate } from "../index.ts";
import { takeSimulations } from "../registry.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-conversion-"));
afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
  takeSimulations();
});

const PROGRAM = `
  import { createServer } from "node:http";
  createServer((request, response) => {
    let text = "";
    request.on("data", (part) => (text += part));
    request.on("end", () => {
      const { request: { uid, desiredAPIVersion: apiVersion, objects }, ...review } = JSON.parse(text);
      const convertedObjects = objects.map(({ size, count, ...rest }) => ({ ...rest, apiVersion, size: count, count: size }));
      response.end(JSON.stringify({ ...review, response: { uid, result: { status: "Success" }, convertedObjects } }));
    });
  }).listen(8080);
  const ask = async (path, body) => {
    const headers = { authorization: "Bearer x", "content-type": "application/json" };
    const url = "https://" + process.env.KUBERNETES_SERVICE_HOST + path;
    return fetch(url, { method: body === undefined ? "GET" : "POST", headers, body: JSON.stringify(body) });
  };
  const versions = Object.entries({ v1: "size", v2: "count" }).map(([name, field]) => ({
    name, served: true, storage: name === "v1",
    schema: { openAPIV3Schema: { type: "object", properties: { [field]: { type: "integer" } } } },
  }));
  const service = { type: "ExternalName", externalName: "operator-1" };
  await ask("/api/v1/namespaces/default/services", { metadata: { name: "hook" }, spec: service });
  export const seen = [];
  for (const [kind, clientConfig] of Object.entries({
    Crate: { url: "https://operator-1:8080/convert" },
    Barrel: { service: { namespace: "default", name: "hook", port: 8080 } },
    Sack: { service: { namespace: "default", name: "absent" } },
  })) {
    const plural = kind.toLowerCase() + "s";
    const conversion = { strategy: "Webhook", webhook: { clientConfig, conversionReviewVersions: ["v1"] } };
    await ask("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
      metadata: { name: plural + ".example.com" },
      spec: { group: "example.com", scope: "Cluster", names: { plural, kind }, versions, conversion },
    });
    await new Promise((resolve) => setTimeout(resolve, 500));
    const path = "/apis/example.com/v2/" + plural;
    const created = await (await ask(path, { apiVersion: "example.com/v2", kind, metadata: { name: "a" }, count: 3 })).json();
    if (created.kind === "Status") seen.push(created.message.split(": ").at(-1));
    else {
      const { value } = await (await ask(path + "?watch=1")).body.getReader().read();
      seen.push(created.count, JSON.parse(Buffer.from(value).toString()).object.count);
    }
  }`;

test("a program converts its custom resources, at a URL and behind a Service", () => {
  const program = join(directory, "operator.mjs");
  writeFileSync(program, PROGRAM);
  const expected = JSON.stringify([[3, 3, 3, 3, 'service "absent" not found'], 3, 3]);
  const suite = simulate<Cluster>("conversion", {
    cluster: {},
    program,
    properties: [
      eventually("it sees version 2, and version 1 is stored", (cluster) => {
        const { seen } = (cluster.programs[0]?.state.exports ?? {}) as { readonly seen?: unknown };
        const stored = ["crates", "barrels"].flatMap((plural) => cluster.list(`${plural}.example.com`));
        const found = JSON.stringify([seen, ...stored.map((object) => (object as { readonly size?: number }).size)]);
        return found === expected || `it is ${found}`;
      }),
    ],
  });
  const parts = { suite: suite.name, system: { nodes: 0 }, phases: { chaosMs: 10_000, settleMs: 10_000 } };
  expect(runScenario(suite, decode(suite.schema, parts, "a scenario")).verdict).toEqual({ kind: "holds" });
});
