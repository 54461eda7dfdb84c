import { beforeEach, expect, test } from "vitest";
import { createRequest } from "../../../../models/machinery/client/requests.ts";
import { onBehalfOf, userNamed } from "../../../../models/machinery/users.ts";
import { TestApi } from "./testing.ts";

// biome-ignore lint/suspicious/noExplicitAny: reviews are looked at as they come
type Loose = any;

/** The requests that webhooks have got, each with the short name of its webhook. */
let asked: Loose[] = [];
/** The response of a webhook. A text: the call fails. `review` replaces fields around the response. */
let answer: (name: string, request: Loose) => Loose;

const api = new TestApi({ webhooks: "hooks", disableAdmissionPlugins: ["ServiceAccount"] });
api.world.start(
  "hooks",
  {
    boot: () => ({ state: null, effects: [] }),
    step(state: null, input: Loose) {
      const { id, flight, call, review } = input.message;
      const { apiVersion, kind, request } = review;
      const hook = call.name.split(".")[0];
      asked.push({ hook, ...request });
      const given = answer(hook, request);
      const whole = { apiVersion, kind, response: { uid: request.uid, ...given }, ...given.review };
      const outcome =
        typeof given === "string" ? { kind: "failed", message: given } : { kind: "answered", review: whole };
      return { state, effects: [{ kind: "send", to: "a", message: { kind: "apiReviewed", id, flight, outcome } }] };
    },
    disk: { empty: null, write: () => null, pieces: () => [] },
  } as Loose,
  {},
);

const DEFAULT = "/api/v1/namespaces/default";
const CONFIG_MAPS = `${DEFAULT}/configmaps`;
const collection = (phase: string) => `/apis/admissionregistration.k8s.io/v1/${phase}webhookconfigurations`;
const on = (resource: string, group = "", version = "v1") => ({
  rules: [{ operations: ["*"], apiGroups: [group], apiVersions: [version], resources: [resource] }],
});

function register(phase: "mutating" | "validating", name: string, more: object = {}) {
  const webhook = {
    name: `${name}.example.com`,
    clientConfig: { url: "https://127.0.0.1:9443/x" },
    ...on("configmaps"),
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    ...more,
  };
  return api.ask("POST", collection(phase), { metadata: { name }, webhooks: [webhook] });
}

const patching = (path: string, value: unknown) => ({
  allowed: true,
  patchType: "JSONPatch",
  patch: btoa(JSON.stringify([{ op: "add", path, value }])),
});
const create = (more: object = {}) => api.ask("POST", CONFIG_MAPS, { metadata: { generateName: "c-" }, ...more });
const hooks = () => asked.map(({ hook }) => hook);
const POD = { spec: { containers: [{ name: "main", image: "app" }] } };

beforeEach(() => {
  for (const phase of ["mutating", "validating"]) api.ask("DELETE", collection(phase));
  asked = [];
  answer = () => ({ allowed: true });
});

test("a webhook changes an object, and the next ones see it as it is then stored", () => {
  register("mutating", "change");
  register("validating", "check", { objectSelector: { matchLabels: { checked: "yes" } } });
  register("validating", "other", on("secrets"));
  answer = (name) => (name === "change" ? patching("/metadata/labels", { checked: "yes" }) : { allowed: true });
  const { metadata } = create().body;
  expect([metadata.labels, hooks()]).toEqual([{ checked: "yes" }, ["change", "check"]]);
  expect(asked[1]).toMatchObject({
    name: metadata.name,
    object: { metadata: { uid: metadata.uid } },
    userInfo: { groups: ["system:masters", "system:authenticated"] },
    options: { kind: "CreateOptions" },
  });
  api.ask("merge", `${CONFIG_MAPS}/${metadata.name}`, { data: { a: "1" } });
  api.ask("DELETE", `${CONFIG_MAPS}/${metadata.name}`);
  expect(asked.slice(2).map(({ operation }) => operation)).toEqual(["UPDATE", "UPDATE", "DELETE"]);
});

test("a webhook sees the user on whose behalf a request is made", () => {
  register("validating", "check");
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "of-ann", namespace: "default" } };
  api.world.call("a", onBehalfOf(userNamed("ann"), createRequest(object)));
  expect(asked).toMatchObject([{ userInfo: { username: "ann" } }]);
});

test("a webhook can refuse a deletion, also that of a collection, and its warnings reach the client", () => {
  const { name } = create({ metadata: { name: "kept", labels: { kept: "yes" } } }).body.metadata;
  register("validating", "check");
  answer = () => ({ allowed: false, status: { message: "not today" }, warnings: ["careful"] });
  for (const path of [`/${name}`, "?labelSelector=kept"]) {
    const { code, body, headers } = api.ask("DELETE", CONFIG_MAPS + path);
    expect([code, body.message]).toEqual([400, 'admission webhook "check.example.com" denied the request: not today']);
    expect(JSON.stringify(headers)).toContain("careful");
  }
  expect(api.ask("GET", `${CONFIG_MAPS}/${name}`).code).toBe(200);
});

test.each([
  ["connection refused", "connection refused"],
  [{ allowed: true, uid: "other" }, "expected response.uid="],
  [
    { allowed: true, review: { kind: undefined } },
    "expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview",
  ],
  [{ allowed: true, review: { response: null } }, "webhook response was absent"],
  [{ ...patching("/data", {}), patchType: undefined }, "response.patch but not response.patchType"],
  [{ ...patching("/data", {}), patch: "e30=" }, "undecodable patch"],
])("the answer %j fails the request unless failures are ignored", (response, message) => {
  answer = () => response;
  register("mutating", "lax", { failurePolicy: "Ignore" });
  expect(create().code).toBe(201);
  register("mutating", "strict");
  expect(create().body).toMatchObject({ code: 500, message: expect.stringContaining(message) });
});

test.each([
  ["/no/such/place", 1],
  ["/metadata", null],
  ["/data", 1],
])("a patch that puts into %s the value %j is never ignored", (path, value) => {
  register("mutating", "lax", { failurePolicy: "Ignore" });
  answer = () => patching(path, value);
  expect(create().code).toBe(500);
});

test("a webhook runs again if it asks for that and a later one has changed the object", () => {
  register("mutating", "a", { ...on("pods"), reinvocationPolicy: "IfNeeded" });
  register("mutating", "b", on("pods"));
  register("mutating", "c", { ...on("pods"), reinvocationPolicy: "IfNeeded" });
  answer = (name) =>
    name === "b" ? patching("/spec/containers/-", { name: "side", image: "proxy:1" }) : { allowed: true };
  const { spec } = api.ask("POST", `${DEFAULT}/pods`, { metadata: { name: "injected" }, ...POD }).body;
  expect([hooks(), spec.containers[1].imagePullPolicy]).toEqual([["a", "b", "c", "a"], "IfNotPresent"]);
});

test("a patch can rely on the empty structs that Go writes, and its result is made canonical", () => {
  register("mutating", "limit", on("pods"));
  answer = () => patching("/spec/containers/0/resources/limits", { cpu: "0.5" });
  const { metadata, spec } = api.ask("POST", `${DEFAULT}/pods`, { metadata: { generateName: "p-" }, ...POD }).body;
  expect([metadata.name, spec.containers[0].resources.limits]).toEqual([
    expect.stringMatching(/^p-\w{5}$/),
    { cpu: "500m" },
  ]);
});

test("a false condition skips a webhook, and one without a value refuses the request", () => {
  const conditions = ["size(object.data) > 1", "authorizer.requestResource.check('get').allowed()"];
  register("validating", "picky", {
    matchConditions: conditions.map((expression, i) => ({ name: `c${i}`, expression })),
  });
  expect([create({ data: { a: "1" } }).code, hooks()]).toEqual([201, []]);
  expect([create({ data: { a: "1", b: "2" } }).code, hooks()]).toEqual([201, ["picky"]]);
  expect(create().body).toMatchObject({ code: 403, message: expect.stringContaining("no such key: data") });
});

test("a webhook behind a Service fails if no pod is ready, and otherwise says that it is not called", () => {
  const registered = register("validating", "far", {
    clientConfig: { service: { namespace: "default", name: "far" } },
  });
  expect(JSON.stringify(registered.headers)).toContain("this webhook is not called");
  expect(create().body).toMatchObject({ code: 500, message: expect.stringContaining('service "far" not found') });
  api.ask("POST", `${DEFAULT}/services`, { metadata: { name: "far" }, spec: { ports: [{ port: 443 }] } });
  expect(create().body.message).toContain('no endpoints available for service "far"');
  api.ask("POST", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {
    metadata: { name: "far", labels: { "kubernetes.io/service-name": "far" } },
    addressType: "IPv4",
    endpoints: [{ addresses: ["10.0.0.1"] }],
  });
  const { code, headers } = create();
  expect([code, JSON.stringify(headers)]).toEqual([201, expect.stringContaining("was not called")]);
});

test("a webhook sees evictions, bindings and scales as their own kinds", () => {
  const template = { metadata: { labels: { a: "b" } }, ...POD };
  const deployments = "/apis/apps/v1/namespaces/default/deployments";
  api.ask("POST", deployments, { metadata: { name: "d" }, spec: { selector: { matchLabels: { a: "b" } }, template } });
  api.ask("POST", `${DEFAULT}/pods`, { metadata: { name: "p" }, ...POD });
  register("mutating", "all", on("*/*", "*"));
  answer = (_, { subResource }) => (subResource === "scale" ? patching("/spec/replicas", 7) : { allowed: false });
  expect(api.ask("merge", `${deployments}/d/scale`, { spec: { replicas: 2 } }).body.spec.replicas).toBe(7);
  const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: "p" } };
  const binding = { apiVersion: "v1", kind: "Binding", metadata: { name: "p" }, target: { name: "n" } };
  const codes = () =>
    [binding, eviction].map((body) => api.ask("POST", `${DEFAULT}/pods/p/${body.kind.toLowerCase()}`, body).code);
  expect(codes()).toEqual([400, 400]);
  answer = () => ({ allowed: true });
  expect(codes()).toEqual([201, 201]);
  expect([...new Set(asked.map(({ resource, kind }) => `${resource.resource} ${kind.kind}`))]).toEqual([
    "deployments Scale",
    "pods Binding",
    "pods Eviction",
  ]);
});

test("a webhook for another version gets the object in that version, unless it matches exactly", () => {
  register("mutating", "equivalent", on("horizontalpodautoscalers", "autoscaling"));
  register("mutating", "exact", { ...on("horizontalpodautoscalers", "autoscaling"), matchPolicy: "Exact" });
  answer = () => patching("/spec/targetCPUUtilizationPercentage", 33);
  const { body } = api.ask("POST", "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers", {
    metadata: { name: "h" },
    spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" } },
  });
  expect(asked).toMatchObject([{ hook: "equivalent", kind: { version: "v1" }, requestKind: { version: "v2" } }]);
  expect(body.spec.metrics[0].resource.target.averageUtilization).toBe(33);
});

test.each([
  [{ sideEffects: undefined }, "sideEffects: Required value"],
  [{ clientConfig: { url: "http://127.0.0.1/x" } }, "'https' is the only allowed URL scheme"],
  [{ clientConfig: undefined }, "exactly one of url or service is required"],
  [
    { matchConditions: [{ name: "c", expression: "object.(" }] },
    "compilation failed: ERROR: <input>:1:8: Syntax error",
  ],
  [{ matchConditions: [{ name: "c", expression: "params.a == 1" }] }, "undeclared reference to 'params'"],
  [{ admissionReviewVersions: ["v2"] }, "must include at least one of v1, v1beta1"],
  [on("*/*", "*", ""), "rules[0].apiVersions[0]: Required value"],
])("a configuration with %j is refused", (more, message) => {
  expect(register("validating", "wrong", more).body).toMatchObject({
    code: 422,
    message: expect.stringContaining(message),
  });
});
