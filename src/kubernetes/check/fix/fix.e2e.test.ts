import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Deployment, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { writeAtomically } from "../../../runner/files/writing.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { readManifests } from "../../cluster/manifests/index.ts";
import { applyManifests, INCIDENTS, planExperiments } from "../index.ts";
import { checkInputOf } from "../input/load.ts";
import { candidateChanges } from "./changes.ts";
import { applyChanges, kustomizeComponent, patchesOf } from "./patches.ts";
import { fixAsMarkdown, renderFix, summarizeFix } from "./report.ts";
import { type FixSearchInput, searchForFix } from "./search.ts";
import { type FixTarget, servedWorkloads } from "./unit.ts";

const HAS_KUSTOMIZE = spawnSync("kubectl", ["kustomize", "--help"]).status === 0;

const deployment = (name: string, spec = "", pod = "") => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template: {metadata: {labels: {app: ${name}}}, spec: {containers: [{name: main, image: "${name}:1"}]${pod}}}
${spec}---
apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec: {selector: {app: ${name}}, ports: [{port: 80, targetPort: 8080}]}
---
`;

/** What `--fix` finds after these incidents. */
async function fixed(text: string, ...names: readonly string[]) {
  const manifests = readManifests([{ path: "all.yaml", text }]);
  const incidents = INCIDENTS.filter(({ name }) => names.includes(name));
  const calm = applyManifests(manifests, []);
  const results = planExperiments(calm, manifests, incidents).map(({ tryOut }) => tryOut());
  const tryAll = async (...[calm, { measured }]: Parameters<FixSearchInput["tryAll"]>) => [
    ...planExperiments(calm, measured!, incidents).map(({ tryOut }) => tryOut()),
  ];
  const given = { manifests, nodes: [], calm, incidents, results, expectations: [], tell: () => {}, tryAll };
  return { fix: summarizeFix(await searchForFix({ ...given, isTimeUp: () => false })), results };
}

test("finds what keeps a service up, leaves out the rest, and does not give a store more pods", async () => {
  // The outage of the store is no reason to give its client even more pods.
  const client = deployment("web").replace('"web:1"', '"web:1", env: [{name: REDIS_URL, value: "redis://redis:80"}]');
  const { fix, results } = await fixed(client + deployment("redis"), "node-restarted");
  expect(fix.workloads.map(({ name, changes, left, leftOut }) => [name, changes, left.length, leftOut])).toEqual([
    ["web", ["2 replicas instead of 1", "its pods on different nodes and in different zones"], 0, ""],
    ["redis", [], 2, expect.stringContaining("looks like a store (redis)")],
  ]);
  expect(fix.resources).toEqual([]);
  expect(fixAsMarkdown(fix)).toContain("- Deployment default/web: 2 replicas instead of 1; its pods");
  // The client is still down with its store.
  expect(renderFix(fix, results, undefined)).toMatch(/default\/web before +12\d\n +after +12\d\n/);
});

test("finds a deadline that is over before the pods are ready", async () => {
  const slow = deployment("web")
    .replace('"web:1"', '"web:1", readinessProbe: {tcpSocket: {port: 8080}, initialDelaySeconds: 40}')
    .replace("spec:\n", "spec:\n  progressDeadlineSeconds: 20\n");
  const { fix } = await fixed(slow);
  expect(fix.workloads.map(({ changes, left }) => [changes, left])).toEqual([
    [["600 s to come up before it counts as failed, not 20 s"], []],
  ]);
});

describe("changes", () => {
  const SPREAD = `, topologySpreadConstraints: [${["kubernetes.io/hostname", "topology.kubernetes.io/zone"].map((key) => `{topologyKey: ${key}, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}`)}]`;
  const needs = (subject: string, ...incidents: readonly string[]) =>
    incidents.map((incident) => ({ subject, incident, figure: "outageSeconds", aim: 0 }) as const);
  const fixTargetsOf = (objects: readonly KubeObject[], all: FixTarget["needs"]): readonly FixTarget[] =>
    servedWorkloads(objects, [])
      .map((unit) => ({ ...unit, needs: all.filter(({ subject }) => unit.subjects.includes(subject)) }))
      .filter((unit) => unit.needs.length > 0);
  const objectsOf = (text: string) => readManifests([{ path: "all.yaml", text }]).objects.map(({ object }) => object);
  const changesIn = (objects: readonly KubeObject[], ...incidents: readonly string[]) =>
    fixTargetsOf(objects, needs("default/web", ...incidents)).flatMap((unit) => candidateChanges(unit, objects, false));

  test("are one patch for an object, with what is already there", () => {
    const pod = ", tolerations: [{key: pool, operator: Exists}], terminationGracePeriodSeconds: 3";
    const objects = objectsOf(deployment("web", "  replicas: 2\n", pod + SPREAD));
    const { patches, resources } = patchesOf(changesIn(objects, "node-lost", "pod-killed"));
    expect(resources).toEqual([]);
    expect(patches).toEqual([
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "web", namespace: "default" },
        spec: {
          template: {
            spec: {
              tolerations: [
                { key: "pool", operator: "Exists" },
                expect.objectContaining({ key: "node.kubernetes.io/not-ready", tolerationSeconds: 30 }),
                expect.objectContaining({ key: "node.kubernetes.io/unreachable", tolerationSeconds: 30 }),
              ],
              terminationGracePeriodSeconds: 8,
              containers: [
                {
                  name: "main",
                  lifecycle: { preStop: { sleep: { seconds: 5 } } },
                  readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 5 },
                },
              ],
            },
          },
        },
      },
    ]);
  });

  test("are for what decides the number of pods, and for budgets that allow nothing", () => {
    const others = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 1}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}
`;
    const { patches } = patchesOf(changesIn(objectsOf(deployment("web") + others), "node-drained"));
    expect(
      patches.map((patch) => [patch.kind, (patch as Deployment).spec]).filter(([kind]) => kind !== "Deployment"),
    ).toEqual([
      ["HorizontalPodAutoscaler", { minReplicas: 2, maxReplicas: 2 }],
      ["PodDisruptionBudget", { maxUnavailable: 1 }],
    ]);
  });

  const budget = (least: number) => `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: ${least}, selector: {matchLabels: {app: web}}}
`;
  const etcd = (replicas: number) => deployment("web", `  replicas: ${replicas}\n`).replace('"web:1"', '"etcd:3"');
  const kindsFor = (text: string) =>
    changesIn(objectsOf(text), "node-lost", "node-drained", "rollout").map(({ kind }) => kind);

  test("never start a second instance of a program with data on its node, or move it", () => {
    const eager = "  strategy: {rollingUpdate: {maxUnavailable: 1, maxSurge: 1}}\n";
    const wiki = deployment("web", eager, ", volumes: [{name: data, hostPath: {path: /srv/wiki}}]");
    expect(kindsFor(wiki)).toEqual(expect.arrayContaining(["replicas", "strategy", "preStop"]));
    const mounted = wiki.replace('"web:1"', '"web:1", volumeMounts: [{name: data, mountPath: /data}]');
    expect(kindsFor(mounted)).toEqual([]);
    for (const text of [wiki, mounted])
      expect(kindsFor(text.replace("maxSurge: 1", "maxSurge: 0"))).toEqual(["readiness"]);
  });

  test("add no pods that would bypass the scheduler", () => {
    expect(kindsFor(deployment("web", "", ", nodeName: a"))).not.toContain("replicas");
  });

  test("never let a drain take the majority of a quorum", () => {
    expect(kindsFor(etcd(2) + budget(2))).toEqual(["spread", "preStop"]);
    const { patches } = patchesOf(changesIn(objectsOf(etcd(3) + budget(3)), "node-drained"));
    expect(patches.find(({ kind }) => kind === "PodDisruptionBudget")).toMatchObject({ spec: { minAvailable: 2 } });
  });

  test("select an object with and without the prefix of its kustomization", () => {
    const objects = objectsOf(deployment("web").replace("{name: web}", "{name: prod-web}"));
    const patches = patchesOf(changesIn(objects, "pod-killed"));
    expect(kustomizeComponent(patches, objects, { namePrefix: "prod-" })["kustomization.yaml"]).toContain(
      "name: (prod-)?web",
    );
  });

  describe.skipIf(!HAS_KUSTOMIZE)("build with kubectl kustomize, to what was simulated", () => {
    const inNamespace = (namespace: string) =>
      deployment("web").replaceAll("metadata: {name: web}", `metadata: {name: web, namespace: ${namespace}}`);
    const set = deployment("web").replace("Deployment", "StatefulSet").split("---")[0]!;

    test.each([
      ["in two namespaces", deployment("web") + inNamespace("green"), "", "default"],
      ["in the namespace of the kustomization", deployment("web") + set, "namespace: shop\n", "shop"],
    ])("%s", (_, text, settings, namespace) => {
      const { manifests } = checkInputOf([{ path: "all.yaml", text }], namespace);
      const objects = manifests.objects.map(({ object }) => object);
      const all = [namespace, "green"].flatMap((home) => needs(`${home}/web`, "node-drained"));
      const changes = fixTargetsOf(objects, all).flatMap((unit) => candidateChanges(unit, objects, false));
      const folder = mkdtempSync(join(tmpdir(), "seatrial-fix-"));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      writeAtomically(join(folder, "all.yaml"), text);
      writeAtomically(join(folder, "kustomization.yaml"), `${settings}resources: [all.yaml]\ncomponents: [fix]\n`);
      for (const [name, content] of Object.entries(kustomizeComponent(patchesOf(changes), objects, { namespace })))
        writeAtomically(join(folder, "fix", name), content);
      const built = objectsOf(execFileSync("kubectl", ["kustomize", folder], { encoding: "utf8" }));
      const byName = (list: readonly KubeObject[]) => Object.fromEntries(list.map((one) => [displayNameOf(one), one]));
      expect(built.filter((one) => (one as Deployment).spec.replicas === 2)).not.toEqual([]);
      expect(byName(built)).toEqual(byName(applyChanges(manifests, changes).objects.map(({ object }) => object)));
    });
  });
});
