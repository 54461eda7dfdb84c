import { describe, expect, test } from "vitest";
import { COMMON_FAULTS } from "../../../engine/generators/fault-arbitrary.ts";
import { fc, sampleArbitrary } from "../../../engine/harness/suite/fast-check.ts";
import { validate } from "../../../engine/harness/suite/schema.ts";
import { formatDiagnostics, readManifests } from "../../cluster/manifests/index.ts";
import { objectsStoredBy } from "../../cluster/scenario/operations.ts";
import { WORKLOAD_KINDS } from "../../cluster/scenario/workload-plan.ts";
import { controlPlaneScenario } from "../control-plane/arbitrary.ts";
import { ControlPlaneScenarioSchema, controlPlaneSuite } from "../control-plane/suite.ts";
import { EPISODE_KINDS } from "./episodes.ts";
import { type ClusterShape, clusterScenario } from "./scenario.ts";

// biome-ignore lint/suspicious/noExplicitAny: whatever a manifest may have
type Loose = any;

const ONE_NODE: ClusterShape = {
  masters: 1,
  nodes: 1,
  etcd: "stacked",
  etcdMembers: 0,
  zones: 1,
  runtime: "docker",
  liveRestore: false,
  snapshots: false,
};

const profile = controlPlaneSuite.profiles.quick!;
const scenarios = Array.from({ length: 250 }, (_, index) =>
  sampleArbitrary(controlPlaneSuite.arbitrary(profile), 1, index),
);

function share(predicate: (scenario: (typeof scenarios)[number]) => boolean): number {
  return scenarios.filter(predicate).length / scenarios.length;
}

describe("a generated scenario", () => {
  test("fits its schema, has no errors, and survives a JSON round trip", () => {
    for (const scenario of scenarios) {
      expect(validate(ControlPlaneScenarioSchema, JSON.parse(JSON.stringify(scenario)))).toEqual({
        kind: "fits",
        value: scenario,
      });
      expect(controlPlaneSuite.contradiction(scenario)).toBeNull();
    }
  });

  test("keeps to the limits of its profile, and has its actions in order of time", () => {
    for (const { workload, faults, phases, system } of scenarios) {
      expect(phases.chaosMs).toBeGreaterThanOrEqual(5000);
      expect(phases.chaosMs).toBeLessThanOrEqual(profile.chaosMsMax);
      expect(system.masters).toBeLessThanOrEqual(3);
      expect(system.nodes).toBeLessThanOrEqual(10);
      for (const list of [workload, faults]) {
        const times = list.map(({ atMs }) => atMs);
        expect(times).toEqual(times.toSorted((a, b) => a - b));
        expect(times.every((atMs) => atMs >= 0 && atMs <= phases.chaosMs)).toBe(true);
      }
    }
  });

  test("has valid manifests that give no warnings", () => {
    for (const { system, workload } of scenarios.slice(0, 60)) {
      const applied = workload.flatMap(objectsStoredBy);
      for (const object of [...system.objects, ...applied]) {
        const { flaws: errors, warnings } = readManifests([{ path: "generated", text: JSON.stringify(object) }]);
        // The owner exists in the cluster, but not in this file. Custom and RBAC objects are only owned or changed,
        // and the zone is UTC. The features that have roles, the older kinds or Pod Security turn on what acts on them.
        const odd = warnings.filter(
          ({ field }) =>
            !["metadata.ownerReferences", "spec.timeZone"].includes(field ?? "") &&
            !field?.includes("pod-security") &&
            // These exist only for dry runs of changes.
            !/^(APIService|CertificateSigningRequest|FlowSchema|ResourceClaim|ResourceSlice|RuntimeClass)$/.test(
              String(object["kind"]),
            ) &&
            !/^(Widget|Part|Gadget|Lock|CustomResourceDefinition|Role|RoleBinding|ClusterRole|ReplicationController|Endpoints)$/.test(
              String(object["kind"]),
            ),
        );
        // Warnings are about clusters without the default admission plugins.
        const hasAllPlugins = system.config.apiServer.disableAdmissionPlugins?.length === 0;
        expect(formatDiagnostics([...errors, ...(hasAllPlugins ? [] : odd)])).toEqual([]);
      }
    }
  });

  test("has a volume for each claim that a StatefulSet may ever create", () => {
    const sizes = fc.constant(ONE_NODE);
    const sets = clusterScenario(profile, undefined, {
      workloads: ["StatefulSet"],
      episodes: EPISODE_KINDS,
      sizes,
    });
    for (const { system, workload } of Array.from({ length: 1000 }, (_, index) => sampleArbitrary(sets, 1, index))) {
      const wanted = new Map<string, number>();
      const wants = (name: string, replicas: unknown) =>
        wanted.set(name, Math.max(wanted.get(name) ?? 0, Number(replicas ?? 1)));
      for (const { kind, metadata, spec } of system.objects as Loose[])
        if (kind === "StatefulSet") wants(metadata.name, spec.replicas);
      for (const one of workload as unknown as Loose[]) {
        if (one.kind === "scale" && one.resource === "statefulsets") wants(one.name, one.replicas);
        for (const { kind, metadata, spec } of objectsStoredBy(one) as Loose[])
          if (kind === "StatefulSet") wants(metadata.name, spec.replicas);
      }
      for (const [name, replicas] of wanted) {
        const volumes = (system.objects as Loose[]).filter(({ spec }) => spec?.storageClassName === `local-${name}`);
        if (volumes.length > 0) expect(volumes.length).toBeGreaterThanOrEqual(replicas);
      }
    }
  });

  test("uncordons every node that it has cordoned", () => {
    for (const { workload } of scenarios) {
      const cordoned = workload.flatMap((one) => (one.kind === "cordon" || one.kind === "drain" ? [one.node] : []));
      const back = new Set(workload.flatMap((one) => (one.kind === "uncordon" ? [one.node] : [])));
      expect(cordoned.filter((node) => !back.has(node))).toEqual([]);
    }
  });

  test("covers all sizes, runtimes, workloads, faults and timings", () => {
    for (const kind of WORKLOAD_KINDS)
      expect(
        share(({ system }) => system.objects.some((object) => object["kind"] === kind)),
        kind,
      ).toBeGreaterThan(0.1);
    for (const kind of COMMON_FAULTS)
      expect(
        share(({ faults }) => faults.some((fault) => fault.kind === kind)),
        kind,
      ).toBeGreaterThan(0.02);
    for (const masters of [1, 2, 3]) expect(share(({ system }) => system.masters === masters)).toBeGreaterThan(0.01);
    for (const runtime of ["docker", "containerd", "rkt"])
      expect(share(({ system }) => system.runtime === runtime)).toBeGreaterThan(0.08);
    expect(share(({ system }) => system.etcd === "external")).toBeGreaterThan(0.25);
    expect(share(({ system }) => system.config.client.requestTimeoutMs === 30_000)).toBeGreaterThan(0.01);
    expect(share(({ phases }) => phases.stayDown.length > 0)).toBeGreaterThan(0.1);
  });

  test("can have many kinds of episode", () => {
    expect(EPISODE_KINDS.length).toBeGreaterThanOrEqual(13);
  });
});

describe("with the user's own manifests", () => {
  const { objects } = readManifests([{ path: "own", text: OWN() }]);
  const given = objects.map(({ object }) => object);
  const own = Array.from({ length: 40 }, (_, index) => sampleArbitrary(controlPlaneScenario(profile, given), 1, index));

  test("each run starts with these objects, and operations change no others", () => {
    for (const { system, workload } of own) {
      expect(system.objects.map(({ kind }) => kind).toSorted()).toEqual(["ConfigMap", "Deployment", "Job"]);
      for (const operation of workload) if (operation.kind === "scale") expect(operation.name).toBe("shop");
    }
    expect(own.some(({ workload }) => workload.some(({ kind }) => kind === "scale"))).toBe(true);
  });

  test("clusters have room for pods that must not share a node, for a rollout, and for a lost node", () => {
    const term = "{ topologyKey: kubernetes.io/hostname, labelSelector: {} }";
    const affinity = `{ podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [${term}] } }`;
    const text = OWN().replace("spec: { initContainers", `spec: { affinity: ${affinity}, initContainers`);
    const apart = readManifests([{ path: "own", text }]).objects.map(({ object }) => object);
    const { system } = sampleArbitrary(controlPlaneScenario(profile, apart), 1, 0);
    expect(system.nodes).toBeGreaterThanOrEqual(4);
  });
});

function OWN(): string {
  const containers = "[{ name: shop, image: 'shop:2' }]";
  return `
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  replicas: 2
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec: { initContainers: [{ name: wait, image: 'busybox:1' }], containers: ${containers} }
---
apiVersion: batch/v1
kind: Job
metadata: { name: fill }
spec: { template: { spec: { restartPolicy: Never, containers: ${containers} } } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: settings }
data: { a: b }
`;
}
