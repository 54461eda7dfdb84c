import { describe, expect, test } from "vitest";
import type { Node } from "../../../models/machinery/kinds/index.ts";
import { readManifests } from "../cluster/manifests/index.ts";
import type { Statement } from "./application/index.ts";
import { assess } from "./assessment.ts";
import { servedWorkloads } from "./fix/unit.ts";
import { type Incident, parseIncidentNames } from "./incidents.ts";
import { applyManifests, planExperiments } from "./index.ts";
import { risksIn } from "./report/risks.ts";
import { gapsIn } from "./report/wording.ts";
import type { IncidentResult } from "./result.ts";
import { EMPTY_RESULT } from "./testdata/result.ts";
import { isSilentForever, subjectName, worstFiguresOf } from "./worst.ts";

interface Parts {
  readonly kind?: string;
  readonly spec?: object;
  /** Of its pods. */
  readonly metadata?: object;
  readonly pod?: object;
  readonly container?: object;
}

const PROBED = { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 } };
const PAUSED = { lifecycle: { preStop: { sleep: { seconds: 5 } } } };

/** A workload and its Service. */
function app(
  name: string,
  replicas: number,
  { kind = "Deployment", spec, metadata, pod, container = { ...PROBED, ...PAUSED } }: Parts = {},
) {
  const labels = { app: name };
  const containers = [{ name: "main", image: "example.com/app:1", ports: [{ containerPort: 80 }], ...container }];
  const template = { metadata: { labels, ...metadata }, spec: { containers, ...pod } };
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { name },
      spec: { replicas, selector: { matchLabels: labels }, template, ...spec },
    },
    { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector: labels, ports: [{ port: 80 }] } },
  ];
}

function apart(name: string) {
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: name } } };
  return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
}

/** One node for each letter, which names its zone. */
function nodesIn(zones: string): readonly Node[] {
  return [...zones].map((zone, i) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: `n${i + 1}`, labels: { "topology.kubernetes.io/zone": zone } },
    status: { allocatable: { cpu: "4", memory: "16Gi", pods: "110" } },
  })) as unknown as readonly Node[];
}

/** @param zones as for {@link nodesIn}, or the nodes themselves */
function checked(
  objects: readonly object[],
  zones: string | readonly Node[],
  names: string,
  statements: readonly Statement[] = [],
) {
  const text = JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
  const manifests = { ...readManifests([{ path: "app.json", text }]), statements };
  expect(manifests.flaws).toEqual([]);
  const steady = applyManifests(manifests, typeof zones === "string" ? nodesIn(zones) : zones);
  const incidents = names === "" ? [] : parseIncidentNames(names.split(","));
  const results = planExperiments(steady, manifests, incidents).map(({ tryOut }) => tryOut());
  const worst = <K extends "services" | "workloads">(of: K, name: string, incident = incidents[0]!.name) =>
    worstFiguresOf(results, of)
      .find((one) => one.name.endsWith(name))!
      .byIncident.get(incident)!;
  return {
    steady,
    manifests,
    results,
    service: (name: string, incident?: string) => worst("services", name, incident),
    workload: (name: string, incident?: string) => worst("workloads", `default/${name}`, incident),
    risks: () => {
      const workloads = servedWorkloads(
        manifests.objects.map(({ object }) => object),
        statements,
      );
      return risksIn({ ...steady, incidents: results, problems: [] }, { workloads, locate: () => undefined });
    },
    assessed: () => assess(steady, manifests, incidents, results, () => true),
  };
}

const stated = (subject: string, key: Statement["key"], value: Statement["value"]) => ({
  subject,
  key,
  value,
  from: "seatrial.expect:1",
});
const reasonsIn = (results: readonly IncidentResult[]) =>
  results.flatMap(({ blocked }) => blocked.map(({ by, reason }) => `${by}: ${reason}`));

test("the worst target is the one that costs most requests, not the one that fails last", () => {
  const result = (failingSeconds: number, recoveredAfterSeconds: number) => {
    const figures = {
      namespace: "a",
      name: "b",
      outageSeconds: 0,
      failedShare: 0.3,
      failingSeconds,
      recoveredAfterSeconds,
    };
    return { incident: "node-restarted", services: [figures] } as unknown as IncidentResult;
  };
  const [worst] = worstFiguresOf([result(0.5, 130), result(51, 51)], "services");
  expect([...worst!.byIncident.values()][0]!.failingSeconds).toBe(51);
});

describe("rollouts", () => {
  test("wait for probes, follow OnDelete and partitions, and name what drops requests", () => {
    const late = { ...PAUSED, readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 150 } };
    const partition = { updateStrategy: { rollingUpdate: { partition: 1 } } };
    const ingress = (name: string) => ({
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: `to-${name}` },
      spec: { defaultBackend: { service: { name, port: { number: 80 } } } },
    });
    const hook = {
      lifecycle: { preStop: { exec: { command: ["sh", "-c", "sleep $WAIT"] } } },
      env: [{ name: "WAIT", value: "6" }],
    };
    const sidecar = { name: "side", image: "side:1", ...PAUSED };
    const main = { name: "main", image: "main:1", ports: [{ containerPort: 80 }], ...PROBED };
    const { results, service, workload, assessed } = checked(
      [
        ...app("late", 1, { container: late }),
        ...app("manual", 2, { kind: "StatefulSet", spec: { updateStrategy: { type: "OnDelete" } } }),
        ...app("staged", 2, { kind: "StatefulSet", spec: partition }),
        ...app("abrupt", 2, { pod: { containers: [main, sidecar] } }),
        ...app("hooked", 2, { container: { ...PROBED, ...hook } }),
        ...app("lame", 2, { container: { ...PROBED, args: ["--shutdown-delay=6s"] } }),
        ...app("slow", 1, {
          container: { ...PAUSED, livenessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 120 } },
        }),
        ...["abrupt", "hooked", "lame", "late"].map(ingress),
      ],
      "ab",
      "rollout",
      [stated("Ingress default/to-late", "endpointDelay", 15)],
    );
    expect(reasonsIn(results)).toEqual([]);
    expect(workload("manual")).toMatchObject({ readyMin: 1, decidedBy: expect.stringContaining("OnDelete") });
    const failing = results.flatMap(({ services }) =>
      services.filter(({ failedShare }) => failedShare > 0).map(subjectName),
    );
    expect(failing.toSorted()).toEqual([
      "Ingress default/to-abrupt",
      "Ingress default/to-late",
      "default/abrupt",
      "default/slow",
    ]);
    expect(service("to-late").outageSeconds).toBeCloseTo(10, 0);
    expect(service("default/slow").outageSeconds).toBeGreaterThan(55);
    expect(service("default/slow").outageSeconds).toBeLessThan(62);
    const blamed = results.flatMap(({ workloads }) =>
      workloads.map(({ name, decidedBy }) => `${name} ${decidedBy.split(" ")[0]}`),
    );
    expect(blamed).toContain("slow spec.template.spec.containers[0].readinessProbe");
    expect(blamed).toContain("abrupt spec.template.spec.containers[0].lifecycle.preStop");
    const { guesses, findings } = assessed();
    expect(guesses.map(({ name, assumed }) => `${name} ${assumed}`)).toEqual([
      "hooked spends 6 s in the preStop hook of main",
      "lame answers for 6 s after SIGTERM",
      "slow takes 60 s to start",
      ...["abrupt", "hooked", "lame"].map((name) => `to-${name} learns of new and removed endpoints after 2 s`),
    ]);
    expect(findings).toMatchObject([{ id: "slow-start", name: "slow" }]);
  });

  test("that preempt a neighbour blame its priority, and a higher one helps", () => {
    const container = { ...PROBED, ...PAUSED, resources: { requests: { cpu: "3" } } };
    const priority = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "high" },
      value: 1000,
    };
    const high = { priorityClassName: "high" };
    const run = (pod: object) =>
      checked(
        [priority, ...app("low", 1, { container, pod }), ...app("top", 1, { container, pod: high })],
        "ab",
        "rollout",
      );
    const { workload, results } = run({});
    expect(workload("low").decidedBy).toMatch(/^spec.template.spec.priorityClassName/);
    expect(JSON.stringify(results[1]!.timeline)).toContain("preempted");
    expect(run(high).workload("low").belowWantedSeconds).toBe(0);
  });
});

test("a stated start that the liveness probe does not wait for is a crash loop", () => {
  const container = { livenessProbe: { tcpSocket: { port: 80 } }, ...PROBED };
  const { steady } = checked(app("web", 1, { container }), "a", "", [stated("Deployment default/web", "start", 90)]);
  expect(steady.loaded[0]).toMatchObject({ name: "web", state: "not started" });
});

test("findings name a probe that is too impatient, a budget below a quorum, and a database that runs twice", () => {
  const selector = { matchLabels: { app: "etcd" } };
  const volumes = [{ name: "data", hostPath: { path: "/srv/db" } }];
  const probe = { tcpSocket: { port: 80 } };
  const { assessed, steady } = checked(
    [
      ...app("login", 1, { container: { ...PROBED, image: "keycloak:26", livenessProbe: probe } }),
      ...app("sso", 1, { container: { ...PROBED, image: "keycloak:26", startupProbe: probe } }),
      ...app("etcd", 3, { kind: "StatefulSet", container: { image: "etcd:3" } }),
      {
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name: "few" },
        spec: { minAvailable: 1, selector },
      },
      ...app("data", 1, {
        container: { image: "postgres:17", volumeMounts: [{ name: "data", mountPath: "/data" }] },
        pod: { volumes },
      }),
    ],
    "a",
    "",
  );
  const impatient = steady.findings.filter(({ id }) => id === "probe-kills-start");
  expect(impatient.map(({ name, field, key }) => [name, field, key])).toEqual([
    ["login", "spec.template.spec.containers[0].livenessProbe", undefined],
    ["sso", "spec.template.spec.containers[0].startupProbe", undefined],
  ]);
  expect(assessed().findings.map(({ name, id }) => `${name}: ${id}`)).toEqual([
    "few: budget-below-quorum",
    "data: two-instances",
  ]);
});

describe("a lost node", () => {
  test("takes down those who need its database, and keeps a pod that tolerates it", () => {
    const needing = { ...PROBED, env: [{ name: "DATABASE_URL", value: "postgres://db:80/shop" }] };
    const all = { tolerations: [{ operator: "Exists" }] };
    const objects = [
      ...app("db", 1, { pod: all }),
      ...app("web", 2, { container: needing, pod: apart("web") }),
      ...app("free", 2, { container: needing, pod: apart("free") }),
    ];
    const { service, workload, assessed } = checked(objects, "ab", "node-lost", [
      stated("Deployment default/free", "needs", []),
    ]);
    expect(isSilentForever(service("web"))).toBe(true);
    expect(service("web").causedBy![0]).toEqual({ kind: "Deployment", namespace: "default", name: "db" });
    expect(service("free").outageSeconds).toBe(0);
    expect(workload("db").decidedBy).toMatch(/^spec.template.spec.tolerations /);
    expect(workload("web").decidedBy).toMatch(/^spec.template.spec.affinity.podAntiAffinity /);
    expect(assessed().guesses).toMatchObject([
      { name: "db", assumed: "cannot have more replicas", override: "Deployment default/db: { single: false }" },
      { name: "web", assumed: "needs Service default/db", evidence: "env DATABASE_URL" },
    ]);
  });

  test("ends a webhook that guards its own pod, unless that is exempt", () => {
    const webhook = (more: object) => ({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingWebhookConfiguration",
      metadata: { name: "policy" },
      webhooks: [
        {
          name: "policy.example.com",
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
          clientConfig: { service: { name: "policy", namespace: "default", port: 80 } },
          rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
          ...more,
        },
      ],
    });
    const run = (more: object, incident: string) => checked([...app("policy", 1), webhook(more)], "ab", incident);
    const guarding = run({}, "node-lost");
    expect(guarding.workload("policy")).toMatchObject({
      recoveredAfterSeconds: null,
      decidedBy: expect.stringMatching(/^failurePolicy: Fail \(webhook policy.example.com/),
    });
    expect(guarding.assessed().findings).toMatchObject([
      { id: "webhook-guards-itself", field: "webhooks[0].failurePolicy" },
    ]);
    const except = (...values: string[]) => ({
      namespaceSelector: { matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "NotIn", values }] },
    });
    const exempt = run(except("default"), "node-lost");
    expect(exempt.workload("policy").recoveredAfterSeconds).toBeLessThan(360);
    expect(exempt.assessed().findings).toMatchObject([{ id: "webhook-guards-kube-system" }]);
    const rules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods/binding"] }];
    const findingsWith = (replicas: number) =>
      checked([...app("policy", replicas), webhook({ ...except("default", "kube-system"), rules })], "a", "").assessed()
        .findings;
    expect([1, 2].map(findingsWith)).toMatchObject([[{ id: "webhook-guards-all-pods" }], []]);
    const ofEvictions = run({ rules: [{ ...rules[0], resources: ["pods/eviction"] }] }, "");
    expect(ofEvictions.assessed().findings).toMatchObject([{ id: "webhook-guards-evictions" }]);
  });

  test("may have all pods, unless a rule forbids it", () => {
    const { service, assessed } = checked(
      [...app("loose", 2), ...app("strict", 2, { pod: apart("strict") })],
      "aa",
      "node-restarted,zone-lost,master-lost",
    );
    const { findings, skipped } = assessed();
    expect(service("loose").outageSeconds).toBe(0);
    expect(findings).toMatchObject([
      {
        id: "may-share-a-node",
        name: "loose",
        severity: "warning",
        text: expect.stringMatching(/down for 1[23]\d s; without a PodDisruptionBudget/),
      },
    ]);
    expect(skipped.map(({ reason }) => reason)).toEqual([
      "all nodes are in one zone",
      "it needs a control plane node in --nodes",
    ]);
  });
});

test("only a budget protects spread pods from simultaneous drains", () => {
  const budget = (name: string, maxUnavailable: number) => ({
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name },
    spec: { maxUnavailable, selector: { matchLabels: { app: name } } },
  });
  const apps = ["bare", "weak", "safe"].flatMap((name) => app(name, 2, { pod: apart(name) }));
  const { findings } = checked([...apps, budget("weak", 2), budget("safe", 1)], "aaa", "node-drained").assessed();
  expect(findings.map(({ id, name }) => `${id} ${name}`)).toEqual(["no-budget bare", "no-budget weak"]);
});

test("a zone with most members takes the quorum with it", () => {
  const etcd = app("etcd", 3, { kind: "StatefulSet", container: { ...PROBED, image: "etcd:3" }, pod: apart("etcd") });
  const { results, workload } = checked(etcd, "aab", "zone-lost");
  expect(results.map(({ services }) => isSilentForever(services[0]!))).toEqual([true, false]);
  expect(JSON.stringify(results[0]!.timeline)).toContain("etcd without a majority");
  expect(workload("etcd").decidedBy).toMatch(
    /^spec.template.spec.topologySpreadConstraints \(most of its pods are in one zone/,
  );
});

test("a drain fails for two budgets of one pod, and hangs on a finalizer", () => {
  const budget = (name: string) => ({
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name },
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: "web" } } },
  });
  const on = (node: string) => ({ nodeSelector: { "kubernetes.io/hostname": node } });
  const [held] = app("held", 1, { pod: on("n2"), metadata: { finalizers: ["example.com/keep"] } });
  const { results } = checked(
    [...app("web", 1, { pod: on("n1") }), budget("one"), budget("two"), held!],
    "ab",
    "node-drained",
  );
  expect(reasonsIn(results)).toEqual([
    expect.stringMatching(/^PodDisruptionBudget default\/two: PodDisruptionBudget default\/one also selects pod web-/),
    expect.stringMatching(
      /^Deployment default\/held: pod held-\S+ never goes away: nothing removes its finalizer example.com\/keep$/,
    ),
  ]);
});

test.each([
  [{ ...PROBED, ...PAUSED }, []],
  [PROBED, ["warning"]],
])("restarting nodes behind a load balancer are not blamed on the pods: %j", (container, severities) => {
  const [web, service] = app("web", 2, { container, pod: apart("web") });
  const balanced = { ...service, spec: { ...service!.spec, type: "LoadBalancer" } };
  const { results } = checked([web!, balanced], "abc", "nodes-upgraded");
  const risks = risksIn({ ...EMPTY_RESULT, incidents: results });
  const dropped = risks.filter(({ id }) => id === "dropped-requests");
  expect(dropped.map(({ severity }) => severity)).toEqual(severities);
  expect(dropped[0]?.seconds ?? 0).toBeLessThan(5);
  expect(risks.find(({ id }) => id === "restarted-node")!.severity).toBe("note");
  expect(results[0]!.services[0]!.failingSeconds).toBeGreaterThanOrEqual(30);
});

test("a refusal with several errors names its object once", () => {
  const [web] = app("web", -1, { spec: { minReadySeconds: -1 } });
  const { loaded } = applyManifests(readManifests([{ path: "app.json", text: JSON.stringify(web) }]), nodesIn("a"));
  expect(loaded[0]!.reason).toMatch(/^Deployment.apps "web" is invalid: spec\.[^;]*; spec\./);
});

describe("a weakly guessed dependency", () => {
  const web = app("web", 2, { pod: apart("web"), container: { ...PROBED, args: ["--search=http://search"] } });

  test("is left out of the figures, and named in the risk and among the guesses", () => {
    const { service, risks, assessed } = checked([...web, ...app("search", 1)], "aa", "node-restarted");
    expect(service("web").outageSeconds).toBe(0);
    expect(risks()[0]!.text).toMatch(
      /^takes Service default\/search down for \d+ s in node-restarted; web may need it$/,
    );
    expect(assessed().guesses).toMatchObject([
      {
        assumed: "may need Service default/search, which the figures leave out",
        service: "default/search",
        isWeak: true,
        override: expect.stringContaining("[default/search]"),
      },
    ]);
  });

  test("never takes a Service down forever, unlike a stated one", () => {
    const objects = [...web, ...app("search", 1, { kind: "StatefulSet" })];
    const recoveryWith = (...statements: Statement[]) =>
      checked(objects, "aa", "node-lost", statements).service("web").recoveredAfterSeconds;
    expect(recoveryWith()).toBeLessThan(70);
    expect(recoveryWith(stated("Deployment default/web", "needs", ["default/search"]))).toBeNull();
  });
});

test("nothing replaces the pods of the only control plane node", () => {
  const [first, second] = nodesIn("aa") as [Node, Node];
  const labels = { ...first.metadata.labels, "node-role.kubernetes.io/control-plane": "" };
  const nodes = [{ ...first, metadata: { ...first.metadata, labels } }, second];
  const { service, workload } = checked(app("web", 2, { pod: apart("web") }), nodes, "master-lost");
  expect(service("web")).toMatchObject({ recoveredAfterSeconds: null, failedShareAtEnd: 0.5 });
  expect(workload("web").decidedBy).toContain("the only control plane node");
});

test("a headless Service without ports does not hide that its workload is down", () => {
  const [set, service] = app("toolbox", 1, { kind: "StatefulSet", container: { ports: [] } });
  const headless = { ...service, spec: { clusterIP: "None", selector: { app: "toolbox" } } };
  expect(checked([set!, headless], "aa", "node-lost").risks()).toMatchObject([
    { severity: "warning", text: "has no ready pod forever in node-lost" },
  ]);
});

test("a single store gets no advice to delay its end", () => {
  const [risk] = checked(app("sessions", 1, { container: { ...PROBED, image: "redis:7" } }), "aa", "rollout").risks();
  expect(risk).toMatchObject({ field: expect.stringContaining("preStop"), fix: expect.stringMatching(/^accept/) });
});

test("a disk that two workloads mount is the cause of the one that waits for it", () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "media" }, spec };
  const pod = { volumes: [{ name: "media", persistentVolumeClaim: { claimName: "media" } }] };
  const container = { volumeMounts: [{ name: "media", mountPath: "/media" }] };
  const both = ["web", "worker"].map((name) => app(name, 1, { pod, container })[0]!);
  expect(
    checked([claim, ...both], "aa", "")
      .risks()
      .filter(({ id }) => /not-started|shared-disk/.test(id)),
  ).toMatchObject([
    { name: "worker", cause: expect.stringContaining("default/web"), fix: expect.stringContaining("ReadWriteMany") },
  ]);
});

test("the outage of a dependency does not hide that of a Service's only pod", () => {
  const web = app("web", 1, { container: { ...PROBED, args: ["--db=http://db"] } });
  const { risks } = checked(
    [...web, ...app("db", 1, { container: { ...PROBED, image: "cassandra" } })],
    "a",
    "node-restarted",
  );
  expect(risks().map(({ name, cause }) => `${name}: ${cause}`)).toEqual([
    "db: spec.replicas: 1",
    "web: spec.replicas: 1",
  ]);
});

test("an outage that is in progress when rejected pods cut a run short is not endless", () => {
  const large = app("large", 1, { pod: { nodeName: "n1" }, container: { resources: { requests: { cpu: "3" } } } });
  const slow = app("slow", 1, { container: { readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 60 } } });
  const { results } = checked([...large, ...slow], "a", "rollout+node-restarted");
  const run = results.find(({ target }) => target.includes("large"))!;
  expect(run.cutShortBecause).toContain("Deployment default/large");
  const { outageSeconds, recoveredAfterSeconds } = run.services.find(({ name }) => name === "slow")!;
  expect(outageSeconds).toBeGreaterThan(120);
  expect(recoveredAfterSeconds).toBe(outageSeconds);
});

test("a rollout that keeps its old pod is not blamed for the loss of that pod's node", () => {
  const { results } = checked(app("web", 1), "ab", "rollout+node-lost");
  expect(results.map(({ workloads }) => workloads[0]!.decidedBy)).toEqual(["spec.replicas: 1"]);
});

test("a run with the worst placement that rejected pods cut short is named beside the verdict", () => {
  const pinned = app("pinned", 1, { pod: { nodeName: "n2" }, container: { resources: { requests: { cpu: "200m" } } } });
  const { steady, manifests, results } = checked([...pinned, ...app("web", 2)], "aa", "node-restarted");
  const [restart] = parseIncidentNames(["node-restarted"]) as [Incident];
  const rejecting: Incident = {
    ...restart,
    *course(trial, target, blocked) {
      trial.kubectl({ kind: "scale", resource: "deployments", namespace: "default", name: "pinned", replicas: 25 });
      yield* restart.course(trial, target, blocked);
    },
  };
  const gapsWith = (incident: Incident) =>
    gapsIn({ ...EMPTY_RESULT, ...assess(steady, manifests, [incident], results, () => true) });
  expect(gapsWith(restart)).toEqual([]);
  expect(gapsWith(rejecting)).toEqual(["the end of the run with the worst placement of Deployment default/web"]);
});

test("a workload's own Services do not count as its dependants in the ranking", () => {
  const [tracer, service] = app("tracer", 1);
  const services = ["a", "b", "c"].map((name) => ({ ...service, metadata: { name } }));
  const on = (node: string) => ({ nodeSelector: { "kubernetes.io/hostname": node } });
  const web = app("web", 1, { pod: on("n1"), container: { ...PROBED, args: ["--db=http://db"] } });
  const db = app("db", 1, { pod: on("n2") });
  const { risks } = checked([tracer!, ...services, ...web, ...db], "aa", "node-restarted");
  expect(risks().map(({ name }) => name)).toEqual(["db", "tracer", "web"]);
});
