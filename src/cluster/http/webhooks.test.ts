import { beforeEach, expect, test } from "vitest";
import { TestApi } from "./testing.ts";

// biome-ignore lint/suspicious/noExplicitAny: reviews are looked at as they come
type Loose = any;

/** The calls of the webhooks, and their answers. */
let asked: Loose[] = [];
let answer: (name: string, request: Loose) => Loose = () => ({ allowed: true });
beforeEach(() => {
  asked = [];
});

const api = new TestApi({ webhooks: "hooks" });
api.world.start(
  "hooks",
  {
    boot: () => ({ state: null, effects: [] }),
    step(state: null, input: Loose) {
      const { id, flight, call, review } = input.message;
      asked.push([
        call.name,
        review.request.operation,
        (review.request.object ?? review.request.oldObject).metadata.name,
      ]);
      const response = answer(call.name, review.request);
      const outcome =
        typeof response === "string"
          ? { kind: "failed", message: response }
          : { kind: "answered", review: { response } };
      const message = { kind: "apiReviewed", id, flight, outcome };
      return { state, effects: [{ kind: "send", to: "a", message }] };
    },
    disk: { empty: null, write: () => null, pieces: () => [] },
  } as Loose,
  {},
);

const configmaps = "/api/v1/namespaces/default/configmaps";
const configuration = (kind: string, name: string, more: object = {}) => ({
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: `${kind}WebhookConfiguration`,
  metadata: { name },
  webhooks: [
    {
      name: `${name}.example.com`,
      clientConfig: { url: "https://127.0.0.1:9443/x" },
      rules: [{ operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] }],
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      ...more,
    },
  ],
});
const post = (resource: string, body: object) =>
  api.ask("POST", `/apis/admissionregistration.k8s.io/v1/${resource}webhookconfigurations`, body);
post("mutating", configuration("Mutating", "change"));
post("validating", configuration("Validating", "check", { objectSelector: { matchLabels: { checked: "yes" } } }));
post("validating", configuration("Validating", "lax", { failurePolicy: "Ignore" }));

const labelled = [{ op: "add", path: "/metadata/labels", value: { checked: "yes" } }];

test("a webhook changes an object, and the next ones see it as it is then", () => {
  answer = (name) =>
    name === "change.example.com"
      ? { allowed: true, patchType: "JSONPatch", patch: btoa(JSON.stringify(labelled)) }
      : { allowed: true };
  const { code, body } = api.ask("POST", configmaps, { metadata: { name: "one" } });
  expect([code, body.metadata.labels]).toEqual([201, { checked: "yes" }]);
  expect(asked).toEqual(["change", "check", "lax"].map((name) => [`${name}.example.com`, "CREATE", "one"]));
  expect(api.ask("merge", `${configmaps}/one`, { data: { a: "1" } }).body.data).toEqual({ a: "1" });
  expect(asked.slice(3).map(([, operation]) => operation)).toEqual(["UPDATE", "UPDATE", "UPDATE"]);
});

test("a webhook can refuse a request, also a deletion", () => {
  answer = (name) =>
    name.startsWith("check") ? { allowed: false, status: { message: "not today" } } : { allowed: true };
  const refused = api.ask("DELETE", `${configmaps}/one`).body;
  expect([refused.code, refused.message]).toEqual([
    400,
    'admission webhook "check.example.com" denied the request: not today',
  ]);
  expect(api.ask("GET", `${configmaps}/one`).code).toBe(200);
});

test("whether a request goes on without an answer is for its webhook to say", () => {
  answer = (name) => (name.startsWith("lax") ? "no answer" : { allowed: true });
  expect(api.ask("POST", configmaps, { metadata: { name: "two" } }).code).toBe(201);
  answer = () => "connection refused";
  expect(api.ask("POST", configmaps, { metadata: { name: "three" } }).body.message).toBe(
    'Internal error occurred: failed calling webhook "change.example.com": connection refused',
  );
});

test("nothing else is asked about", () => {
  api.ask("POST", "/api/v1/namespaces/default/secrets", { metadata: { name: "s" } });
  expect(asked).toEqual([]);
});

test("a webhook is asked only if its conditions hold", () => {
  answer = () => ({ allowed: true });
  const conditions = [
    "request.operation == 'CREATE'",
    "object.metadata.labels['size'] == 'big'",
    "size(object.data) > 1",
  ];
  const matchConditions = conditions.map((expression, i) => ({ name: `c${i}`, expression }));
  post("validating", configuration("Validating", "picky", { matchConditions, failurePolicy: "Ignore" }));
  const isAsked = (name: string, size: string, data: object) => {
    asked = [];
    api.ask("POST", configmaps, { metadata: { name, labels: { size } }, data });
    return asked.some(([webhook]) => webhook === "picky.example.com");
  };
  expect(isAsked("big", "big", { a: "1", b: "2" })).toBe(true);
  expect(isAsked("small", "small", { a: "1", b: "2" })).toBe(false);
  expect(isAsked("empty", "big", { a: "1" })).toBe(false);
});
