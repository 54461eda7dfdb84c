/**
 * The events for which plugins can register, found by comparing two versions of an object (kubernetes
 * pkg/scheduler/framework/events.go).
 */
import { findCondition } from "../machinery/conditions.ts";
import { deepEqual } from "../machinery/equality.ts";
import type { Node, Pod, StringMap } from "../machinery/kinds/index.ts";
import { podRequests } from "../machinery/pods.ts";
import type { ClusterEvent, EventAction } from "./types.ts";

/**
 * Returns the cluster events for the changes between two versions of a node. Heartbeats cause no event
 * (NodeSchedulingPropertiesChange).
 */
export function nodeEvents(old: Node, node: Node): readonly ClusterEvent[] {
  if (old === node) return [];
  const actions: EventAction[] = [];
  const add = (changed: boolean, action: EventAction) => {
    if (changed) actions.push(action);
  };
  add(old.spec?.unschedulable === true && node.spec?.unschedulable !== true, "updateTaint");
  add(!deepEqual(old.status?.allocatable, node.status?.allocatable), "updateAllocatable");
  add(!deepEqual(old.metadata.labels, node.metadata.labels), "updateLabel");
  add(!deepEqual(old.spec?.taints, node.spec?.taints), "updateTaint");
  add(!deepEqual(statuses(old), statuses(node)), "updateCondition");
  add(!deepEqual(old.metadata.annotations, node.metadata.annotations), "updateAnnotation");
  return [...new Set(actions)].map((action) => ({ resource: "node", action }));
}

/** The statuses of conditions by type, without their times (extractNodeConditionsChange). */
function statuses({ status }: Node): StringMap {
  return Object.fromEntries((status?.conditions ?? []).map((condition) => [condition.type, condition.status]));
}

/**
 * Returns the cluster events for the changes between two versions of a pod. Changes that do not affect scheduling are
 * `updateOther`, for which no plugin registers (PodSchedulingPropertiesChange).
 */
export function podEvents(old: Pod, pod: Pod): readonly ClusterEvent[] {
  const resource = (pod.spec.nodeName ?? "") === "" ? "unscheduledPod" : "assignedPod";
  const actions: EventAction[] = [];
  if (!deepEqual(old.metadata.labels, pod.metadata.labels)) actions.push("updateLabel");
  if (isScaledDown(old, pod)) actions.push("updateScaleDown");
  if (old.spec !== pod.spec) {
    if (gatesOf(old) > 0 && gatesOf(pod) === 0) actions.push("updateGatesEliminated");
    if ((old.spec.tolerations ?? []).length !== (pod.spec.tolerations ?? []).length) actions.push("updateToleration");
  }
  if (actions.length === 0) actions.push("updateOther");
  return actions.map((action) => ({ resource, action }));
}

function gatesOf({ spec }: Pod): number {
  return (spec.schedulingGates ?? []).length;
}

/** Whether the pod requests less of a resource (extractPodScaleDown). */
function isScaledDown(old: Pod, pod: Pod): boolean {
  if (deepEqual(old.spec, pod.spec) && deepEqual(resourcesHeld(old), resourcesHeld(pod))) return false;
  const before = podRequests(old);
  const after = podRequests(pod);
  if (after.milliCpu < before.milliCpu || after.memoryBytes < before.memoryBytes) return true;
  return Object.keys(before.others).some((name) => (after.others[name] ?? 0) < before.others[name]!);
}

/**
 * Returns the resources that the container statuses report, which count along with the requests during an in-place
 * resize. Returns null if there are none.
 */
export function resourcesHeld({ status }: Pod): unknown {
  const { containerStatuses = [], initContainerStatuses = [], conditions } = status ?? {};
  const held = [...containerStatuses, ...initContainerStatuses].filter(({ resources }) => resources !== undefined);
  if (held.length === 0) return null;
  const amounts = held.map(({ name, resources, allocatedResources = null }) => [name, resources, allocatedResources]);
  return [findCondition(conditions, "PodResizePending")?.reason ?? null, amounts];
}
