import { value } from "../../../../../models/machinery/quantity.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../../harness/fast-check.ts";
import { anyNode, anyWorkload, episodeStart, kubectl, session, workloadRef } from "../../episode.ts";
import { barePods, overcommittedNode } from "../../episodes/pods.ts";
import { NO_SHELL_IMAGE, RARE_IMAGES, someOf } from "../../pods/parts.ts";
import type { ClusterPart, FeatureContext, FeatureTable } from "../feature.ts";

const MI = 1024 * 1024;
const SYSTEM_MEMORY_MI = 400;

/** Features of kubelets and runtimes, and pods without a workload. */
export const NODE_FEATURES: FeatureTable = {
  memoryPressure: { weight: 2, forCluster: memoryPressure },
  barePods: {
    weight: 2,
    forCluster(context) {
      const images = [...RARE_IMAGES, NO_SHELL_IMAGE];
      const episode = barePods(
        context,
        images.map(({ image }) => image),
        "bare",
      );
      return episode.map((drawn) => ({ ...drawn, system: { images } }));
    },
  },
  overcommittedNode: { forCluster: (context) => overcommittedNode(context, "large") },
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
  /** Calls take so long that deletions and faults meet them. */
  slowRuntime: {
    forCluster() {
      const ms = fc.constantFrom(0, 300, 1500);
      const timings = fc.record({ sandboxMs: ms, createMs: ms, startMs: ms });
      return timings.map((runtime) => ({ system: { config: { runtime } } }));
    },
  },
  otherRuntime: {
    weight: 0.5,
    forCluster: (context) =>
      fc
        .record({ name: anyNode(context), runtime: fc.constantFrom("docker", "containerd", "rkt") })
        .map((node) => ({ system: { nodeOverrides: [node] } })),
  },
};

/**
 * For some seconds, a pod takes so much of a node's memory that only a few others fit beside it, or none. If it is
 * critical, the kubelet evicts those instead. Afterwards, a person may restart a workload, whose evicted pods remain.
 */
function memoryPressure(context: FeatureContext): Arbitrary<ClusterPart> {
  const { cast, system, chaosMs } = context;
  const restarted = anyWorkload(context, "Deployment", "StatefulSet", "DaemonSet");
  return fc
    .record({
      atMs: episodeStart(context, 10_000),
      nodes: fc.subarray([...cast.nodes], { minLength: 1, maxLength: Math.min(3, cast.nodes.length) }),
      seconds: fc.integer({ min: 2, max: 10 }),
      // An ordinary program uses 32 MiB.
      leftMi: fc.constantFrom(-16, 0, 0, 32, 64),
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
    .map(({ atMs, nodes, seconds, leftMi, priorityClassName, kubelet, restarted, session }) => {
      const images = nodes.map((node) => {
        const { memory = system.node.memory } = system.nodeOverrides.find(({ name }) => name === node) ?? {};
        const freeMi = Math.floor(value(memory) / MI) - SYSTEM_MEMORY_MI - kubelet.evictionMemoryMi;
        return { image: `memory:${node}`, memoryMi: Math.max(0, freeMi - leftMi) };
      });
      const pods = nodes.map((node) => memoryPod(node, seconds, priorityClassName));
      const workload: ClusterOperation[] = [kubectl.apply(atMs, session, pods)];
      const laterMs = Math.min(chaosMs, atMs + seconds * 1000);
      if (restarted !== null)
        workload.push({ kind: "rolloutRestart", atMs: laterMs, session, ...workloadRef(restarted) });
      return { system: { images, config: { kubelet } }, workload };
    });
}

function memoryPod(nodeName: string, seconds: number, priorityClassName: string): ManifestSpec {
  const annotations = { "exits.seatrial/after-seconds": `${seconds}` };
  const resources = { requests: { cpu: "10m", memory: "16Mi" } };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `memory-${nodeName}`, namespace: "default", annotations },
    spec: {
      nodeName,
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 2,
      containers: [{ name: "main", image: `memory:${nodeName}`, resources }],
      ...(priorityClassName === "" ? {} : { priorityClassName }),
    },
  };
}
