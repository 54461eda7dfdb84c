import { value } from "../../../../../../models/machinery/quantity.ts";
import { MEMORY_PRESSURE_TAINT } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf, someOf } from "../../draws.ts";
import { anyNode, anyWorkload, episodeStart, kubectl, session, workloadRef } from "../../episode.ts";
import { nodeRestarts } from "../../episodes/node-restarts.ts";
import { barePods, boundPod, overcommittedNode, PRIORITY, shapeOf } from "../../episodes/pods.ts";
import { killingProbe, NO_SHELL_IMAGE, RARE_IMAGES, readinessProbe } from "../../pods/parts.ts";
import { IMAGES, manifest } from "../../workloads.ts";
import type { ClusterPart, FeatureContext, FeatureTable } from "../feature.ts";

const MI = 1024 * 1024;
const SYSTEM_MEMORY_MI = 400;
const DEVICE = "example.com/device";

/** Features of kubelets and runtimes, and pods without a workload. */
export const NODE_FEATURES: FeatureTable = {
  memoryPressure: { weight: 2, forCluster: memoryPressure },
  barePods: {
    weight: 2.5,
    forCluster(context) {
      const images = [...RARE_IMAGES, NO_SHELL_IMAGE];
      const names = images.map(({ image }) => image);
      return barePods(context, names, "bare").map((drawn) => ({ ...drawn, system: { images } }));
    },
  },
  overcommittedNode: {
    weight: 2,
    forCluster: (context) =>
      anyNode(context).chain((node) =>
        overcommittedNode(context, "large", { node, resource: DEVICE }).map((drawn) => ({
          ...drawn,
          system: { nodeOverrides: [{ name: node, resources: { [DEVICE]: 4 } }] },
        })),
      ),
  },
  nodeRestarts: { weight: 2.5, forCluster: restartsBesideOldPod },
  kubeletTimings: {
    forCluster: () =>
      someOf({
        leaseDurationSeconds: fc.constantFrom(6, 20),
        housekeepingMs: fc.constantFrom(200, 5000),
        statusSyncMs: fc.constantFrom(500, 8000),
        nodeStatusReportMs: fc.constantFrom(5000, 11_000),
        relistMs: fc.constantFrom(3000, 9000),
        runtimeRequestTimeoutMs: fc.constantFrom(6000, 10_000),
        backoffMs: fc.constantFrom(300, 2000),
        backoffMaxMs: fc.constantFrom(2000, 5000),
        imageBackoffMs: fc.constantFrom(300, 2000),
        imageBackoffMaxMs: fc.constantFrom(2000, 5000),
        syncBackoffMs: fc.constantFrom(500, 4000),
      }).map((kubelet) => ({ system: { config: { kubelet } } })),
  },
  /** Runtime calls are slow, so that deletions and faults happen while they are in progress. */
  slowRuntime: {
    forCluster() {
      const ms = fc.constantFrom(0, 300, 1500);
      const timings = fc.record({ sandboxMs: ms, createMs: ms, startMs: ms });
      return timings.map((runtime) => ({ system: { config: { runtime } } }));
    },
  },
  /** The nodes have different runtimes, so that one run tests several. */
  otherRuntime: {
    weight: 1.5,
    forCluster: ({ cast }) =>
      fc
        .tuple(fc.shuffledSubarray(["docker", "containerd", "rkt"], { minLength: 3 }), weighted([3, true], [1, false]))
        .map(([runtimes, liveRestore]) => {
          const nodeOverrides = cast.nodes.slice(0, 3).map((name, i) => ({ name, runtime: runtimes[i] }));
          return { system: { nodeOverrides, liveRestore } };
        }),
  },
};

/**
 * Generates restarts of nodes, and a pod with probes that runs on one node from the start, so that it may live through
 * a restart. The pod may or may not be ready.
 */
function restartsBesideOldPod(context: FeatureContext): Arbitrary<ClusterPart> {
  const image = fc.constantFrom(IMAGES.v1, IMAGES.broken, IMAGES.broken);
  return fc
    .tuple(nodeRestarts(context), anyNode(context), image, readinessProbe, someOf({ startupProbe: killingProbe(0) }))
    .map(([faults, node, image, probe, startup]) => {
      const containers = [{ name: "main", image, readinessProbe: { ...probe, periodSeconds: 3 }, ...startup }];
      // Any other pod without requests would be the first to be evicted.
      const spec = { containers, priorityClassName: "system-node-critical" };
      return { faults, workload: boundPod(context, "old", node, { spec }, 1000) };
    });
}

const RESIDENT_IMAGES = [
  { image: "resident-small:v1", memoryMi: 48, ignoresSigterm: true },
  { image: "resident-large:v1", memoryMi: 96, stopsAfterMs: 1500 },
] as const;

/** Generates a pod that stops slowly, and whose memory usage is below, equal to or above its request. */
const resident = fc
  .tuple(
    fc.constantFrom(...RESIDENT_IMAGES),
    fc.constantFrom("16Mi", "48Mi", "80Mi", "128Mi"),
    fc.constantFrom({}, {}, { priorityClassName: PRIORITY }),
  )
  .map(([{ image }, memory, priority]) => shapeOf(image, { requests: { memory } }, priority));

/** A pod of class BestEffort. A node under memory pressure admits it only if it tolerates that, or is critical. */
const latecomer = fc
  .constantFrom<ManifestSpec[]>(
    {},
    { priorityClassName: "system-cluster-critical" },
    { tolerations: [{ key: MEMORY_PRESSURE_TAINT, operator: "Exists", effect: "NoSchedule" }] },
    { tolerations: [{ key: MEMORY_PRESSURE_TAINT, operator: "Exists", effect: "NoExecute" }] },
    { tolerations: [{ key: MEMORY_PRESSURE_TAINT, operator: "Equal", value: "other" }] },
  )
  .map((spec) => shapeOf(IMAGES.v1, {}, spec));

/**
 * For some seconds, a pod uses so much of a node's memory that few other pods or none fit beside it. If that pod is
 * critical, the kubelet evicts the other pods instead. Afterwards, a user may restart a workload whose evicted pods
 * still exist.
 */
function memoryPressure(context: FeatureContext): Arbitrary<ClusterPart> {
  const { cast, system, chaosMs } = context;
  const restarted = anyWorkload(context, "Deployment", "StatefulSet", "DaemonSet");
  return fc
    .record({
      atMs: episodeStart(context, 10_000),
      nodes: fc.subarray([...cast.nodes], { minLength: 1, maxLength: Math.min(2, cast.nodes.length) }),
      residents: listOf(resident, 2, 3),
      latecomer,
      arrivesAfterMs: fc.integer({ min: 1000, max: 6000 }),
      seconds: fc.integer({ min: 2, max: 10 }),
      // An ordinary program uses 32 MiB.
      leftMi: fc.constantFrom(-16, 0, 32, 64, 128),
      priorityClassName: fc.constantFrom("system-node-critical", "system-node-critical", "system-cluster-critical", ""),
      kubelet: fc.record({
        evictionMs: fc.constantFrom(500, 1000, 3000),
        pressureTransitionMs: fc.constantFrom(1000, 4000, 8000),
        evictionMemoryMi: fc.constantFrom(100, 256),
        systemMemoryMi: fc.constant(SYSTEM_MEMORY_MI),
      }),
      restarted: restarted === null ? fc.constant(null) : fc.option(restarted, { freq: 3 }),
      session,
    })
    .map(({ atMs, nodes, seconds, leftMi, priorityClassName, kubelet, restarted, session, ...others }) => {
      const images = nodes.map((node) => {
        const { memory = system.node.memory } = system.nodeOverrides.find(({ name }) => name === node) ?? {};
        const freeMi = Math.floor(value(memory) / MI) - SYSTEM_MEMORY_MI - kubelet.evictionMemoryMi;
        return { image: `memory:${node}`, memoryMi: Math.max(0, freeMi - leftMi) };
      });
      const pods = nodes.map((node) => memoryPod(node, seconds, priorityClassName));
      const workload: ClusterOperation[] = [
        kubectl.apply(atMs, session, pods),
        ...others.residents.flatMap((shape, i) =>
          boundPod(context, `resident-${i + 1}`, nodes[0]!, shape, Math.max(0, atMs - 1500)),
        ),
        ...boundPod(context, "latecomer", nodes[0]!, others.latecomer, atMs + others.arrivesAfterMs),
      ];
      const laterMs = Math.min(chaosMs, atMs + seconds * 1000);
      if (restarted !== null)
        workload.push({ kind: "rolloutRestart", atMs: laterMs, session, ...workloadRef(restarted) });
      return { system: { images: [...images, ...RESIDENT_IMAGES], config: { kubelet } }, workload };
    });
}

function memoryPod(nodeName: string, seconds: number, priorityClassName: string): ManifestSpec {
  const annotations = { "exits.seatrial/after-seconds": `${seconds}` };
  const resources = { requests: { cpu: "10m", memory: "16Mi" } };
  const containers = [{ name: "main", image: `memory:${nodeName}`, resources }];
  const priority = priorityClassName !== "" && { priorityClassName };
  const spec = { nodeName, restartPolicy: "Never", terminationGracePeriodSeconds: 2, containers, ...priority };
  return manifest("v1", "Pod", "default", `memory-${nodeName}`, { metadata: { annotations }, spec });
}
