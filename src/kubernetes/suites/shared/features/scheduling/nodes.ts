/** Nodes that differ from each other, and the fields with which pods choose among them. */
import { UNSCHEDULABLE_TAINT, ZONE_LABEL } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { WorkloadPatch } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf, mixture } from "../../draws.ts";
import { anyNode, type ClusterEpisodeContext, episodeStart, nodeRef, session } from "../../episode.ts";
import { type ClusterPart, type FeatureContext, setting } from "../feature.ts";
import { type PlacementSubject, type PlacementTable, PREFERRED, REQUIRED } from "./placement.ts";

/**
 * The keys of the labels, the extended resource and the taint in which nodes differ. The value of the rack label is a
 * number.
 */
export const DISK = "example.com/disk";
export const RACK = "example.com/rack";
export const GPU = "example.com/gpu";
export const DEDICATED = "example.com/dedicated";

/** The capacity, labels, extended resources and taints of one generated node. */
export interface NodePlan {
  readonly cpu: string;
  readonly memory: string;
  readonly pods: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly resources: Readonly<Record<string, number>>;
  readonly taints: readonly {
    readonly key: string;
    readonly value?: string;
    readonly effect: "NoSchedule" | "PreferNoSchedule";
  }[];
}

const disk = weighted([3, "ssd"], [2, "hdd"], [1, null]);
const rack = weighted([2, "1"], [2, "2"], [1, "3"], [1, null]);
const taintValue = fc.constantFrom("", "a", "b");
const taintEffect = fc.constantFrom("NoSchedule", "PreferNoSchedule");

/** The base amount of a node's ephemeral storage, in bytes. */
const EPHEMERAL_STORAGE = 2 ** 30;

const nodePlan: Arbitrary<NodePlan> = fc
  .record({
    cpu: weighted([2, "1"], [4, "2"], [2, "3"], [1, "4"]),
    memory: weighted([1, "1Gi"], [3, "2Gi"], [1, "4Gi"]),
    pods: weighted([1, 4], [5, 110]),
    disk,
    rack,
    gpus: weighted([2, 0], [1, 1], [1, 2]),
    isTainted: weighted([3, false], [1, true]),
    taint: fc.record({ value: taintValue, effect: taintEffect }),
  })
  .map(({ disk, rack, gpus, isTainted, taint, ...rest }) => ({
    ...rest,
    labels: { ...(disk !== null && { [DISK]: disk }), ...(rack !== null && { [RACK]: rack }) },
    resources: { "ephemeral-storage": EPHEMERAL_STORAGE, ...(gpus > 0 && { [GPU]: gpus }) },
    taints: isTainted ? [{ key: DEDICATED, ...taint }] : [],
  }));

/** Different nodes, most of them small enough to fill up. The first one never has a taint. */
export function nodePlans(count: number): Arbitrary<readonly NodePlan[]> {
  return listOf(nodePlan, count).map(([first, ...rest]) =>
    first === undefined ? [] : [{ ...first, taints: [] }, ...rest],
  );
}

/**
 * Gives the nodes the disk and rack labels, GPUs and ephemeral storage that generated pods ask for. Adds nothing if the
 * scenario already has per-node settings (`nodeOverrides`).
 */
export function equippedNodes({ cast, system }: FeatureContext): ClusterPart {
  if (system.nodeOverrides.length > 0) return {};
  const nodeOverrides = cast.nodes.map((name, i) => ({
    name,
    labels: { [DISK]: i % 3 === 1 ? "hdd" : "ssd", [RACK]: String((i % 3) + 1) },
    resources: { "ephemeral-storage": 2 * EPHEMERAL_STORAGE, [GPU]: i % 3 === 1 ? 0 : 3 },
  }));
  return { system: { nodeOverrides } };
}

/** A label or a taint of a node is set or removed. */
export function nodeChange(context: ClusterEpisodeContext): Arbitrary<ClusterOperation> {
  const when = { atMs: episodeStart(context, 0), session };
  const values = fc.oneof(fc.record({ [DISK]: disk }), fc.record({ [RACK]: rack }));
  return fc.oneof(
    fc
      .record({ ...when, node: anyNode(context), values })
      .map(({ node, ...rest }): ClusterOperation => ({ kind: "label", ...nodeRef(node), ...rest })),
    fc
      .record({ ...when, node: anyNode(context), value: taintValue, effect: taintEffect, remove: fc.boolean() })
      .map((drawn): ClusterOperation => ({ kind: "taint", key: DEDICATED, ...drawn })),
  );
}

export function requiredNodes(nodeSelectorTerms: readonly object[]): WorkloadPatch {
  return { pod: { affinity: { nodeAffinity: { [REQUIRED]: { nodeSelectorTerms } } } } };
}

export function preferredNodes(terms: readonly { readonly weight: number; readonly preference: object }[]) {
  return { pod: { affinity: { nodeAffinity: { [PREFERRED]: terms } } } };
}

const expression = fc.constantFrom<object[]>(
  { key: DISK, operator: "In", values: ["ssd"] },
  { key: DISK, operator: "In", values: ["hdd", "ssd"] },
  { key: DISK, operator: "NotIn", values: ["ssd"] },
  { key: DISK, operator: "NotIn", values: ["hdd"] },
  { key: DISK, operator: "Exists" },
  { key: RACK, operator: "DoesNotExist" },
  { key: RACK, operator: "Gt", values: ["1"] },
  { key: RACK, operator: "Lt", values: ["3"] },
  { key: ZONE_LABEL, operator: "NotIn", values: ["zone-2"] },
);

function nodeTerm({ nodes }: PlacementSubject): Arbitrary<object> {
  const field = fc.record({
    key: fc.constant("metadata.name"),
    operator: fc.constantFrom("In", "NotIn"),
    values: fc.tuple(fc.constantFrom(...nodes)),
  });
  const matchExpressions = oneOrTwo(expression);
  const matchFields = oneOrTwo(field);
  return mixture(
    [4, fc.record({ matchExpressions })],
    [2, fc.record({ matchFields })],
    [1, fc.record({ matchExpressions, matchFields })],
  );
}

/** A list of one value, or less often of two. */
export function oneOrTwo<T>(value: Arbitrary<T>): Arbitrary<readonly T[]> {
  return mixture([2, fc.tuple(value)], [1, fc.tuple(value, value)]);
}

export const termWeight = fc.constantFrom(1, 10, 50, 100);

/** Tolerations for the taints that keep new pods away. None of them keeps a pod from being evicted. */
export const toleration = fc.constantFrom<object[]>(
  { key: DEDICATED, operator: "Exists" },
  { key: DEDICATED, operator: "Exists", effect: "NoSchedule" },
  { key: DEDICATED, operator: "Exists", effect: "PreferNoSchedule" },
  { key: DEDICATED, operator: "Equal", value: "a" },
  { key: DEDICATED, value: "b", effect: "NoSchedule" },
  { key: DEDICATED, effect: "NoSchedule" },
  { key: UNSCHEDULABLE_TAINT, operator: "Exists", effect: "NoSchedule" },
  { operator: "Exists", effect: "PreferNoSchedule" },
);

export const NODE_PLACEMENTS: PlacementTable = {
  nodeSelector: {
    blocks: true,
    draw: () =>
      setting("pod", "nodeSelector", { [DISK]: "ssd" }, { [DISK]: "hdd" }, { [DISK]: "ssd", [ZONE_LABEL]: "zone-1" }),
    needs: equippedNodes,
  },
  requiredNodeAffinity: {
    blocks: true,
    draw: (subject) => oneOrTwo(nodeTerm(subject)).map(requiredNodes),
    needs: equippedNodes,
  },
  preferredNodeAffinity: {
    blocks: false,
    draw: (subject) => oneOrTwo(fc.record({ weight: termWeight, preference: nodeTerm(subject) })).map(preferredNodes),
    needs: equippedNodes,
  },
  schedulingTolerations: {
    blocks: false,
    draw: () => oneOrTwo(toleration).map((tolerations) => ({ pod: { tolerations } })),
  },
};
