import {
  EXCLUDE_DISRUPTION_LABEL,
  OUT_OF_SERVICE_TAINT,
  REGION_LABEL,
  ZONE_LABEL,
} from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { anyNode, episodeStart, kubectl, nodeRef, objectRef, podRef, refOf } from "../../episode.ts";
import { delayedWatchEvents } from "../../episodes/watch-delays.ts";
import { IMAGES, manifest } from "../../workloads.ts";
import { type ClusterPart, controllerSettings, type FeatureContext, type FeatureTable, joined } from "../feature.ts";
import { barePod, HOLD, release } from "./actions.ts";

const SESSION = 2;

/**
 * Generates how long a node is lost: from somewhat less than the node grace period, to long enough for its pods to be
 * evicted.
 */
const lostMs = ({ graceMs }: FeatureContext) => fc.integer({ min: Math.floor(graceMs / 2), max: 3 * graceMs });

/**
 * Generates a start time late in the fault phase, for the loss of a node that lasts until the faults end. An earlier
 * loss would hide the effects of other features.
 */
const lateStart = (context: FeatureContext, forMs = 12_000) =>
  episodeStart(context, forMs, Math.max(3000, context.chaosMs - 20_000));

const anyIndex = ({ cast }: FeatureContext) => fc.nat(cast.nodes.length - 1);

const CONDITIONS = ["MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable"];

/** A Node that a person has created, and that has no kubelet. It has never reported, or only once. */
function unattendedNode(name: string, zone: string) {
  return fc
    .record({
      ready: weighted<string | null>([1, null], [1, "True"], [4, "False"]),
      conditions: fc.subarray(CONDITIONS, { maxLength: 2 }),
    })
    .map(({ ready, conditions }) => {
      const metadata = { labels: { [REGION_LABEL]: "region-1", [ZONE_LABEL]: zone } };
      const readiness = ready === null ? [] : [{ type: "Ready", status: ready }];
      const status = { conditions: [...readiness, ...conditions.map((type) => ({ type, status: "True" }))] };
      return manifest("v1", "Node", "", name, { metadata, status });
    });
}

/**
 * Generates node controller thresholds at the boundaries for a zone of `size` nodes, `lost` of which are down: the zone
 * is just partially disrupted or just not, and just large or just small.
 */
function thresholdsNear(lost: number, size: number) {
  const percent = Math.floor((100 * lost) / size);
  return fc.record({
    largeClusterThreshold: weighted([3, size], [1, size - 1]),
    unhealthyZonePercent: weighted([4, percent], [1, percent + 1]),
  });
}

const OUT_OF_SERVICE = { key: OUT_OF_SERVICE_TAINT, value: "nodeshutdown", effect: "NoExecute" } as const;

/** A node shuts down, and a person declares it to be out of service after a while. */
export function outOfService({ chaosMs }: FeatureContext, node: string, atMs: number, afterMs: number) {
  const taint = { kind: "taint", session: SESSION, node, ...OUT_OF_SERVICE } as const;
  return {
    faults: [outage("crash", { atMs }, node, chaosMs)],
    workload: [
      { ...taint, atMs: atMs + afterMs + 1, remove: false },
      { ...taint, atMs: chaosMs, remove: true },
    ],
  };
}

function finishedPod(context: FeatureContext, name: string): Arbitrary<ClusterPart> {
  return fc.tuple(episodeStart(context), fc.constantFrom(IMAGES.job, IMAGES.failingJob)).map(([atMs, image]) => ({
    workload: [kubectl.apply(atMs, SESSION, [barePod({ name }, { restartPolicy: "Never" }, image)])],
  }));
}

/** A pod is deleted before it has a node, and a finalizer holds it. */
function unscheduledPod(context: FeatureContext, name: string): Arbitrary<ClusterPart> {
  const pod = barePod({ name, finalizers: [HOLD] }, { nodeSelector: { "example.com/absent": "yes" } });
  return episodeStart(context, 10_000).map((atMs) => ({
    workload: [
      kubectl.apply(atMs, SESSION, [pod]),
      kubectl.delete(atMs, SESSION, podRef(name)),
      release(context.chaosMs, SESSION, objectRef("pods", "default", name)),
    ],
  }));
}

/**
 * A pod is bound to a node that does not exist. The node may be created near the end of the pod garbage collector's
 * quarantine period, while the node informer lags.
 */
function podOfAbsentNode(context: FeatureContext, name: string): Arbitrary<ClusterPart> {
  const { cast, chaosMs, graceMs } = context;
  const node = { apiVersion: "v1", kind: "Node", metadata: { name: "absent" } };
  return fc.tuple(episodeStart(context, 2 * graceMs), fc.boolean()).map(([atMs, comes]) => {
    const creation = kubectl.apply(atMs, SESSION, [barePod({ name }, { nodeName: "absent" })]);
    if (!comes) return { workload: [creation] };
    const comesAt = atMs + graceMs;
    const life = [kubectl.apply(comesAt, SESSION, [node]), kubectl.delete(chaosMs, SESSION, nodeRef("absent"))];
    return { workload: [creation, ...life], faults: delayedWatchEvents(cast, "nodes", { atMs: comesAt }, graceMs) };
  });
}

/** Features of the health of nodes and zones, and of the pods that nodes leave behind. */
export const NODE_FEATURES: FeatureTable = {
  /** Several nodes are lost at about the same time. */
  nodesLost: {
    weight: 0.7,
    forCluster: (context) => {
      const loss = fc.tuple(fc.constantFrom("partition", "partition", "crash"), fc.nat(3000), lostMs(context));
      const { nodes } = context.cast;
      return fc
        .tuple(episodeStart(context, 2 * context.graceMs), fc.subarray([...nodes], { minLength: 1 }))
        .chain(([atMs, lost]) =>
          fc.tuple(...lost.map(() => loss)).map((losses) => ({
            faults: losses.map(([kind, afterMs, forMs], i) => outage(kind, { atMs: atMs + afterMs }, lost[i]!, forMs)),
          })),
        );
    },
  },

  /**
   * A node with a pod reports that it is not ready, because its runtime is down. In most cases it also stops sending
   * heartbeats: either before that, or as soon as its kubelet has made a pod ready again.
   */
  runtimeDown: {
    weight: 2,
    forCluster: (context) => {
      const { cast, graceMs } = context;
      // A healthy runtime may be silent for one and a half periods of the node's status, so this must be longer.
      const runtimeDownMs = graceMs / 2;
      const silence = weighted([1, "never"], [1, "early"], [4, "late"]);
      return fc.tuple(fc.integer({ min: 8000, max: 12_000 }), anyIndex(context), silence).map(([atMs, at, when]) => {
        const nodeName = cast.nodes[at]!;
        const kubelet = cast.kubelets[at]!;
        const faults = [outage("kill", { atMs }, cast.runtimes[at]!, (when === "never" ? 1.5 : 3) * graceMs)];
        const restored = { atMs: atMs + runtimeDownMs, on: onSend(kubelet, "apiCall patch pods/status") };
        if (when === "late") faults.push(outage("kill", restored, kubelet, 1.5 * graceMs));
        if (when === "early") faults.push(outage("partition", { atMs }, nodeName, 1.5 * graceMs));
        const system = { config: { kubelet: { runtimeDownMs } } };
        return { objects: [barePod({ name: "resident" }, { nodeName })], faults, system };
      });
    },
  },

  /** A kubelet cannot renew its lease, but it reports its status often enough to count as alive. */
  leaseHeldUp: {
    weight: 0.4,
    forCluster: (context) => {
      const { cast, graceMs } = context;
      const held = { kind: "clog", durationMs: 2 * graceMs, messages: ["apiCall update leases"] } as const;
      return fc.tuple(episodeStart(context, 2 * graceMs), anyIndex(context)).map(([atMs, at]) => ({
        system: { config: { kubelet: { nodeStatusReportMs: graceMs / 2 } } },
        faults: cast.apiServers.map((to) => ({ ...held, atMs, from: cast.kubelets[at]!, to })),
      }));
    },
  },

  /**
   * Nodes without a kubelet join the first zone and a new zone, which disrupts those zones at little simulation cost.
   * The nodes are deleted later.
   */
  unattendedNodes: {
    weight: 2,
    forCluster: (context) =>
      fc.tuple(weighted([1, 0], [1, 2], [4, 3]), weighted([1, 0], [3, 1], [1, 2])).chain(([lost, apart]) => {
        const zones = [...Array<string>(lost).fill("zone-1"), ...Array<string>(apart).fill("zone-apart")];
        const attended = Math.ceil(context.cast.nodes.length / context.system.zones);
        return fc
          .record({
            atMs: episodeStart(context, context.chaosMs),
            objects: fc.tuple(...zones.map((zone, i) => unattendedNode(`unattended-${i + 1}`, zone))),
            settings: thresholdsNear(Math.max(lost, 2), Math.max(lost, 2) + attended),
          })
          .map(({ atMs, objects, settings }) => ({
            system: controllerSettings({ "node-lifecycle": settings }),
            workload: objects.flatMap((node) => [
              kubectl.apply(atMs, SESSION, [node]),
              kubectl.delete(Math.min(context.chaosMs, atMs + 2 * context.graceMs), SESSION, refOf(node)),
            ]),
          }));
      }),
  },

  /** Some nodes are labelled so that they do not count towards the disruption state of their zone. */
  excludedNodes: {
    weight: 0.4,
    forCluster: ({ cast }) =>
      fc.subarray([...cast.nodes], { minLength: 1 }).map((nodes) => ({
        system: { nodeOverrides: nodes.map((name) => ({ name, labels: { [EXCLUDE_DISRUPTION_LABEL]: "" } })) },
      })),
  },

  /** A Node is deleted. It comes back when its host restarts, before or after its pods are collected. */
  nodeDeleted: {
    weight: 0.5,
    groups: ["nodeRetired"],
    forCluster: (context) =>
      fc.tuple(lateStart(context), anyNode(context), lostMs(context)).map(([atMs, node, forMs]) => ({
        faults: [outage("crash", { atMs }, node, forMs)],
        workload: [kubectl.delete(atMs + 100, SESSION, nodeRef(node))],
      })),
  },

  /** A person declares a node that has shut down to be out of service, perhaps before it counts as lost. */
  outOfService: {
    weight: 1.2,
    groups: ["nodeRetired"],
    forCluster: (context) =>
      fc
        .tuple(anyNode(context), lateStart(context, 16_000), fc.nat(context.graceMs))
        .map((drawn) => outOfService(context, ...drawn)),
  },

  /**
   * Exercises the pod garbage collector. Its threshold for finished pods is low, and other pods are bound to a node
   * that does not exist, or are deleted before they are scheduled.
   */
  podCollection: {
    weight: 1.2,
    forCluster: (context) =>
      weighted([1, 0], [4, 1], [1, 2]).chain((terminatedThreshold) =>
        joined([
          unscheduledPod(context, "unscheduled"),
          podOfAbsentNode(context, "stranded"),
          ...Array.from({ length: terminatedThreshold + 1 }, (_, i) => finishedPod(context, `finished-${i + 1}`)),
        ]).map((part) => ({
          ...part,
          system: controllerSettings({ "pod-garbage-collector": { terminatedThreshold } }),
        })),
      ),
  },
};
