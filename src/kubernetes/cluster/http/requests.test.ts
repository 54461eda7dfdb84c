import { describe, expect, test } from "vitest";
import { accessOf } from "./auth/request-info.ts";
import { parseApiRequest } from "./requests.ts";
import { TestApi } from "./testing.ts";

const api = new TestApi();
const deployments = "/apis/apps/v1/namespaces/default/deployments";
const deployment = (name: string, more: object = {}) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: "main", image: "app:v1" }] } },
    ...more,
  },
});

describe("server-side apply", () => {
  const url = `${deployments}/web?fieldManager=me`;

  test("it creates an object, changes it, and tells conflicts in the API's words", () => {
    expect(api.ask("apply", url, deployment("web", { replicas: 2 })).code).toBe(201);
    const same = api.ask("apply", url, deployment("web", { replicas: 2 }));
    expect([same.code, same.body.metadata.generation]).toEqual([200, 1]);
    expect(api.ask("merge", `${deployments}/web`, { spec: { replicas: 4 } }).body.spec.replicas).toBe(4);
    const conflict = api.ask("apply", url, deployment("web", { replicas: 3 }));
    expect(conflict.body).toMatchObject({
      code: 409,
      reason: "Conflict",
      message: 'Apply failed with 1 conflict: conflict with "test" using apps/v1: .spec.replicas',
      details: { causes: [{ reason: "FieldManagerConflict", field: ".spec.replicas" }] },
    });
    expect(api.ask("apply", `${url}&force=true`, deployment("web", { replicas: 3 })).body.spec.replicas).toBe(3);
  });

  test("a dry run changes nothing", () => {
    expect(api.ask("apply", `${deployments}/dry?fieldManager=me&dryRun=All`, deployment("dry")).code).toBe(201);
    expect(api.ask("GET", `${deployments}/dry`).code).toBe(404);
  });

  test("who applies has to say so, and only what the kind has", () => {
    expect(api.ask("apply", `${deployments}/web`, deployment("web")).body.message).toContain(
      "fieldManager: Required value",
    );
    expect(api.ask("apply", url, deployment("web", { replica: 1 })).body.message).toContain(
      ".spec.replica: field not declared in schema",
    );
  });
});

test("unknown fields are refused, told or ignored, as the client wants, and are never stored", () => {
  const create = (name: string, validation: string) =>
    api.ask("POST", `${deployments}?fieldValidation=${validation}`, deployment(name, { replica: 1 }));
  expect(create("strict", "Strict").body).toMatchObject({
    code: 400,
    message:
      'Deployment in version "v1" cannot be handled as a Deployment: strict decoding error: unknown field "spec.replica"',
  });
  const told = create("told", "Warn");
  expect([told.headers["warning"], told.body.spec.replica]).toEqual([
    '299 - "unknown field \\"spec.replica\\""',
    undefined,
  ]);
  expect(create("ignored", "Ignore").headers["warning"]).toBeUndefined();
  const patch = { spec: { template: { spec: { containers: [{ name: "main", imag: "x" }] } } } };
  const patched = api.ask("strategic", `${deployments}/told`, patch);
  expect(patched.headers["warning"]).toContain("spec.template.spec.containers[0].imag");
});

test("a body in protobuf is read by the numbers of its fields", () => {
  // What client-go sends for a ConfigMap with the name "p", the data {"a": "b"}, and immutable: false.
  const message = (number: number, ...parts: (string | number[])[]): number[] => {
    const bytes = parts.flatMap((part) => (typeof part === "string" ? [...Buffer.from(part)] : part));
    return [number * 8 + 2, bytes.length, ...bytes];
  };
  const type = message(1, message(1, "v1"), message(2, "ConfigMap"));
  const raw = message(
    2,
    message(1, message(1, "p"), message(2, "")),
    message(2, message(1, "a"), message(2, "b")),
    [32, 0],
  );
  const body = Buffer.from([0x6b, 0x38, 0x73, 0, ...type, ...raw]).toString("latin1");
  const headers = { "content-type": "application/vnd.kubernetes.protobuf" };
  const created = api.ask("POST", "/api/v1/namespaces/default/configmaps", body, headers);
  expect(created.body).toMatchObject({
    kind: "ConfigMap",
    metadata: { name: "p" },
    data: { a: "b" },
    immutable: false,
  });
  expect(created.body.metadata.generateName).toBeUndefined();
  // Options have the version of whatever they are for.
  const options = [
    ...message(1, message(1, "apps/v1"), message(2, "DeleteOptions")),
    ...message(2, message(4, "Foreground")),
  ];
  const wanted = Buffer.from([0x6b, 0x38, 0x73, 0, ...options]).toString("latin1");
  expect(api.ask("DELETE", "/api/v1/namespaces/default/configmaps/p", wanted, headers).code).toBe(200);
});

test("kubectl get gets a table, and metadata informers only metadata", () => {
  const accept = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";
  const { body } = api.ask("GET", `${deployments}?fieldSelector=metadata.name=web`, undefined, { accept });
  expect([body.kind, body.rows[0].cells[0]]).toEqual(["Table", "web"]);
  const metadata = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
  const [item] = api.ask("GET", deployments, undefined, { accept: metadata }).body.items;
  expect([item.kind, item.spec]).toEqual(["PartialObjectMetadata", undefined]);
});

test("events and autoscalers have two versions", () => {
  const event = {
    metadata: { name: "e" },
    eventTime: "2026-01-01T00:00:00.000000Z",
    reportingController: "me",
    reportingInstance: "me-1",
    action: "Start",
    regarding: { kind: "Pod", name: "p", namespace: "default" },
    reason: "Started",
    note: "it has started",
    type: "Normal",
  };
  const url = "namespaces/default/events";
  expect(api.ask("POST", `/apis/events.k8s.io/v1/${url}`, event).body).toMatchObject({
    ...event,
    apiVersion: "events.k8s.io/v1",
  });
  expect(api.ask("GET", `/api/v1/${url}/e`).body).toMatchObject({ apiVersion: "v1", message: "it has started" });
  const about = (name: string) =>
    api.ask("GET", `/apis/events.k8s.io/v1/${url}?fieldSelector=reason=Started,regarding.name=${name}`).body.items
      .length;
  expect([about("p"), about("q")]).toEqual([1, 0]);
});

test("reviews tell who may do what, and pods have a log once they run", () => {
  const review = (resourceAttributes: object, more: object = {}) => ({ spec: { resourceAttributes, ...more } });
  const url = "/apis/authorization.k8s.io/v1";
  const pods = { verb: "create", resource: "pods", namespace: "default" };
  expect(api.ask("POST", `${url}/selfsubjectaccessreviews`, review(pods)).body.status).toEqual({ allowed: true });
  const others = api.ask("POST", `${url}/subjectaccessreviews`, review(pods, { user: "jane" }));
  expect(others.body.status.allowed).toBe(false);
  const pod = { metadata: { name: "p" }, spec: { containers: [{ name: "main", image: "app:v1" }] } };
  api.ask("POST", "/api/v1/namespaces/default/pods", pod);
  expect(api.ask("GET", "/api/v1/namespaces/default/pods/p/log").body.message).toBe(
    'container "main" in pod "p" is waiting to start: ContainerCreating',
  );
});

test("pods use what they request, once they run", () => {
  const resources = { requests: { cpu: "250m", memory: "64Mi" } };
  const spec = { nodeName: "n1", containers: [{ name: "main", image: "app:v1", resources }] };
  api.ask("POST", "/api/v1/namespaces/default/pods", { metadata: { name: "busy" }, spec });
  const usage = (resource: string) => api.ask("GET", `/apis/metrics.k8s.io/v1beta1/${resource}`).body.items;
  expect(usage("pods")).toEqual([]);
  api.ask("merge", "/api/v1/namespaces/default/pods/busy/status", { status: { phase: "Running" } });
  expect(usage("pods")[0].containers).toEqual([{ name: "main", usage: { cpu: "250m", memory: "65536Ki" } }]);
  expect(usage("nodes")).toMatchObject([{ metadata: { name: "n1" }, usage: { cpu: "250m" } }]);
});

describe("custom resources", () => {
  const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "widgets", kind: "Widget" },
      versions: ["v1", "v1beta1"].map((name) => ({
        name,
        served: true,
        storage: name === "v1",
        subresources: {
          status: {},
          scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" },
        },
        schema: {
          openAPIV3Schema: {
            type: "object",
            properties: {
              spec: {
                type: "object",
                required: ["size"],
                properties: {
                  size: { type: "integer", minimum: 1 },
                  colour: { type: "string", enum: ["red", "blue"], default: "red" },
                  replicas: { type: "integer" },
                  "max-size": { type: "integer" },
                  namespace: { type: "string" },
                },
                "x-kubernetes-validations": [
                  { rule: "!has(self.max__dash__size) || self.size <= self.max__dash__size", message: "is too large" },
                  { rule: "self.colour == oldSelf.colour", messageExpression: "'stays ' + oldSelf.colour" },
                  { rule: "!has(self.namespace) || self.__namespace__ == 'a'", message: "must be a" },
                ],
              },
              status: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
            },
          },
        },
      })),
    },
  };
  const widgets = "/apis/example.com/v1/namespaces/default/widgets";
  const widget = (name: string, spec: object) => ({
    apiVersion: "example.com/v1",
    kind: "Widget",
    metadata: { name },
    spec,
  });

  test("a definition is checked, completed and established", () => {
    const url = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    expect(api.ask("GET", widgets).code).toBe(404);
    const wrong = { ...definition, metadata: { name: "widget.example.com" } };
    expect(api.ask("POST", url, wrong).body.message).toBe(
      'CustomResourceDefinition.apiextensions.k8s.io "widget.example.com" is invalid: metadata.name: Invalid value: "widget.example.com": must be spec.names.plural+"."+spec.group',
    );
    const { body } = api.ask("POST", url, definition);
    expect(body.status).toMatchObject({
      acceptedNames: { singular: "widget", listKind: "WidgetList" },
      storedVersions: ["v1"],
      conditions: [
        { type: "NamesAccepted", status: "True" },
        { type: "Established", status: "True" },
      ],
    });
  });

  test("objects are checked, pruned and get defaults", () => {
    const wrong = api.ask("POST", widgets, widget("w", { size: 0, colour: "green" }));
    expect(wrong.body).toMatchObject({
      code: 422,
      message: expect.stringContaining(
        'Widget.example.com "w" is invalid: [spec.size: Invalid value: 0: spec.size in body should be greater than or equal to 1, spec.colour: Unsupported value: "green": supported values: "red", "blue"',
      ),
    });
    expect(api.ask("POST", widgets, widget("w", {})).body.message).toContain("spec.size: Required value");
    const made = api.ask("POST", widgets, { ...widget("w", { size: 1, more: 2 }), status: { ready: true } });
    expect([made.body.spec, made.body.status]).toEqual([{ size: 1, colour: "red" }, undefined]);
    expect(made.headers["warning"]).toContain('unknown field \\"spec.more\\"');
  });

  test("the rules of the definition hold, also those for changes", () => {
    const large = api.ask("POST", widgets, widget("large", { size: 3, "max-size": 2 }));
    expect(large.body.message).toBe('Widget.example.com "large" is invalid: spec: Invalid value: is too large');
    const elsewhere = api.ask("POST", widgets, widget("elsewhere", { size: 1, namespace: "b" }));
    expect(elsewhere.body.message).toContain("must be a");
    const changed = api.ask("merge", `${widgets}/w`, { spec: { colour: "blue" } });
    expect(changed.body.details.causes[0].message).toBe("Invalid value: stays red");
  });

  test("they have a status, a scale, other versions, and can be applied", () => {
    const held = api.ask("merge", `${widgets}/w`, { metadata: { finalizers: ["deletion.widgets.example.com"] } });
    expect(held.code).toBe(200);
    api.ask("merge", `${widgets}/w`, { metadata: { finalizers: null } });
    const status = api.ask("merge", `${widgets}/w/status`, { status: { replicas: 3 }, spec: { size: 9 } });
    expect([status.body.status, status.body.spec.size]).toEqual([{ replicas: 3 }, 1]);
    const scale = api.ask("merge", `${widgets}/w/scale`, { spec: { replicas: 5 } });
    expect(scale.body).toMatchObject({ kind: "Scale", spec: { replicas: 5 }, status: { replicas: 3 } });
    const blind = { apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "w" }, spec: { replicas: 6 } };
    expect(api.ask("PUT", `${widgets}/w/scale`, blind).body.spec).toEqual({ replicas: 6 });
    const beta = api.ask("GET", widgets.replace("/v1/", "/v1beta1/"));
    expect([beta.body.kind, beta.body.items[0].apiVersion]).toEqual(["WidgetList", "example.com/v1beta1"]);
    const conflict = api.ask("apply", `${widgets}/w?fieldManager=me`, widget("w", { size: 2 }));
    expect(conflict.body.message).toBe(
      'Apply failed with 1 conflict: conflict with "test" using example.com/v1: .spec.size',
    );
  });

  test("they go with their definition", () => {
    api.ask("DELETE", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.com");
    api.world.advance(200_000);
    expect(api.ask("GET", widgets).code).toBe(404);
    api.ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition);
    expect(api.ask("GET", widgets).body.items).toEqual([]);
  });
});

describe("the deprecated paths of watches", () => {
  const parse = (url: string) => parseApiRequest({ method: "GET", url, headers: {}, body: "" });

  test.each([
    ["/api/v1", "configmaps"],
    ["/api/v1", "namespaces"],
    ["/api/v1", "namespaces/default"],
    ["/api/v1", "namespaces/default/configmaps/one"],
    ["/apis/apps/v1", "namespaces/default/deployments"],
  ])("%s/watch/%s equals the watch by query, whatever its own query says", (root, rest) => {
    const asked = parse(`${root}/watch/${rest}?resourceVersion=7&watch=false`);
    expect(asked).toMatchObject({ kind: "watch", request: { resourceVersion: "7" } });
    expect(asked).toEqual(parse(`${root}/${rest}?resourceVersion=7&watch=true`));
  });

  test.each([
    ["DELETE", "/api/v1/watch/namespaces/default/configmaps/one", 405],
    ["GET", "/api/v1/watch/namespaces/default/pods/one/status", 404],
    ["GET", "/apis/authorization.k8s.io/v1/watch/subjectaccessreviews", 404],
  ])("%s %s gets %i", (method, url, code) => {
    expect(api.ask(method, url).code).toBe(code);
  });

  test("they need the permission to watch", () => {
    const parts = "api/v1/watch/namespaces/shop/secrets".split("/");
    expect(accessOf("GET", parts, new URLSearchParams("fieldSelector=metadata.name=one"), false)).toEqual({
      verb: "watch",
      group: "",
      resource: "secrets",
      subresource: "",
      namespace: "shop",
      name: "",
    });
  });

  test("OpenAPI lists them, because the package kubernetes-client derives its methods from there", () => {
    const paths = Object.keys(api.ask("GET", "/openapi/v3/apis/apps/v1").body.paths);
    expect(paths.filter((path) => /watch.*deployments/.test(path))).toEqual([
      "/apis/apps/v1/watch/namespaces/{namespace}/deployments",
      "/apis/apps/v1/watch/deployments",
      "/apis/apps/v1/watch/namespaces/{namespace}/deployments/{name}",
    ]);
  });
});
