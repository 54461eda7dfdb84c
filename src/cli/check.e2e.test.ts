import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, describe, expect, test } from "vitest";
import { inProcess, Reports } from "../../test/cli.ts";
import { checkManifests } from "../kubernetes/check/command/check.ts";
import type { CheckResult } from "../kubernetes/check/result.ts";

const reports = new Reports();
afterAll(() => reports.remove());

function written(name: string, text: string): string {
  writeFileSync(reports.at(name), text);
  return reports.at(name);
}

async function checked(text: string, ...args: string[]) {
  const withoutIncidents = args.includes("--incidents") ? [] : ["--incidents", "none"];
  const options = ["--json", reports.at("out.json"), ...withoutIncidents, ...args];
  const { status, stdout, stderr } = await inProcess(["check", written("all.yaml", text), ...options], reports.path);
  const result = status === 2 ? null : reports.json<CheckResult>("out.json");
  return { status, stdout, stderr, result: result! };
}

const deployment = (name: string, spec = "", replicas = 2) => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec: {containers: [{name: main, image: "${name}:1"}]${spec}}
---
`;
const service = (name: string) => `apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec: {selector: {app: ${name}}, ports: [{port: 80}]}
---
`;

const node = (name: string, labels: string) =>
  `apiVersion: v1\nkind: Node\nmetadata: {name: ${name}, labels: {${labels}}}\nstatus: {allocatable: {cpu: 2, memory: 4Gi, pods: 10}}\n---\n`;

describe("the steady state", () => {
  test("runs what can run, and tells why the rest does not", async () => {
    const large = `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: board}\ndata: {a: "${"0123456789".repeat(30_000)}"}\n---\n`;
    const role = "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: a}\n---\n";
    const none = deployment("pool", ", nodeSelector: {example.com/pool: reports}");
    const wrong = deployment("wrong").replace("replicas: 2", "replicas: -2");
    const { status, result } = await checked(
      large + role + none + wrong + deployment("web"),
      "--nodes",
      written("one.yaml", node("a", "")),
    );
    expect(result.loaded.map(({ kind, name, state }) => `${kind} ${name}: ${state}`)).toEqual([
      "ConfigMap board: refused",
      "Deployment pool: not started",
      "Deployment web: running",
      "Role a: not simulated",
      "Deployment wrong: refused",
    ]);
    expect(result.loaded[0]!.reason).toContain("metadata.annotations: Too long");
    expect(result.loaded[1]!.reason).toContain("no node has the label example.com/pool=reports");
    expect(result.loaded[4]!.reason).toContain("must be greater than or equal to 0");
    expect([status, result.verdict]).toEqual([1, "violated"]);
  });

  test("has namespaces, a default class and the nodes that are given", async () => {
    const set = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {nodeName: own.example.com, containers: [{name: db, image: db}]}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
`;
    const nodes = written(
      "nodes.yaml",
      "apiVersion: v1\nkind: Node\nmetadata: {name: own.example.com}\nstatus: {allocatable: {cpu: 2, memory: 4Gi, pods: 10}}\n",
    );
    const { status, result } = await checked(set, "--nodes", nodes);
    expect(result.loaded).toMatchObject([{ name: "db", state: "running" }]);
    expect(result.findings.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
      "Namespace shop",
      "StorageClass standard",
    ]);
    expect(status).toBe(0);
  });

  test("finds services without pods, and budgets that no drain survives", async () => {
    const budget =
      "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\nspec: {minAvailable: 1, selector: {matchLabels: {app: web}}}\n---\n";
    const { status, result } = await checked(deployment("web", "", 1) + budget + service("other"));
    expect(result.findings.map(({ id, name }) => `${name}: ${id}`)).toEqual(["other: no-pods-behind", "web: no-drain"]);
    expect(status).toBe(0);
  });

  test("starts nothing that lacks a ConfigMap or a key of one, and takes those of others to exist", async () => {
    const config = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: colours}\ndata: {sky: blue}\n---\n";
    const invalid = config.replace("colours", "invalid").replace("blue", "blue, no/key: a");
    const valueFrom = (name: string, key: string) =>
      `main, env: [{name: A, valueFrom: {configMapKeyRef: {name: ${name}, key: ${key}}}}]`;
    const needing = (name: string, from: string, key: string) =>
      deployment(name, "", 1).replace("main", valueFrom(from, key));
    const { result } = await checked(
      config +
        invalid +
        needing("a", "colours", "sea") +
        needing("b", "invalid", "sky") +
        needing("c", "others", "sky"),
    );
    expect(
      result.loaded.filter(({ kind }) => kind === "Deployment").map(({ state, reason }) => [state, reason]),
    ).toEqual([
      ["not started", "couldn't find key sea in ConfigMap default/colours"],
      ["not started", 'configmap "invalid" not found, because the API refuses it'],
      ["running", ""],
    ]);
    expect(result.findings).toMatchObject([{ kind: "ConfigMap", name: "others", id: "taken-to-exist" }]);
  });

  test("has as many pods as an autoscaler wants", async () => {
    const autoscaler = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 3, maxReplicas: 5}
---
`;
    const manifests = deployment("web").replace("  replicas: 2\n", "") + autoscaler;
    const { result } = await checked(manifests, "--incidents", "pod-killed");
    expect(result.incidents[0]!.workloads).toMatchObject([{ wanted: 3, readyMin: 2 }]);
  });

  test("counts a pod that has succeeded as healthy", async () => {
    const spec = "{restartPolicy: Never, containers: [{name: main, image: busybox, command: [date]}]}";
    const { status, result } = await checked(`apiVersion: v1\nkind: Pod\nmetadata: {name: once}\nspec: ${spec}\n`);
    expect([status, result.loaded]).toMatchObject([0, [{ name: "once", state: "running", reason: "" }]]);
  });

  test("says nothing about what it cannot simulate", async () => {
    const template = "{metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: web}]}}";
    const { status, result } = await checked(
      `apiVersion: v1\nkind: ReplicationController\nmetadata: {name: web}\nspec: {replicas: 3, template: ${template}}\n`,
    );
    expect([status, result.verdict]).toEqual([3, "unknown"]);
  });
});

const at = (uri: string, startLine: number) => ({
  physicalLocation: { artifactLocation: { uri }, region: { startLine } },
});

describe("incidents", () => {
  test("a lost node costs requests until it is marked, and a pod until it is evicted", async () => {
    const { status, result } = await checked(deployment("web") + service("web"), "--incidents", "node-lost");
    const [incident] = result.incidents;
    expect(result.incidents).toHaveLength(1);
    expect(incident!.equalTargets).toHaveLength(1);
    const [web] = incident!.services;
    expect(web).toMatchObject({ name: "web", outageSeconds: 0, failedShare: expect.closeTo(0.5, 2) });
    expect(web!.recoveredAfterSeconds).toBeGreaterThan(40);
    expect(web!.recoveredAfterSeconds).toBeLessThan(60);
    const [workload] = incident!.workloads;
    expect(workload).toMatchObject({
      wanted: 2,
      readyMin: 1,
      decidedBy: expect.stringContaining("unreachable: 300 s"),
    });
    // 300 s after the node was marked.
    expect(workload!.recoveredAfterSeconds! - web!.recoveredAfterSeconds!).toBeCloseTo(301, -1);
    expect(incident!.timeline.map(({ what }) => what)).toContainEqual(expect.stringContaining("marked Unknown"));
    expect(status).toBe(0);
  });

  test("a budget blocks a drain, and a single pod is an outage", async () => {
    const budget =
      "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\nspec: {minAvailable: 1, selector: {matchLabels: {app: web}}}\n---\n";
    const manifests = deployment("web", "", 1) + budget + service("web");
    const { status, stdout, result } = await checked(
      manifests,
      "--incidents",
      "node-restarted,node-drained,rollout-broken",
      "--max-outage",
      "60s",
    );
    const blocked = result.incidents.map((incident) => incident.blocked.map(({ what, by }) => `${what}, by ${by}`));
    expect(blocked).toEqual([
      [],
      [expect.stringMatching(/^drain of node-\d, by PodDisruptionBudget default\/web$/)],
      ["rollout of Deployment default/web, by Deployment default/web"],
    ]);
    expect(result.incidents[0]!.services[0]!.outageSeconds).toBeCloseTo(121, -1);
    expect(stdout).toMatch(/node-restarted: Service default\/web: no answer for 12\d(\.\d)? s, more than 60 s/);
    expect([status, result.verdict]).toEqual([1, "violated"]);
  });

  test("a rollout takes pods away as its strategy allows", async () => {
    const recreated = deployment("web").replace("  replicas: 2", "  replicas: 2\n  strategy: {type: Recreate}");
    const { stdout, result } = await checked(
      recreated + service("web"),
      "--incidents",
      "rollout,rollout-broken",
      "--verbose",
    );
    expect(result.incidents.map(({ services }) => services[0]!.recoveredAfterSeconds === null)).toEqual([false, true]);
    expect(result.incidents.flatMap(({ workloads }) => workloads.map(({ decidedBy }) => decidedBy))).toEqual([
      "spec.strategy.type: Recreate",
      "spec.strategy.type: Recreate",
    ]);
    expect(stdout).toMatch(/Deployment default\/web +\d+ +forever\n/);
  });

  test("a baseline leaves only what got worse", async () => {
    const run = (replicas: number, ...args: string[]) =>
      checked(deployment("web", "", replicas) + service("web"), "--incidents", "node-restarted", ...args);
    await run(2);
    const double = written("double.json", JSON.stringify(reports.json("out.json")));
    const files = [
      "--markdown",
      reports.at("out.md"),
      "--junit",
      reports.at("out.xml"),
      "--sarif",
      reports.at("out.sarif"),
    ];
    const worse = await run(1, "--baseline", double, ...files);
    expect([worse.status, worse.result.verdict]).toEqual([1, "violated"]);
    expect(readFileSync(reports.at("out.md"), "utf8")).toMatch(
      /- node-restarted: Service default\/web: no answer for 12\d(\.\d)? s, 0 s before/,
    );
    expect(readFileSync(reports.at("out.xml"), "utf8")).toContain('tests="3" failures="1"');
    expect(reports.json("out.sarif")).toMatchObject({
      runs: [{ results: [{ ruleId: "downtime", level: "error", locations: [at("all.yaml", 5)] }] }],
    });
    const strange = await run(1, "--baseline", written("strange.json", "{}"));
    expect([strange.status, strange.stderr]).toEqual([
      2,
      expect.stringContaining("expected a result that seatrial check"),
    ]);
  });

  test("a baseline tells a change that the API refuses, at its line in the repository", async () => {
    mkdirSync(reports.at("repository/.git"), { recursive: true });
    mkdirSync(reports.at("repository/k8s"));
    const run = (text: string, ...args: string[]) => {
      written("repository/k8s/web.yaml", text);
      return inProcess(["check", "web.yaml", "--incidents", "none", ...args], reports.at("repository/k8s"));
    };
    await run(deployment("web", "", 1), "--json", "base.json");
    const changed = deployment("web", "", 1).replaceAll("app: web", "app: www");
    const { status } = await run(changed, "--baseline", "base.json", "--sarif", reports.at("out.sarif"));
    expect([status, reports.json("out.sarif")]).toMatchObject([
      1,
      { runs: [{ results: [{ ruleId: "refused-change", locations: [at("k8s/web.yaml", 6)] }] }] },
    ]);
  });

  test("clients outside come through an Ingress, or a load balancer that notices late where pods are", async () => {
    const local = service("web").replace("{selector", "{type: LoadBalancer, externalTrafficPolicy: Local, selector");
    const path = (name: string) =>
      `{path: /${name}, pathType: Prefix, backend: {service: {name: ${name}, port: {number: 80}}}}`;
    const ingress = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec: {rules: [{http: {paths: [${path("web")}, ${path("gone")}]}}]}
---
`;
    const options = ["--incidents", "pod-killed", "--max-outage", "1s"];
    const { result } = await checked(deployment("web", "", 1) + local + ingress, ...options);
    expect(result.loaded.map(({ state }) => state)).toEqual(["running", "running", "running"]);
    expect(result.findings.map(({ text }) => text)).toEqual(["sends requests to Service gone, which does not exist"]);
    const [web, shop] = result.incidents[0]!.services;
    expect([web!.kind, shop!.kind]).toEqual([undefined, "Ingress"]);
    expect(shop!.outageSeconds).toBeGreaterThan(1);
    // The load balancer also uses the old node for 10 s, although nothing is there any more.
    expect(web!.recoveredAfterSeconds).toBeCloseTo(10, 0);
    expect(result.problems).toContainEqual(
      expect.objectContaining({ subject: "Ingress default/shop", text: expect.stringContaining("no answer for") }),
    );
  });

  test("a pod waits for its disk, and a lost node keeps it", async () => {
    const claim = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
`;
    const db = deployment("db", ", volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]", 1);
    const two = ["a", "b"].map((name) => node(name, `pool: ${name}`)).join("");
    const nodes = written("two.yaml", two);
    const { result } = await checked(claim + db, "--nodes", nodes, "--incidents", "node-lost,pod-killed");
    const [lost, killed] = result.incidents;
    expect(lost!.timeline.at(-1)!.what).toMatch(/^db-\S+ waits, because [ab] still has its disk$/);
    expect(lost!.workloads[0]).toMatchObject({
      recoveredAfterSeconds: null,
      decidedBy: expect.stringContaining("node.kubernetes.io/out-of-service"),
    });
    // Up to 10 s until the node has said that it does not use the disk, and 5 s each to detach and attach it.
    expect(killed!.workloads[0]!.recoveredAfterSeconds).toBeGreaterThan(12);
    expect(killed!.workloads[0]!.recoveredAfterSeconds).toBeLessThan(25);
  });

  test("when one of three masters is lost, a rollout waits for the next leader", async () => {
    const masters = ["a", "b", "c"].map((name) => node(name, 'node-role.kubernetes.io/control-plane: ""')).join("");
    const nodes = written("masters.yaml", masters + node("w", "pool: web"));
    const pinned = deployment("web", ", nodeSelector: {pool: web}", 1) + service("web");
    const { result } = await checked(pinned, "--nodes", nodes, "--incidents", "master-lost+rollout");
    expect(result.incidents.map(({ blocked }) => blocked)).toEqual([[], [], []]);
    const arrivals = result.incidents.map(({ timeline }) => timeline.find(({ what }) => what.includes("ready on w"))!);
    // Another controller manager leads only when the lease of the lost one is over.
    expect(Math.max(...arrivals.map(({ atSeconds }) => atSeconds))).toBeGreaterThan(12);
  });

  test("have names", async () => {
    const { status, stderr } = await checked(deployment("web"), "--incidents", "node-lots");
    expect([status, stderr]).toEqual([2, expect.stringContaining("expected one or more of node-lost")]);
  });
});

test.each([
  [deployment("web", "", 1_000_000), "the manifests ask for 1000000 pods: expected at most 5000"],
  ["a: [", "not well-formed"],
  ["# nothing\n", "expected manifests, found no objects"],
])("refuses %j", async (text, message) => {
  const { status, stderr } = await checked(text);
  expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test("--patches never replaces a kustomization of the user", async () => {
  written("kustomization.yaml", "resources: [all.yaml]\n");
  const { status, stderr } = await checked(deployment("web"), "--patches", reports.path);
  expect([status, stderr]).toEqual([2, expect.stringContaining("would replace")]);
});

test("the verdict is written before the search for a fix, which an interrupt may end", async () => {
  const manifests = written("single.yaml", deployment("web", "", 1) + service("web"));
  const options = { incidents: ["node-lost"], maxOutage: 1, fix: true, workers: 1, json: reports.at("early.json") };
  const interrupt = (step: string) => {
    if (step.startsWith("--fix")) throw new Error("interrupted");
  };
  await expect(checkManifests([manifests], options, () => {}, interrupt)).rejects.toThrow("interrupted");
  expect(reports.json<CheckResult>("early.json").verdict).toBe("violated");
});
