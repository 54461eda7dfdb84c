/** Inputs for the controllers that react to the state of nodes: node lifecycle, taint eviction and pod GC. */
import * as keys from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { nodeRef, objectRef, podRef } from "../shared/episode.ts";
import {
  type Action,
  applying,
  barePod,
  deleting,
  HOLD,
  patching,
  reporting,
} from "../shared/features/lifecycle/actions.ts";
import { KEYS, otherEffect, tolerationOf } from "../shared/features/lifecycle/taints.ts";
import { manifest } from "../shared/workloads.ts";
import { changes } from "./changes.ts";
import { ago, type Component, ofKind, oneOf, withProbability } from "./component.ts";
import { somePods } from "./pods.ts";

const FIRST_POD = podRef("web-1");

export const anyNode = fc.constantFrom(...[1, 1, 2].map((number) => nodeRef(`node-${number}`)));

export function nodeOf(index: number, { labels, spec = {}, status = {} }: Record<string, object>): ManifestSpec {
  return manifest("v1", "Node", "", `node-${index + 1}`, { metadata: labels && { labels }, spec, status });
}

function conditionOf(type: string, status: string, heartbeat = ago(10)) {
  return { type, status, lastHeartbeatTime: heartbeat, lastTransitionTime: ago(60) };
}

const OUT_OF_SERVICE = { key: keys.OUT_OF_SERVICE_TAINT, effect: "NoExecute" };

/** Generates a node's Ready condition, and whether it is declared out of service. */
export const nodeState = fc
  .tuple(weighted([2, "True"], [1, "False"], [2, "Unknown"]), weighted([2, []], [1, [OUT_OF_SERVICE]]))
  .map(([ready, taints]) => ({ spec: { taints }, status: { conditions: [conditionOf("Ready", ready)] } }));

export const nodeChange = fc.oneof(
  anyNode.map((node) => deleting(node)),
  fc.tuple(anyNode, nodeState).map(([node, { spec }]) => patching(node, { spec })),
  fc.tuple(anyNode, nodeState).map(([node, { status }]) => reporting(node, status)),
);

/** Pods of nodes that are gone or out of service, terminating pods without a node, and too many finished pods. */
export const POD_GC: Component = {
  weight: 1,
  subject: ofKind("Pod"),
  durationMs: 8100,
  inputs: fc
    .record({
      nodes: listOf(nodeState, 1, 2),
      pods: somePods(
        "web",
        5,
        weighted<object>(
          [5, {}],
          [3, { metadata: { deletionTimestamp: ago(5), deletionGracePeriodSeconds: 30, finalizers: [HOLD] } }],
          [2, { status: { phase: "Succeeded" } }],
          [1, { status: { phase: "Failed", reason: "Evicted" } }],
        ),
      ).filter((pods) => pods.length > 0),
      workload: changes(fc.oneof(nodeChange, fc.constant(applying(nodeOf(1, {})))), 1),
      terminatedThreshold: fc.constantFrom(0, 1, 1, 2),
    })
    .map(({ nodes, pods, workload, terminatedThreshold }) => ({
      objects: [...nodes.map((state, i) => nodeOf(i, state)), ...pods],
      workload,
      settings: { periodUs: 1_200_000, quarantineUs: 1_500_000, terminatedThreshold },
    })),
};

const taints = fc
  .tuple(
    ...KEYS.map(() => fc.tuple(weighted([4, "NoExecute"], [1, "NoSchedule"], [3, ""]), fc.constantFrom("a", "a", "b"))),
  )
  .map((drawn) => drawn.flatMap(([effect, value], i) => (effect === "" ? [] : [{ key: KEYS[i], value, effect }])));

/** Generates pods whose tolerations have no limit, or last up to `secondsMax`. */
function tolerating(secondsMax: number) {
  const seconds = fc.constantFrom(null, null, -1, 0, 1, 2, secondsMax, secondsMax);
  const toleration = fc.oneof(...KEYS.map((key) => tolerationOf(key, seconds)), otherEffect);
  const part = listOf(toleration, 0, 3).map((tolerations) => ({ spec: { tolerations } }));
  return somePods("web", 3, part).filter((pods) => pods.length > 0);
}

/** Replaces the first pod by a new one of its name, on the first node. */
const successor: Action = (atMs) => [
  ...deleting(FIRST_POD, { gracePeriodSeconds: 0 })(atMs),
  ...applying(barePod({ name: FIRST_POD.name }, { nodeName: "node-1" }))(atMs),
];

const taintChange = mixture(
  [6, fc.tuple(anyNode, taints).map(([node, taints]) => patching(node, { spec: { taints } }))],
  [1, anyNode.map((node) => deleting(node))],
  [1, fc.constant(successor)],
);

/** Pods with tolerations of any length, on nodes whose taints change. */
export const TAINT_EVICTION: Component = {
  subject: ofKind("Pod"),
  durationMs: 8100,
  inputs: fc
    .tuple(
      listOf(taints, 2),
      // A new taint under a long toleration would often meet the known finding `shorter-toleration-is-ignored`.
      fc.oneof(fc.tuple(tolerating(60), fc.constant([])), fc.tuple(tolerating(3), changes(taintChange, 3))),
    )
    .map(([nodes, [pods, workload]]) => ({
      objects: [...nodes.map((taints, i) => nodeOf(i, { spec: { taints } })), ...pods],
      workload,
    })),
};

const PRESSURES = ["MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable"];

/** Generates the conditions of a node: whether it is ready, and perhaps one kind of pressure. */
function conditions(heartbeat: string): Arbitrary<readonly object[]> {
  return fc.tuple(weighted([4, "True"], [2, "False"], [2, "Unknown"]), fc.nat(11)).map(([ready, at]) => {
    const pressure = PRESSURES[at >> 1];
    const others = pressure ? [conditionOf(pressure, at % 2 === 0 ? "True" : "False", heartbeat)] : [];
    return [conditionOf("Ready", ready, heartbeat), ...others];
  });
}

const both = (key: string) => ["NoSchedule", "NoExecute"].map((effect) => ({ key, effect }));

const watchedNode = fc.record({
  labels: weighted<object>(
    [8, { [keys.ZONE_LABEL]: "zone-1" }],
    [2, { [keys.ZONE_LABEL]: "zone-2" }],
    [1, { [keys.ZONE_LABEL]: "zone-1", [keys.EXCLUDE_DISRUPTION_LABEL]: "" }],
  ),
  spec: fc
    .tuple(
      weighted<readonly object[]>(
        [6, []],
        [2, both(keys.NOT_READY_TAINT)],
        [2, both(keys.UNREACHABLE_TAINT)],
        [1, [{ key: keys.MEMORY_PRESSURE_TAINT, effect: "NoSchedule" }]],
        [1, [{ key: keys.UNSCHEDULABLE_TAINT, effect: "NoSchedule" }]],
        [1, both(KEYS[0])],
      ),
      withProbability(0.1, oneOf({ unschedulable: true })),
    )
    .map(([taints, cordon]) => ({ taints, ...cordon })),
  status: withProbability(
    0.93,
    conditions(ago(10)).map((conditions) => ({ conditions })),
  ),
});

const LEASE = objectRef("leases", "kube-node-lease", "node-1");
const renewedAt = (atMs: number) => ({ spec: { renewTime: ago(-atMs / 1000).replace("Z", ".000000Z") } });

/** The lease of the first node, and its renewals. The other nodes have none, and fall silent after the grace period. */
const HEARTBEATS = {
  objects: [manifest("coordination.k8s.io/v1", "Lease", LEASE.namespace, LEASE.name, renewedAt(0))],
  workload: [2000, 4000, 6000, 8000].flatMap((atMs) => patching(LEASE, renewedAt(atMs))(atMs)),
};

const healthChange = mixture(
  [5, fc.tuple(anyNode, conditions(ago(0))).map(([node, conditions]) => reporting(node, { conditions }))],
  [1, anyNode.map((node) => deleting(node))],
  [1, anyNode.map((node) => patching(node, { spec: { unschedulable: true } }))],
  [2, fc.constant(reporting(FIRST_POD, { conditions: [{ type: "Ready", status: "True" }] }))],
);

/** Nodes whose taints may not match their conditions. With a short grace period, some fall silent during the run. */
export const NODE_LIFECYCLE: Component = {
  subject: ofKind("Node"),
  durationMs: 8100,
  inputs: fc
    .record({
      nodes: listOf(watchedNode, 1, 4),
      pods: somePods("web", 4, oneOf({})),
      workload: changes(healthChange, 2),
      hasShortGrace: weighted([3, false], [1, true]),
      largeClusterThreshold: fc.constantFrom(3, 50),
    })
    .map(({ nodes, pods, workload, hasShortGrace, largeClusterThreshold }) => ({
      objects: [...nodes.map((parts, i) => nodeOf(i, parts)), ...pods, ...(hasShortGrace ? HEARTBEATS.objects : [])],
      workload: [...workload, ...(hasShortGrace ? HEARTBEATS.workload : [])],
      settings: {
        ...(hasShortGrace && { nodeMonitorGraceUs: 2_500_000 }),
        largeClusterThreshold,
        nodeMonitorPeriodUs: 600_000,
        nodeStartupGraceUs: 3_000_000,
        evictionIntervalUs: 1_000_000,
        secondaryEvictionIntervalUs: 2_000_000,
      },
    })),
};
