/** Runs in which Secrets are written in every way, for tests that no output has their values. */
import { LAST_APPLIED } from "../../models/kubectl/index.ts";
import type { ApiRequest, PatchRequest } from "../../models/machinery/api.ts";
import type { Json, KubeObject } from "../../models/machinery/kinds/index.ts";
import type { AnySuite } from "../harness/suite.ts";
import type { ServedScenario } from "../serve/index.ts";
import { Served } from "../serve/testing.ts";
import { always, type Cluster, simulate } from "../simulate/index.ts";
import { takeRegistered } from "../simulate/registry.ts";

/** Every value in these runs has this word. */
const CANARY = "CANARY";

/** The values of these runs that a text has, as they are or in base64, also twice encoded. */
export function canariesIn(text: string, depth = 2): readonly string[] {
  const plain = text.match(new RegExp(`${CANARY}[\\w-]*`, "g")) ?? [];
  const encoded = depth === 0 ? [] : [...new Set(text.match(/[A-Za-z0-9+/]{8,}/g))];
  const decoded = encoded.flatMap((run) =>
    [0, 1, 2, 3].map((at) => Buffer.from(run.slice(at), "base64").toString("latin1")),
  );
  return [...new Set([...plain, ...(decoded.length === 0 ? [] : canariesIn(decoded.join("\n"), depth - 1))])];
}

export function secretWith(name: string, fields: object, annotations: object = {}): KubeObject {
  const metadata = { name, namespace: "default", annotations };
  return { apiVersion: "v1", kind: "Secret", metadata, ...fields } as KubeObject;
}

const plain = (way: string) => `${CANARY}-${way}`;
const encoded = (way: string) => btoa(plain(way));
const applied = (way: string) => `${JSON.stringify(secretWith("s", { stringData: { a: plain(way) } }))}\n`;

/** The recording of a served cluster, and the status code of each write by a client. */
export function servedWithSecrets(): { readonly scenario: ServedScenario; readonly codes: readonly number[] } {
  const served = new Served({ nodes: 1 }, "ahead", [secretWith("given", { stringData: { a: plain("manifests") } })]);
  const at = { resource: "secrets", namespace: "default", name: "s", subresource: "", dryRun: false } as const;
  const patch = (type: PatchRequest["type"], body: unknown): ApiRequest => {
    return {
      verb: "patch",
      ...at,
      type,
      patch: body as Json,
      fieldManager: "test",
      ...(type === "apply" ? { force: true } : {}),
    };
  };
  const first = secretWith("s", { data: { a: encoded("create") } }, { [LAST_APPLIED]: applied("annotation") });
  const requests: readonly ApiRequest[] = [
    { verb: "create", ...at, name: "", object: first },
    { verb: "update", ...at, object: secretWith("s", { stringData: { a: plain("update") } }) },
    // The same value in the other spelling changes nothing, so the store gets no write.
    patch("merge", { data: { a: encoded("update") } }),
    patch("apply", secretWith("s", { data: { b: encoded("apply") } })),
    patch("merge", {
      stringData: { c: plain("merge") },
      metadata: { annotations: { [LAST_APPLIED]: applied("patched") } },
    }),
    patch("strategic", { data: { $patch: "replace", a: encoded("strategic") } }),
    patch("json", [{ op: "add", path: "/data/d", value: encoded("json") }]),
    patch("json", [{ op: "add", path: "/stringData", value: { e: plain("json-object") } }]),
    patch("json", [
      { op: "add", path: `/metadata/annotations/${LAST_APPLIED.replace("/", "~1")}`, value: applied("json-note") },
    ]),
    patch("json", [
      { op: "add", path: "/metadata/annotations/tmp", value: encoded("moved") },
      { op: "move", from: "/metadata/annotations/tmp", path: "/data/f" },
    ]),
    patch("json", [{ op: "test", path: "/data/d", value: encoded("json") }]),
    patch("json", [{ op: "test", path: "/data/d", value: encoded("failed-test") }]),
    patch("merge", { data: { g: plain("not base64") } }),
    patch("merge", { stringData: plain("no-map") }),
    patch("merge", { stringData: { h: [plain("no-text")] } }),
    patch("merge", { stringdata: { i: plain("misspelt") } }),
    { verb: "create", ...at, name: "", dryRun: true, object: secretWith("t", { stringData: { a: plain("dry-run") } }) },
    {
      verb: "list",
      ...at,
      labelSelector: "",
      fieldSelector: "",
      resourceVersion: "",
      resourceVersionMatch: "",
      limit: 0,
      continue: "",
    },
  ];
  served.watched("secrets");
  const codes = requests.map((request) => {
    const answer = served.call(request);
    return answer?.kind === "status" ? answer.status.code : 200;
  });
  return { scenario: served.recorded(), codes };
}

/** A scenario file in which kubectl writes Secrets. */
export const KUBECTL_WITH_SECRETS = {
  suite: "control-plane",
  system: { nodes: 1, masters: 1, objects: [secretWith("s", { stringData: { a: plain("object") } })] },
  workload: [
    { kind: "apply", atMs: 5000, objects: [secretWith("s", { data: { a: encoded("apply") } })] },
    { kind: "apply", atMs: 5200, objects: [secretWith("s", { data: { a: encoded("apply-again") } })] },
    { kind: "patch", atMs: 5400, resource: "secrets", name: "s", patch: { stringData: { b: plain("patch") } } },
    { kind: "annotate", atMs: 5600, resource: "secrets", name: "s", values: { [LAST_APPLIED]: applied("annotate") } },
    { kind: "replace", atMs: 5800, object: secretWith("s", { stringData: { a: plain("replace") } }) },
  ],
  phases: { chaosMs: 6000, settleMs: 60_000 },
};

/** A program beside a cluster that writes, reads, prints and exports values of Secrets. */
export const PROGRAM_WITH_SECRETS = String.raw`
import { readFileSync } from "node:fs";
import { request } from "node:https";
const token = readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8");
const canary = (way) => "${CANARY}-" + way;
export const seen = { codes: [], values: [canary("early")] };
console.log("will write", canary("early"));

function ask(method, path, type, ...pieces) {
  const headers = { authorization: "Bearer " + token, "content-type": type };
  const url = "https://" + process.env.KUBERNETES_SERVICE_HOST + "/api/v1/namespaces/default/secrets" + path;
  return new Promise(async (resolve) => {
    const asked = request(url, { method, headers }, async (response) => {
      let text = "";
      for await (const chunk of response) text += chunk;
      seen.codes.push(response.statusCode);
      console.log(text);
      resolve(JSON.parse(text));
    });
    for (const piece of pieces) {
      asked.write(piece);
      await new Promise((wake) => setTimeout(wake, 5));
    }
    asked.end();
  });
}
const field = (number, ...parts) => {
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from([number * 8 + 2, bytes.length]), bytes]);
};
const protobuf = (name, value) => Buffer.concat([
  Buffer.from("k8s\0"),
  field(1, field(1, "v1"), field(2, "Secret")),
  field(2, field(1, field(1, name)), field(2, field(1, "a"), field(2, value))),
]);
const [json, merge] = ["application/json", "application/merge-patch+json"];
await ask("POST", "", json, JSON.stringify({ metadata: { name: "p" }, stringData: { a: canary("early"), pem: "-\n" + canary("line") + "\n" } }));
await ask("POST", "", "application/vnd.kubernetes.protobuf", protobuf("q", canary("protobuf")));
await ask("POST", "", "application/vnd.kubernetes.protobuf", protobuf("q", canary("refused")));
await ask("PATCH", "/p", merge, '{"stringData":{"b":"' + canary("spl"), 'it"}}');
await ask("PATCH", "/p", "application/json-patch+json", JSON.stringify([{ op: "add", path: "/data/c", value: btoa(canary("json")) }]));
await ask("PATCH", "/p?fieldManager=m", "application/apply-patch+yaml", "apiVersion: v1\nkind: Secret\nmetadata: {name: p}\nstringData:\n  d: " + canary("yaml"));
await ask("PATCH", "/p", merge, '{"stringData":{"e":"' + canary("malformed"));
const { items } = await ask("GET", "", json);
for (const { data } of items) for (const value of Object.values(data)) seen.values.push(atob(value));
console.log("has read", seen.values.join(" "));
seen.isDone = true;
setInterval(() => {}, 1000);
`;

/** Its simulation, which fails with an explanation that quotes the values. */
export function suiteWithSecrets(program: string): AnySuite {
  const notDone = always<Cluster>("not done", (cluster) => {
    if (cluster.list("secrets").length === 0) return true;
    const { seen } = (cluster.programs[0]?.state.exports ?? {}) as {
      readonly seen?: Readonly<Record<string, unknown>>;
    };
    return seen?.["isDone"] !== true || `answers ${seen["codes"]}, values ${seen["values"]}`;
  });
  const suite = simulate<Cluster>("secrets", { cluster: {}, program, properties: [notDone] });
  takeRegistered();
  return suite as unknown as AnySuite;
}

/** A scenario file of that simulation. */
export const OPERATED_WITH_SECRETS = {
  suite: "secrets",
  system: { nodes: 0, masters: 1, objects: [secretWith("given", { stringData: { a: plain("given") } })] },
  phases: { chaosMs: 8000, settleMs: 1000 },
};
