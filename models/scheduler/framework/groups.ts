/**
 * Groups pods with the same namespace and labels, which no selector can tell apart. To count the pods that match a
 * selector, the scheduler then tests only one pod of each group.
 */
import { mapDelete, mapEach, mapGet, mapSet, type OrderedMap } from "../../kernel/index.ts";
import type { PodInfo } from "./pod-info.ts";

export interface PodGroup {
  /** Any pod of the group. */
  readonly sample: PodInfo;
  /** For each pod of the group, the slot of its node: the node's index in the snapshot. */
  readonly slots: readonly number[];
}

/** The pod groups by key. A key begins with the namespace. */
export type PodGroups = OrderedMap<PodGroup>;

/**
 * Adds a pod to the group of pods with its namespace and labels, or removes it if `change` is -1. `slot` is the index
 * of the pod's node in the scheduler's snapshot.
 */
export function withGrouped(groups: PodGroups, pod: PodInfo, slot: number, change: 1 | -1): PodGroups {
  const before = mapGet(groups, pod.group);
  if (change === 1) {
    const slots = before === undefined ? [slot] : [...before.slots, slot];
    return mapSet(groups, pod.group, { sample: before?.sample ?? pod, slots });
  }
  const slots = before!.slots.toSpliced(before!.slots.indexOf(slot), 1);
  return slots.length === 0
    ? mapDelete(groups, pod.group)
    : mapSet(groups, pod.group, { sample: before!.sample, slots });
}

/** Visits the pod groups in these namespaces, or in all namespaces if `namespaces` is null. */
export function eachGroup(
  groups: PodGroups,
  namespaces: readonly string[] | null,
  visit: (group: PodGroup) => void,
): void {
  if (namespaces === null) mapEach(groups, "", null, visit);
  else for (const namespace of namespaces) mapEach(groups, `${namespace}\n`, `${namespace}\v`, visit);
}
