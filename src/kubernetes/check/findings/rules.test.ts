import { expect, test } from "vitest";
import type { KubeObject, Service } from "../../../../models/machinery/kinds/index.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import { isForMetrics } from "../application/guesses/service-roles.ts";
import { applicationOf } from "../application/index.ts";
import { isKeptApart } from "../deciding-fields.ts";
import type { Context } from "./context.ts";
import { RULES } from "./index.ts";
import { hasPods } from "./operators.ts";
import { silentService } from "./services.ts";

function object(apiVersion: string, kind: string, name: string, spec: object, metadata = {}): KubeObject {
  return { apiVersion, kind, metadata: { name, namespace: "shop", ...metadata }, spec } as KubeObject;
}

function workload(
  name: string,
  { kind = "Deployment", container = {}, pod = {}, spec = {}, metadata = {}, labels = {} } = {},
) {
  const containers = [{ name: "main", image: "main:1", ...container }];
  const template = { metadata: { labels: { app: name, ...labels } }, spec: { containers, ...pod } };
  return object(kind === "Job" ? "batch/v1" : "apps/v1", kind, name, { template, ...spec }, metadata);
}

function service(name: string, spec = {}, metadata = {}) {
  const ports = [{ port: 80, targetPort: 8080 }];
  return object("v1", "Service", name, { selector: { app: name }, ports, ...spec }, metadata) as Service;
}

function contextOf(objects: readonly KubeObject[]): Context {
  return { objects, workloads: objects.filter((one) => podSpecOf(one) !== null), unseen: [], isDump: false };
}

test.each([
  ["Image", { image: "proxy:1" }, false],
  ["Store", { template: { spec: { podTemplate: { spec: { containers: [] } } } } }, true],
  ["Store", { readers: { replicas: 2 } }, true],
])("whether the custom %s %j has pods: %s", (kind, spec, expected) => {
  expect(hasPods(object("example.com/v1", kind, "a", spec))).toBe(expected);
});

test.each([
  ["operator", ["metricsservice"], false],
  ["operator", ["metrics", "health"], true],
  ["operator", ["health"], false],
  ["operator", ["tcp-prometheus-servicemonitor"], true],
  ["mysql-exporter", ["http"], true],
  ["loki-gateway", ["http-metrics"], false],
  ["controller-manager-metrics-service", ["https"], true],
])("whether Service %s with the ports %j is only scraped: %s", (name, ports, expected) => {
  expect(isForMetrics(service(name, { ports: ports.map((one) => ({ name: one, port: 80 })) }))).toBe(expected);
});

test("a Service may select the cluster's own pods", () => {
  const metadata = { namespace: "kube-system" };
  const idOf = (app: string) =>
    silentService(service(app, {}, metadata), false, contextOf([workload("cache", { metadata })])).id;
  expect(["kube-dns", "other"].map(idOf)).toEqual(["not-measured", "no-pods-behind"]);
});

test("a workload with its own Service is proposed only for a slip in a selector", () => {
  const context = contextOf([workload("shopping-nginx"), service("shopping-nginx")]);
  const fixOf = (app: string) => silentService(service(app), false, context).fix;
  expect(fixOf("shopping-ngnix")).toBe("select app=shopping-nginx");
  expect(fixOf("shopping-etcd")).toContain("remove the Service");
});

test("only a rule that selects the pods keeps them apart", () => {
  const spread = (app: string) =>
    workload("web", { pod: { topologySpreadConstraints: [{ labelSelector: { matchLabels: { app } } }] } });
  expect(["web", "other"].map(spread).map(isKeptApart)).toEqual([true, false]);
});

const HTTP = { ports: [{ name: "http", containerPort: 8080 }] };
const WEB = workload("web", { container: HTTP });
const NAMED = service("web", { ports: [{ port: 80, targetPort: "http" }] });
const policy = (app: string, spec: object) =>
  object("networking.k8s.io/v1", "NetworkPolicy", app, { podSelector: { matchLabels: { app } }, ...spec });
const peers = (app: string) => [{ podSelector: { matchLabels: { app } } }];
const calling = (value: string, pod = {}) => [
  WEB,
  NAMED,
  workload("client", { container: { env: [{ name: "URL", value }] }, pod }),
];
const members = (podManagementPolicy: string) =>
  workload("db", {
    kind: "StatefulSet",
    container: { image: "cockroach", readinessProbe: { httpGet: { path: "/health?ready=1" } } },
    spec: { replicas: 3, serviceName: "db", podManagementPolicy },
  });

const server = (container: object, pod = {}) => [NAMED, workload("web", { container: { ...HTTP, ...container }, pod })];
const asking = (path: string, more = {}) => ({ httpGet: { path, port: "http" }, ...more });
const WITH_DATABASE = { env: [{ name: "DATABASE_URL", valueFrom: {} }], livenessProbe: asking("/") };
const APART = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } };

/** Manifests with one value that is first wrong and then right. */
function pair<T>(id: string, wrong: T, right: T, build: (value: T) => readonly object[]) {
  return { id, wrong, before: build(wrong), after: build(right) };
}

test.each([
  pair("selects-other-pods", "web", "worker", (app) => [WEB, NAMED, workload("worker", { labels: { app } })]),
  pair("selects-other-pods", "pre-upgrade", "pre-install", (hook) => [
    WEB,
    service("web"),
    workload("web", { kind: "Job", metadata: { annotations: { "helm.sh/hook": hook } } }),
  ]),
  pair("undeclared-port", 80, 8081, (port) => [
    NAMED,
    workload("web", { container: { ...HTTP, readinessProbe: { tcpSocket: { port } } } }),
  ]),
  pair("version-in-selector", "web-1.2.0", "web", (chart) => [service("web", { selector: { chart } })]),
  pair("wrong-address", "http://web:8080", "http://web:1234@web:80", calling),
  pair("misnamed-reference", "shop-config", "shop-scripts", (name) => [
    workload("web", { container: { envFrom: [{ configMapRef: { name: "config" } }] } }),
    object("v1", "ConfigMap", name, {}),
  ]),
  pair("misnamed-reference", "default", "shop", (namespace) => [
    object("v1", "ServiceAccount", "web", {}),
    {
      ...object("rbac.authorization.k8s.io/v1", "RoleBinding", "web", {}),
      subjects: [{ kind: "ServiceAccount", name: "web", namespace }],
    },
  ]),
  pair("policy-blocks-service", 80, 8080, (port) => [
    ...calling("http://web"),
    policy("web", { ingress: [{ ports: [{ port }] }] }),
  ]),
  pair("policy-blocks-service", "other", "client", (app) => [
    ...calling("http://web"),
    policy("web", { ingress: [{ from: peers(app) }] }),
  ]),
  pair("policy-blocks-service", "db", "web", (app) => [
    ...calling("http://web"),
    policy("client", { egress: [{ ports: [{ port: 53 }] }, { to: peers(app) }] }),
  ]),
  pair("pod-security", "restricted", "baseline", (level) => [
    WEB,
    object("v1", "Namespace", "shop", {}, { labels: { "pod-security.kubernetes.io/enforce": level } }),
  ]),
  pair("agent-without-priority", "", "high", (priorityClassName) => [
    workload("cni", {
      kind: "DaemonSet",
      pod: { priorityClassName, volumes: [{ hostPath: { path: "/opt/cni/bin" } }] },
    }),
  ]),
  pair("host-network-without-dns", "ClusterFirst", "ClusterFirstWithHostNet", (dnsPolicy) =>
    calling("http://web", { hostNetwork: true, dnsPolicy }),
  ),
  pair("members-wait-for-each-other", "OrderedReady", "Parallel", (order) => [members(order)]),
  pair("members-wait-for-each-other", false, true, (publishNotReadyAddresses) => [
    members("Parallel"),
    service("db", { clusterIP: "None", publishNotReadyAddresses }),
  ]),
  pair("liveness-needs-others", "/actuator/health", "/actuator/health/liveness", (path) => [
    workload("web", { container: { livenessProbe: { httpGet: { path }, initialDelaySeconds: 120 } } }),
  ]),
  pair("probe-kills-start", 60, 10, (initialDelaySeconds) => [
    workload("web", { container: { livenessProbe: {}, readinessProbe: { initialDelaySeconds } } }),
  ]),
  pair("probe-kills-start", {}, { startupProbe: asking("/") }, (more) => server({ ...WITH_DATABASE, ...more })),
  pair("probe-kills-start", "chown", "migrate", (name) => server(WITH_DATABASE, { initContainers: [{ name }] })),
  pair("probe-kills-start", "AUTO_MIGRATE", "SKIP_MIGRATIONS", (name) =>
    server({ env: [{ name, value: "true" }], livenessProbe: asking("/") }),
  ),
  pair("liveness-needs-others", "/ready", "/live", (path) =>
    server({ ...WITH_DATABASE, startupProbe: asking("/"), livenessProbe: asking(path) }),
  ),
  pair("probe-kills-busy-pod", 1, 3, (failureThreshold) =>
    server({ livenessProbe: asking("/", { failureThreshold }) }),
  ),
  pair("probe-kills-busy-pod", "node", "cat", (name) => server({ livenessProbe: { exec: { command: [name, "ok"] } } })),
  pair("probe-kills-busy-pod", 1, 5, (timeoutSeconds) =>
    server({ command: ["gunicorn"], livenessProbe: asking("/", { timeoutSeconds }) }),
  ),
  pair("probe-kills-busy-pod", "node", "caddy", (program) =>
    server({ command: [program], env: [{ name: "NODE_ENV", value: "production" }], livenessProbe: asking("/") }),
  ),
  pair("wrong-address", false, true, (hostNetwork) => [
    workload("web", {
      container: { readinessProbe: { tcpSocket: { host: "localhost", port: 80 } } },
      pod: { hostNetwork },
    }),
  ]),
  pair("probe-kills-start", "chown", "migrate", (name) => [
    ...server(WITH_DATABASE),
    workload("worker", { pod: { initContainers: [{ name }] } }),
  ]),
  pair("shutdown-beyond-grace", "1m", "25_000", (time) => server({ args: [`--shutdown-timeout=${time}`] })),
  pair("recreated-by-upgrade", "post-install,post-upgrade", "post-install", (hook) => [
    workload("web", { metadata: { annotations: { "helm.sh/hook": hook } } }),
  ]),
  pair<string | number>("rollout-needs-spare-node", "25%", 1, (maxUnavailable) => [
    workload("web", {
      spec: { replicas: 3, strategy: { rollingUpdate: { maxUnavailable } } },
      pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [APART] } } },
    }),
  ]),
])("$id finds $wrong, and accepts its fix", ({ id, before, after }) => {
  expect([before, after].map(findingsIn)).toMatchObject([[{ id, severity: "warning" }], []]);
});

function findingsIn(given: readonly object[]) {
  const objects = given as readonly KubeObject[];
  const application = applicationOf(objects);
  return RULES.flatMap((rule) => rule({ ...contextOf(objects), application }));
}

test.each([
  pair("wrong-address", 8443, 80, (port) => [
    ...server({}),
    workload("client", { container: { args: ["--url=http://web:80", `--url-tls=https://web:${port}`] } }),
  ]),
  pair("probe-kills-start", "migrate", "check", (task) =>
    server({ args: ["-c", `manage.py ${task} && serve`], livenessProbe: asking("/", { periodSeconds: 45 }) }),
  ),
  pair("probe-kills-busy-pod", "/", "/alive", (path) =>
    server({ env: [{ name: "ASPNETCORE_URLS", value: "" }], livenessProbe: asking(path, { failureThreshold: 12 }) }),
  ),
  pair("data-on-one-node", {}, { disk: "fast" }, (nodeSelector) => [
    workload("db", {
      container: { image: "postgres", volumeMounts: [{ name: "data" }] },
      pod: { nodeSelector, volumes: [{ name: "data", hostPath: { path: "/srv/db" } }] },
    }),
  ]),
])("$id notes $wrong, and accepts its fix", ({ id, before, after }) => {
  expect([before, after].map(findingsIn)).toMatchObject([[{ id, severity: "note" }], []]);
});

test("a wrong address is named with its port and its flag", () => {
  const client = workload("client", { container: { args: ["--url=https://web:8443"] } });
  expect(findingsIn([...server({}), client])[0]!.text).toMatch(/port 8443 .*flag --url/);
});

test("workloads may share a disk if one follows the other, or if all nodes can use it", () => {
  const sharing = (mode: string, affinity = {}) => {
    const volumes = [{ persistentVolumeClaim: { claimName: "media" } }];
    const claim = object("v1", "PersistentVolumeClaim", "media", { accessModes: [mode] });
    return findingsIn([claim, workload("web", { pod: { volumes } }), workload("job", { pod: { volumes, affinity } })]);
  };
  expect(sharing("ReadWriteOnce")).toMatchObject([
    { text: expect.stringContaining("shop/job") },
    { id: "shared-disk" },
  ]);
  expect(sharing("ReadWriteMany")).toEqual([]);
  expect(
    sharing("ReadWriteOnce", { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [APART] } }),
  ).toEqual([]);
});

test.each([
  ["prod-web", "prod-redis", "REDIS_HOST", "redis", ["warning"]],
  ["web-v2", "redis-v2", "CACHE", "redis://redis.shop.svc:6379/0", ["warning"]],
  ["prod-web", "prod-db", "CONNECTION", "Server=db;Database=shop", ["warning"]],
  ["prod-web", "prod-redis", "URLS", "redis://redis,redis://prod-redis", ["note"]],
  ["prod-web", "prod-redis", "REDIS_HOST", "prod-redis", []],
  ["prod-web", "prod-redis", "CACHE_BACKEND", "redis", []],
  ["prod-web", "prod-redis", "REDIS_HOST", "redis.other", []],
  ["prod-web", "prod-postgres", "DB_ADDRESS", "postgres://postgres:postgres@prod-postgres", []],
  ["web", "prod-redis", "REDIS_HOST", "redis", []],
])("%s beside Service %s with %s=%s has the wrong addresses %j", (client, server, name, value, severities) => {
  const found = findingsIn([service(server), workload(client, { container: { env: [{ name, value }] } })]);
  expect(found).toMatchObject(severities.map((severity) => ({ id: "wrong-address", severity })));
});

test("a targetPort that is merely undeclared is a guess, and its advice changes no working Service", () => {
  expect(findingsIn([WEB, service("web", { ports: [{ port: 14_268 }] })])).toMatchObject([
    { id: "undeclared-port", isGuessed: true, fix: expect.stringContaining("only if it does not") },
  ]);
});

test("the advice about targetPort is only for a policy that lists the port of the Service", () => {
  const fixWith = (ingress: readonly object[]) => findingsIn([WEB, NAMED, policy("web", { ingress })])[0]!.fix;
  expect(fixWith([{ ports: [{ port: 80 }] }])).toContain("targetPort");
  expect(fixWith([])).toBe("add an ingress rule that allows these requests");
});
