import { describe, expect, test } from "vitest";
import { TestApi } from "./testing.ts";

const api = new TestApi();
const CORE = "/api/v1/namespaces/default";
const inGroup = (group: string, plural: string) => `/apis/${group}/v1/namespaces/default/${plural}`;
const DEPLOYMENTS = inGroup("apps", "deployments");
const POLICIES = inGroup("networking.k8s.io", "networkpolicies");

const deployment = (name: string, container: object = {}, spec: object = {}) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [{ name: "main", image: "app:v1", ...container }], ...spec },
    },
  },
});

describe("the stored form", () => {
  test("quantities are canonical, and another notation starts no rollout", () => {
    const limited = (cpu: unknown, memory: string) => deployment("sized", { resources: { limits: { cpu, memory } } });
    const made = api.ask("POST", DEPLOYMENTS, limited(0.5, "1024Mi")).body;
    expect(made.spec.template.spec.containers[0].resources.limits).toEqual({ cpu: "500m", memory: "1Gi" });
    expect(api.ask("PUT", `${DEPLOYMENTS}/sized`, limited("0.500", "1048576Ki")).body.metadata).toEqual(made.metadata);
  });

  test("empty values go, unless they are pointers in Go", () => {
    const sent = deployment("empty", { args: [], stdin: false }, { nodeSelector: {}, enableServiceLinks: false });
    const { spec } = api.ask("POST", DEPLOYMENTS, sent).body.spec.template;
    const [{ args, stdin, resources }] = spec.containers;
    expect([args, stdin, spec.nodeSelector]).toEqual([undefined, undefined, undefined]);
    expect([resources, spec.enableServiceLinks]).toEqual([{}, false]);
  });

  test("times are in UTC, and an account also has its older field", () => {
    const event = { metadata: { name: "e" }, firstTimestamp: "2020-01-02T05:04:05.6+02:00" };
    expect(api.ask("POST", `${CORE}/events`, event).body.firstTimestamp).toBe("2020-01-02T03:04:05Z");
    const { spec } = api.ask("POST", DEPLOYMENTS, deployment("older", {}, { serviceAccount: "a" })).body.spec.template;
    expect([spec.serviceAccount, spec.serviceAccountName]).toEqual(["a", "a"]);
  });

  test("a kind that nothing acts on has its defaults and its validation", () => {
    const policy = (cidr: string) => ({ metadata: { name: "p" }, spec: { egress: [{ to: [{ ipBlock: { cidr } }] }] } });
    expect(api.ask("POST", POLICIES, policy("10.0.0.0")).body.details.causes).toMatchObject([
      { field: "spec.egress[0].to[0].ipBlock.cidr" },
    ]);
    expect(api.ask("POST", POLICIES, policy("10.0.0.0/8")).body.spec.policyTypes).toEqual(["Ingress", "Egress"]);
  });
});

test("an update creates a Lease, but no Deployment", () => {
  expect(api.ask("PUT", `${inGroup("coordination.k8s.io", "leases")}/new`, { metadata: { name: "new" } }).code).toBe(
    201,
  );
  expect(api.ask("PUT", `${DEPLOYMENTS}/new`, deployment("new")).code).toBe(404);
});

test("the store and the server have limits of size", () => {
  const sized = (bytes: number) =>
    api.ask("POST", DEPLOYMENTS, deployment("large", { args: ["a".repeat(bytes)] })).body;
  expect(sized(1_700_000)).toMatchObject({ code: 500, message: "etcdserver: request is too large" });
  expect(sized(3_200_000)).toMatchObject({ code: 413, reason: "RequestEntityTooLarge" });
});

test("a dry run is refused what the request would be refused", () => {
  const map = { metadata: { name: "dry" } };
  api.ask("POST", `${CORE}/configmaps`, map);
  expect(api.ask("POST", `${CORE}/configmaps?dryRun=All`, map).body.reason).toBe("AlreadyExists");
  const url = `${CORE}/configmaps/dry`;
  expect(api.ask("DELETE", `${url}?dryRun=All`, { preconditions: { uid: "1" } }).code).toBe(409);
  expect(api.ask("DELETE", `${url}?dryRun=All`).body.status).toBe("Success");
  expect(api.ask("GET", url).code).toBe(200);
});

test("only a client has to give the driver of a volume a valid name, since provisioners may have any", () => {
  const csi = { driver: "example.com/disk", volumeHandle: "a" };
  const spec = { csi, capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"] };
  const object = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "disk" }, spec };
  expect(api.ask("POST", "/api/v1/persistentvolumes", object).code).toBe(422);
  const at = { resource: "persistentvolumes", namespace: "", name: "", subresource: "", dryRun: false } as const;
  expect(api.world.call("a", { verb: "create", ...at, object }).kind).toBe("object");
  const kept = { spec: { persistentVolumeReclaimPolicy: "Delete" } };
  expect(api.ask("merge", "/api/v1/persistentvolumes/disk", kept).code).toBe(200);
});

describe("warnings", () => {
  test("a client is told of what has no effect here", () => {
    const { headers } = api.ask("POST", POLICIES, { metadata: { name: "idle" } });
    expect(headers["warning"]).toMatch(/^299 - "seatrial: .*NetworkPolic/);
    expect(api.ask("POST", DEPLOYMENTS, deployment("plain")).headers["warning"]).toBeUndefined();
  });

  test("and of an ephemeral container, which never starts", () => {
    const pods = `${CORE}/pods`;
    const container = { name: "main", image: "app:1" };
    const pod = api.ask("POST", pods, { metadata: { name: "debugged" }, spec: { containers: [container] } }).body;
    const spec = { ...pod.spec, ephemeralContainers: [{ ...container, name: "shell" }] };
    const { headers } = api.ask("PUT", `${pods}/debugged/ephemeralcontainers`, { ...pod, spec });
    expect(headers["warning"]).toContain("spec.ephemeralContainers is stored, but has no effect: they never start");
  });

  test("and of what Kubernetes warns about", () => {
    const twice = deployment("twice", { env: [{ name: "A" }, { name: "A" }] });
    expect(api.ask("POST", DEPLOYMENTS, twice).headers["warning"]).toContain("hides previous definition");
    expect(api.ask("GET", `${CORE}/endpoints`).headers["warning"]).toContain("v1 Endpoints is deprecated");
  });
});

describe("odd requests", () => {
  test("a type or a scope may be named like a member of JavaScript's objects", () => {
    expect(api.ask("POST", `${CORE}/secrets`, { metadata: { name: "odd" }, type: "constructor" }).code).toBe(201);
    const quota = { metadata: { name: "odd" }, spec: { hard: { pods: "1" }, scopes: ["constructor"] } };
    expect(api.ask("POST", `${CORE}/resourcequotas`, quota).body.message).toContain("unsupported scope");
  });

  test("a body that is nested too deeply is refused", () => {
    const revision = (levels: number) =>
      `{"metadata":{"name":"deep"},"data":${'{"a":'.repeat(levels)}1${"}".repeat(levels)}}`;
    const answer = (levels: number) => api.ask("POST", inGroup("apps", "controllerrevisions"), revision(levels));
    expect(answer(20_000).body).toMatchObject({ code: 400, message: expect.stringContaining("1000 nested levels") });
    expect(answer(999).code).toBe(201);
  });

  test("too many warnings are cut off, but not those about the simulation", () => {
    const unknown = Object.fromEntries(Array.from({ length: 2000 }, (_, i) => [`field${i}`, 1]));
    const { warning = "" } = api.ask("POST", POLICIES, { metadata: { name: "many" }, ...unknown }).headers;
    expect(warning.length).toBeLessThan(8000);
    expect(warning).toMatch(/^299 - "unknown field .*seatrial: this NetworkPolicy is stored/);
  });
});

describe("as kube-apiserver 1.36.3 does", () => {
  const review = (selector: object) => ({ spec: { user: "a", resourceAttributes: selector } });
  const REVIEWS = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

  test.each([
    [
      "/apis/storage.k8s.io/v1/storageclasses",
      { metadata: { name: "a" }, provisioner: "a", allowedTopologies: [{}] },
      "allowedTopologies[0].matchLabelExpressions: Duplicate value",
    ],
    [REVIEWS, review({ fieldSelector: { requirements: [{ operator: "Gt" }] } }), "requirements[0].key: Required"],
    [REVIEWS, review({ labelSelector: { requirements: [{ key: "a", operator: "In" }] } }), "values: Required"],
  ])("a create in %s is refused", (path, body, message) => {
    expect(api.ask("POST", path, body)).toMatchObject({
      code: 422,
      body: { message: expect.stringContaining(message) },
    });
  });

  test("an access review may have an operator that the server does not know", () => {
    const selector = { requirements: [{ key: "a", operator: "Gt" }] };
    expect(api.ask("POST", REVIEWS, review({ fieldSelector: selector, labelSelector: selector })).code).toBe(201);
  });

  test("an APIService gets no other generateName than its name", () => {
    const path = "/apis/apiregistration.k8s.io/v1/apiservices";
    const spec = { group: "example.org", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 };
    expect(api.ask("POST", path, { metadata: { name: "v1.example.org" }, spec }).code).toBe(201);
    expect(api.ask("merge", `${path}/v1.example.org`, { metadata: { generateName: "a" } }).code).toBe(422);
  });

  test("a Service may have a null namespace but no malformed version, and loses its policy with its address", () => {
    const service = (metadata: object) => ({ metadata: { name: "s", ...metadata }, spec: { clusterIP: "None" } });
    expect(api.ask("PUT", `${CORE}/services/s`, service({ resourceVersion: "-a" })).code).toBe(500);
    expect(api.ask("POST", `${CORE}/services`, service({ namespace: null })).code).toBe(201);
    const spec = { type: "ExternalName", externalName: "a.example.com", clusterIP: null };
    const { code, body } = api.ask("merge", `${CORE}/services/s`, { spec });
    expect([code, body.spec.internalTrafficPolicy]).toEqual([200, undefined]);
  });
});
