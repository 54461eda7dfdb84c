import { describe, expect, test } from "vitest";
import { installManifests } from "../apply-manifests.ts";
import { checkInputOf } from "../input/load.ts";
import { immutableFieldsOf, refusedChanges } from "./changes.ts";

const object = (apiVersion: string, kind: string, name: string, rest: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});
const template = (labels: object, container = {}, pod = {}) => ({
  metadata: { labels },
  spec: { containers: [{ name: "main", image: "main:1", ...container }], ...pod },
});
const deployment = (container = {}, pod = {}, spec = {}, name = "web", labels: object = { app: name }) =>
  object("apps/v1", "Deployment", name, {
    spec: { selector: { matchLabels: labels }, template: template(labels, container, pod), ...spec },
  });
const service = (port: object = {}, selector: object = { app: "web" }, spec = {}) =>
  object("v1", "Service", "web", { spec: { selector, ports: [{ port: 80, ...port }], ...spec } });
const budget = (spec: object, app = "web", name = "web") =>
  object("policy/v1", "PodDisruptionBudget", name, { spec: { selector: { matchLabels: { app } }, ...spec } });
const autoscaler = (target = "web", name = "web") =>
  object("autoscaling/v2", "HorizontalPodAutoscaler", name, {
    spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: target }, maxReplicas: 3 },
  });
const job = (container = {}, spec = {}) => ({
  template: template({ app: "web" }, container, { restartPolicy: "Never" }),
  ...spec,
});
const cronJob = (schedule: string, spec = {}) =>
  object("batch/v1", "CronJob", "task", { spec: { schedule, jobTemplate: { spec: job() }, ...spec } });
const policy = (port: number) =>
  object("networking.k8s.io/v1", "NetworkPolicy", "web", {
    spec: { podSelector: {}, egress: [{ ports: [{ port }] }] },
  });

const MAIN = { ports: [{ name: "main", containerPort: 8080 }] };
const REQUESTS = { resources: { requests: { cpu: "1" } } };
const heap = (flag: string) => ({
  env: [{ name: "JAVA_OPTS", value: flag }],
  resources: { limits: { memory: "1Gi" } },
});
const PAUSE = { lifecycle: { preStop: { sleep: { seconds: 30 } } } };

const CASES: Readonly<Record<string, readonly [objects: readonly object[], ...expected: readonly string[]]>> = {
  "a selector with a typo": [[deployment(), service({}, { app: "wbe" })], "failure no-pods-behind spec.selector[app]"],
  "a selector of nothing": [[deployment(), service({}, { app: "other" })], "warning no-pods-behind spec.selector"],
  "a Service without replicas": [
    [deployment({}, {}, { replicas: 0 }), service()],
    "warning no-pods-behind spec.selector",
  ],
  "a Service beside an operator's pods": [
    [
      deployment(),
      service({}, { app: "other" }),
      object("example.com/v1", "Cache", "other", { spec: { replicas: 1 } }),
    ],
    "note not-measured spec.selector",
  ],
  "a Service for pods of others": [[service()], "note not-measured spec.selector"],
  "a Service for pods that an operator labels": [
    [
      deployment(),
      service({}, { "example.com/part": "engine" }),
      object("rbac.authorization.k8s.io/v1", "Role", "web", {
        rules: [{ apiGroups: ["", "example.com"], resources: ["pods"], verbs: ["create"] }],
      }),
    ],
    "note not-measured spec.selector",
  ],
  "an account that only has the prefix of another": [
    [
      deployment({}, { serviceAccountName: "long-release-name-cache" }),
      object("v1", "ServiceAccount", "long-release-name-build", {}),
    ],
    "note no-service-account spec.template.spec.serviceAccountName",
  ],
  "an unknown port name": [
    [deployment(MAIN), service({ targetPort: "http" })],
    "failure unknown-port spec.ports[0].targetPort",
  ],
  "a port name of another protocol": [
    [deployment(MAIN), service({ targetPort: "main", protocol: "UDP" })],
    "failure unknown-port spec.ports[0].targetPort",
  ],
  "another port number": [[deployment(MAIN), service()], "warning undeclared-port spec.ports[0].port"],
  "another port for metrics": [
    [deployment(MAIN), service({ name: "metrics" })],
    "note undeclared-port spec.ports[0].port",
  ],
  "empty values that get defaults": [
    [
      deployment(
        { imagePullPolicy: "", readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 0 } },
        { dnsPolicy: "" },
      ),
      service({ protocol: "" }, undefined, { type: "" }),
    ],
  ],
  "a Service for pods that change their role": [
    [
      deployment({}, {}, {}, "web", { app: "web", role: "candidate" }),
      service({}, { app: "web", role: "leader" }),
      object("rbac.authorization.k8s.io/v1", "Role", "web", {
        rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["patch"] }],
      }),
    ],
    "note not-measured spec.selector",
  ],
  "a port in a flag": [[deployment({ ...MAIN, args: ["--listen=0.0.0.0:80"] }), service()]],
  "the port of another host in a flag": [
    [deployment({ ...MAIN, args: ["--db=db:80"] }), service()],
    "warning undeclared-port spec.ports[0].port",
  ],
  "a worker behind a Service": [
    [deployment(MAIN), deployment({}, {}, {}, "worker", { app: "web", part: "worker" }), service({ targetPort: 8080 })],
    "warning selects-other-pods spec.selector",
  ],
  "a readiness probe of an unknown port": [
    [deployment({ ...MAIN, readinessProbe: { httpGet: { port: "http" } } })],
    "not started spec.template.spec.containers[0].readinessProbe.httpGet.port",
  ],
  "a liveness probe of an unknown port": [
    [deployment({ ...MAIN, livenessProbe: { tcpSocket: { port: "http" } } })],
    "failure unknown-port spec.template.spec.containers[0].livenessProbe.tcpSocket.port",
  ],
  "a missing key of a volume": [
    [
      deployment(
        { volumeMounts: [{ name: "a", mountPath: "/a" }] },
        { volumes: [{ name: "a", configMap: { name: "a", items: [{ key: "b", path: "b" }] } }] },
      ),
      object("v1", "ConfigMap", "a", {}),
    ],
    "not started spec.template.spec.volumes[0].configMap",
  ],
  "pods that a quota refuses": [
    [{ ...deployment(), kind: "DaemonSet" }, object("v1", "ResourceQuota", "web", { spec: { hard: { pods: "0" } } })],
    "not started",
  ],
  "a hook that needs a later object": [
    [
      {
        ...object("batch/v1", "Job", "task", { spec: job({ envFrom: [{ configMapRef: { name: "a" } }] }) }),
        metadata: { name: "task", annotations: { "helm.sh/hook": "pre-install" } },
      },
      object("v1", "ConfigMap", "a", {}),
    ],
    "warning hook-before-its-objects spec.template.spec.containers[0].envFrom[0].configMapRef",
  ],
  "a route to nothing": [
    [
      object("gateway.networking.k8s.io/v1", "HTTPRoute", "web", {
        spec: { rules: [{ backendRefs: [{ name: "web", port: 80 }] }] },
      }),
    ],
    "warning no-backend spec.rules[0].backendRefs[0]",
  ],
  "a misspelt account": [
    [deployment({}, { serviceAccountName: "wbe" }), object("v1", "ServiceAccount", "web", {})],
    "warning no-service-account spec.template.spec.serviceAccountName",
  ],
  "a budget of nothing": [
    [deployment(), budget({ maxUnavailable: 1 }, "other")],
    "warning budget-without-pods spec.selector",
  ],
  "a budget of a CronJob": [
    [deployment(), cronJob("@daily"), budget({ maxUnavailable: 1 })],
    "warning budget-without-scale spec.selector",
  ],
  "a budget that needs no scale": [
    [deployment({}, {}, { replicas: 2 }), cronJob("@daily"), budget({ minAvailable: 1 })],
  ],
  "two budgets": [
    [deployment(), budget({ maxUnavailable: 1 }), budget({ maxUnavailable: 1 }, "web", "more")],
    "warning two-budgets spec.selector",
  ],
  "an autoscaler of nothing": [[deployment(), autoscaler("wbe")], "warning no-scale-target spec.scaleTargetRef.name"],
  "two autoscalers": [
    [deployment(REQUESTS), autoscaler(), autoscaler("web", "more")],
    "warning two-autoscalers spec.scaleTargetRef",
  ],
  "replicas beside an autoscaler": [
    [deployment(REQUESTS, {}, { replicas: 1 }), autoscaler()],
    "warning replicas-beside-autoscaler spec.replicas",
  ],
  "an autoscaler without requests": [
    [deployment(), autoscaler()],
    "warning autoscaler-without-requests spec.template.spec.containers[0].resources",
  ],
  "a lone database": [
    [object("postgresql.cnpg.io/v1", "Cluster", "db", { spec: { instances: 1 } })],
    "warning no-drain spec.instances",
  ],
  "a heap as large as the limit": [
    [deployment(heap("-Xmx1g"))],
    "warning heap-above-limit spec.template.spec.containers[0].resources.limits.memory",
  ],
  "a smaller heap": [[deployment(heap("-Xmx768m"))]],
  "a limit in thousandths of bytes": [
    [deployment({ resources: { limits: { memory: "128m" } } }, {}, { replicas: 0 })],
    "failure memory-limit-too-low spec.template.spec.containers[0].resources.limits.memory",
  ],
  "a pause as long as the grace period": [
    [deployment(PAUSE)],
    "warning pause-beyond-grace spec.template.spec.containers[0].lifecycle.preStop",
  ],
  "a Job each minute": [[cronJob("* * * * *")], "warning jobs-pile-up spec.schedule"],
  "a Job each minute, one at a time": [[cronJob("* * * * *", { concurrencyPolicy: "Forbid" })]],
  "egress without DNS": [[deployment(), policy(5432)], "warning egress-without-dns spec.egress"],
  "egress with DNS": [[deployment(), policy(53)]],
};

function inputOf(objects: readonly object[]) {
  return checkInputOf([{ path: "all.json", text: objects.map((one) => JSON.stringify(one)).join("\n") }]);
}

describe("without any fault", () => {
  // One cluster has all cases, each in a namespace of its own.
  const cases = Object.entries(CASES).map(([title, [objects, ...expected]], i) => ({
    title,
    objects,
    expected,
    namespace: `case-${i}`,
  }));
  const apiService = object("apiregistration.k8s.io/v1", "APIService", "v1.example.com", {
    spec: {
      group: "example.com",
      version: "v1",
      groupPriorityMinimum: 1,
      versionPriority: 1,
      service: { namespace: "case-0", name: "web" },
    },
  });
  const all = cases.flatMap(({ objects, namespace }) =>
    (objects as readonly ReturnType<typeof object>[]).map((one) => ({
      ...one,
      metadata: { ...one.metadata, namespace },
    })),
  );
  const { loaded, findings } = installManifests(inputOf([...all, apiService]).manifests, []);

  test.each(cases)("$title", ({ namespace, expected }) => {
    const broken = loaded.filter(
      (one) => one.namespace === namespace && ["refused", "not started"].includes(one.state),
    );
    expect([
      ...broken.map(({ state, field }) => `${state} ${field ?? ""}`.trim()),
      ...findings
        .filter((one) => one.namespace === namespace)
        .map(({ severity, id, field }) => `${severity} ${id} ${field}`),
    ]).toEqual(expected);
  });

  test("an APIService of another port", () => {
    expect(findings.filter(({ kind }) => kind === "APIService")).toMatchObject([
      { id: "no-backend", text: expect.stringContaining("port 443") },
    ]);
  });
});

describe("a change since the baseline", () => {
  const claim = (storage: string) => ({ accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } });
  const set = (storage: string) => ({
    ...deployment({}, {}, { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim(storage) }] }),
    kind: "StatefulSet",
  });
  const volume = (storage: string) => object("v1", "PersistentVolumeClaim", "data", { spec: claim(storage) });
  const task = (value: string, spec = {}) =>
    object("batch/v1", "Job", "task", { spec: job({ env: [{ name: "KEY", value }] }, spec) });
  const map = (a: string, immutable: boolean) => object("v1", "ConfigMap", "web", { immutable, data: { a } });
  const secret = (stringData: object) => object("v1", "Secret", "web", { immutable: true, stringData });
  const binding = (name: string) =>
    object("rbac.authorization.k8s.io/v1", "RoleBinding", "web", {
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name },
    });
  const headless = service({}, { app: "web" }, { clusterIP: "None" });
  const keptOf = (one: object) => JSON.stringify(immutableFieldsOf(inputOf([one]).written));

  test.each([
    ["a selector", deployment(), deployment({}, {}, {}, "web", { app: "web", version: "2" }), "spec.selector"],
    ["an image", deployment(), deployment({ image: "main:2" }), null],
    ["a claim template", set("1Gi"), set("2Gi"), "spec.volumeClaimTemplates"],
    ["a claim template in other units", set("1Gi"), set("1024Mi"), null],
    ["a larger claim", volume("1Gi"), volume("2Gi"), null],
    ["a smaller claim", volume("2Gi"), volume("1Gi"), "spec"],
    ["a Job", task("a"), task("b"), "spec.template"],
    [
      "a Job that deletes itself",
      task("a", { ttlSecondsAfterFinished: 0 }),
      task("b", { ttlSecondsAfterFinished: 0 }),
      null,
    ],
    ["to a headless Service", service(), headless, "spec.clusterIP"],
    ["to a load balancer", service(), service({}, { app: "web" }, { type: "LoadBalancer" }), null],
    ["from a load balancer", service({}, { app: "web" }, { type: "LoadBalancer" }), service(), null],
    ["an immutable ConfigMap", map("1", true), map("2", true), "data"],
    ["a ConfigMap that becomes immutable", map("1", false), map("2", true), null],
    ["a key of an immutable Secret", secret({ a: "1" }), secret({ b: "1" }), "stringData"],
    ["the role of a binding", binding("a"), binding("b"), "roleRef"],
  ])("%s", (_, before, after, field) => {
    const found = refusedChanges(JSON.parse(keptOf(before)), inputOf([after]).written);
    expect(found.map((one) => one.field)).toEqual(field === null ? [] : [field]);
  });

  test("is judged without the values of Secrets and variables", () => {
    expect(keptOf(secret({ a: "swordfish" }))).toBe(keptOf(secret({ a: "other" })));
    expect(keptOf(task("swordfish")) + keptOf(map("swordfish", true))).not.toContain("swordfish");
  });
});
