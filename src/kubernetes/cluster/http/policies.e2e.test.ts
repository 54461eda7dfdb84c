import { beforeEach, expect, test } from "vitest";
import { createRequest } from "../../../../models/machinery/client/requests.ts";
import { failureOf } from "../../../../models/machinery/status.ts";
import { onBehalfOf, userNamed } from "../../../../models/machinery/users.ts";
import { TestApi } from "./testing.ts";

const api = new TestApi({ disableAdmissionPlugins: ["ServiceAccount"] });

type Phase = "mutating" | "validating";
const GROUP = "/apis/admissionregistration.k8s.io/v1";
const DEFAULT = "/api/v1/namespaces/default";

/** Creates a policy for a resource of the core group, and a binding. Returns the answer to the policy. */
function bind(phase: Phase, name: string, resource: string, spec: object, binding: object = {}) {
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: [resource] }];
  const [ofPolicy, ofBinding] =
    phase === "mutating" ? [{ reinvocationPolicy: "Never" }, {}] : [{}, { validationActions: ["Deny"] }];
  const metadata = { name };
  const bound = { policyName: name, ...ofBinding, ...binding };
  expect(api.ask("POST", `${GROUP}/${phase}admissionpolicybindings`, { metadata, spec: bound }).code).toBe(201);
  return api.ask("POST", `${GROUP}/${phase}admissionpolicies`, {
    metadata,
    spec: { matchConstraints: { resourceRules }, ...ofPolicy, ...spec },
  });
}

const validate = (expression: string, spec: object = {}, binding: object = {}) =>
  bind("validating", "p", "configmaps", { validations: [{ expression }], ...spec }, binding);
const applying = (expression: string) => ({ patchType: "ApplyConfiguration", applyConfiguration: { expression } });
const patching = (expression: string) => ({ patchType: "JSONPatch", jsonPatch: { expression } });
const configMap = (data?: object) =>
  api.ask("POST", `${DEFAULT}/configmaps?dryRun=All`, { metadata: { name: "c" }, data });
const pod = () =>
  api.ask("POST", `${DEFAULT}/pods?dryRun=All`, {
    metadata: { name: "p" },
    spec: { containers: [{ name: "main", image: "app" }] },
  });

beforeEach(() => {
  for (const phase of ["mutating", "validating"])
    for (const part of ["policies", "policybindings"]) api.ask("DELETE", `${GROUP}/${phase}admission${part}`);
});

test("a policy denies what breaks a validation, with its reason and message", () => {
  validate("", {
    variables: [{ name: "size", expression: "int(object.data.size)" }],
    validations: [
      {
        expression: "variables.size < 9",
        messageExpression: "'%d is large'.format([variables.size])",
        reason: "Forbidden",
      },
      { expression: "variables.size > 0 && namespaceObject.metadata.name == request.namespace" },
    ],
  });
  expect(configMap({ size: "3" }).code).toBe(201);
  expect(configMap({ size: "12" }).body).toMatchObject({
    code: 403,
    message: `configmaps "c" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: 12 is large`,
  });
  expect(configMap({ size: "0" }).body).toMatchObject({
    code: 422,
    message: expect.stringContaining("failed expression"),
  });
  expect(configMap().body.message).toContain('composited variable "size" fails to evaluate: no such key: data');
});

test.each([
  ["it ignores failures", { failurePolicy: "Ignore" }, {}],
  ["a condition is false", { matchConditions: [{ name: "c", expression: "has(object.data)" }] }, {}],
  ["its binding selects other objects", {}, { matchResources: { objectSelector: { matchLabels: { a: "b" } } } }],
  ["its binding selects other namespaces", {}, { matchResources: { namespaceSelector: { matchLabels: { a: "b" } } } }],
  ["its binding names another policy", {}, { policyName: "other" }],
  ["its binding only audits", {}, { validationActions: ["Audit"] }],
])("a policy without a value denies nothing if %s", (_, spec, binding) => {
  expect(validate("object.data.a == ''", spec, binding).code).toBe(201);
  expect(configMap().code).toBe(201);
});

test("a binding may warn instead", () => {
  validate("false", {}, { validationActions: ["Warn"] });
  const { code, headers } = configMap();
  expect([code, JSON.stringify(headers)]).toEqual([201, expect.stringContaining("Validation failed for")]);
});

test("a policy runs with each of its parameters, and without any if its binding allows that", () => {
  const paramRef = { selector: { matchLabels: { limit: "yes" } }, parameterNotFoundAction: "Deny" };
  validate("object.data.a != params.metadata.name", { paramKind: { apiVersion: "v1", kind: "Secret" } }, { paramRef });
  expect(configMap({ a: "x" }).body.message).toContain("failed to configure binding: no params found");
  api.ask("merge", `${GROUP}/validatingadmissionpolicybindings/p`, {
    spec: { paramRef: { parameterNotFoundAction: "Allow" } },
  });
  expect(configMap({ a: "x" }).code).toBe(201);
  for (const name of ["x", "y"])
    api.ask("POST", `${DEFAULT}/secrets`, { metadata: { name, labels: { limit: "yes" } } });
  expect(["x", "y", "z"].map((a) => configMap({ a }).code)).toEqual([422, 422, 201]);
});

test("a policy can ask what a service account may do", () => {
  validate(
    "authorizer.serviceAccount('default', 'a').group('').resource('pods').namespace('default').check('get').allowed()",
  );
  expect(configMap().code).toBe(422);
  const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
  const metadata = { name: "r" };
  api.ask("POST", `${rbac}/roles`, { metadata, rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }] });
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "r" };
  api.ask("POST", `${rbac}/rolebindings`, { metadata, roleRef, subjects: [{ kind: "ServiceAccount", name: "a" }] });
  expect(configMap().code).toBe(201);
});

test("a policy for one version of a custom resource also changes objects of another, with custom parameters", () => {
  const schema = { openAPIV3Schema: { type: "object", properties: { size: { type: "integer" } } } };
  const versions = ["v1", "v2"].map((name) => ({ name, served: true, storage: name === "v1", schema }));
  api.ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "widgets.example.com" },
    spec: { group: "example.com", scope: "Cluster", names: { plural: "widgets", kind: "Widget" }, versions },
  });
  api.world.advance(100_000);
  const create = (name: string, size: number) =>
    api.ask("POST", "/apis/example.com/v1/widgets", {
      apiVersion: "example.com/v1",
      kind: "Widget",
      metadata: { name },
      size,
    }).body;
  create("step", 10);
  const resourceRules = [
    { apiGroups: ["example.com"], apiVersions: ["v2"], operations: ["CREATE"], resources: ["widgets"] },
  ];
  const spec = {
    matchConstraints: { resourceRules },
    paramKind: { apiVersion: "example.com/v2", kind: "Widget" },
    matchConditions: [{ name: "c", expression: "[object, params].all(one, one.apiVersion == 'example.com/v2')" }],
    mutations: [applying("Object{size: object.size + params.size}")],
  };
  bind("mutating", "a", "", spec, { paramRef: { name: "step", parameterNotFoundAction: "Deny" } });
  expect(create("w", 1)).toMatchObject({ apiVersion: "example.com/v1", size: 11 });
});

test("only a user who may read its parameters can write a policy", () => {
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  const metadata = { name: "reader" };
  const object = {
    metadata,
    spec: { policyName: "p", paramRef: { name: "s", parameterNotFoundAction: "Deny" }, validationActions: ["Deny"] },
  };
  validate("true", { paramKind: { apiVersion: "v1", kind: "Secret" } });
  const write = () => {
    const request = createRequest({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingAdmissionPolicyBinding",
      ...object,
    });
    return failureOf(api.world.call("a", onBehalfOf(userNamed("ann"), request)))?.message;
  };
  expect(write()).toContain('user ann does not have "get" permission on the object referenced by paramRef');
  api.ask("POST", `${rbac}/clusterroles`, {
    metadata,
    rules: [{ apiGroups: [""], resources: ["secrets"], verbs: ["get"] }],
  });
  const roleRef = { kind: "ClusterRole", name: "reader" };
  api.ask("POST", `${rbac}/clusterrolebindings`, { metadata, roleRef, subjects: [{ kind: "User", name: "ann" }] });
  expect(write()).toBeUndefined();
});

test("the status of a policy warns of fields that its kinds do not have", () => {
  validate("object.date.a == ''");
  api.world.advance(100_000);
  const { status } = api.ask("GET", `${GROUP}/validatingadmissionpolicies/p`).body;
  const warning = expect.stringContaining("/v1, Kind=ConfigMap: ERROR: <input>:1:7: undefined field 'date'");
  expect(status).toEqual({
    observedGeneration: 1,
    typeChecking: { expressionWarnings: [{ fieldRef: "spec.validations[0].expression", warning }] },
  });
  api.ask("merge", `${GROUP}/validatingadmissionpolicies/p`, {
    spec: { validations: [{ expression: "object.data.a == ''" }] },
  });
  api.world.advance(100_000);
  expect(api.ask("GET", `${GROUP}/validatingadmissionpolicies/p`).body.status).toEqual({
    observedGeneration: 2,
    typeChecking: {},
  });
});

test("mutations merge and patch, and a policy that asks for it sees what a later one has added", () => {
  const count = `[JSONPatch{op: 'add', path: '/metadata/labels', value: {'count': string(size(object.spec.containers))}},
    JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a.b/c'), value: 'd'}]`;
  bind("mutating", "a", "pods", { reinvocationPolicy: "IfNeeded", mutations: [patching(count)] });
  const side = "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'side', image: 'proxy:1'}]}}";
  const untested = "[JSONPatch{op: 'remove', path: '/spec'}, JSONPatch{op: 'test', path: '/kind', value: 'Job'}]";
  bind("mutating", "b", "pods", { mutations: [applying(side), patching(untested)] });
  expect(pod().body).toMatchObject({
    metadata: { labels: { count: "2", "a.b/c": "d" } },
    spec: { containers: [{ name: "main" }, { name: "side", imagePullPolicy: "IfNotPresent" }] },
  });
});

test.each([
  [applying("Object{spec: Object.status{}}"), 'unexpected type name "Object.status", expected "Object.spec"'],
  [applying("Object{spec: Object.spec{colour: 'red'}}"), ".spec.colour: field not declared in schema"],
  [
    applying("Object{spec: Object.spec{tolerations: []}}"),
    "may not mutate atomic arrays, maps or structs: .spec.tolerations",
  ],
  [patching("[JSONPatch{op: 'remove', path: '/nothing'}]"), "JSON Patch: remove operation does not apply"],
])("the mutation %j denies the request", (mutation, message) => {
  bind("mutating", "a", "pods", { mutations: [mutation] });
  expect(pod().body).toMatchObject({ code: 403, reason: "Invalid", message: expect.stringContaining(message) });
});

test.each([
  ["validating", { validations: [{ expression: "object.a" }] }, "must evaluate to bool but got dyn"],
  ["validating", { validations: [{ expression: "variables.a" }] }, "undeclared reference to 'variables'"],
  ["validating", { variables: [{ name: "a" }], validations: [{ expression: "true" }] }, "expression is not specified"],
  ["validating", { validations: [{ expression: "Object{} == null" }] }, "undeclared reference to 'Object'"],
  ["validating", {}, "validations or auditAnnotations must contain at least one item"],
  ["mutating", { mutations: [applying("{'a': 1}")] }, "must evaluate to Object but got map(string, int)"],
  ["mutating", { mutations: [{ patchType: "JSONPatch" }] }, "must be specified when patchType is JSONPatch"],
] as const)("a %s policy with %j is refused", (phase, spec, message) => {
  expect(bind(phase, "p", "pods", spec).body).toMatchObject({ code: 422, message: expect.stringContaining(message) });
});

test("a dry run of deleting a collection says that no policy has seen it", () => {
  const { code, headers } = api.ask("DELETE", `${DEFAULT}/configmaps?dryRun=All`);
  expect(code).toBe(200);
  expect(String(headers["warning"])).toContain("admission does not see a dry run");
});
