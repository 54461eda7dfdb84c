import type { Micros } from "../../../models/kernel/index.ts";
import type { Pod } from "../../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import { conditionOf, isReady, microsOf } from "../../cluster/objects.ts";

/** The pod counts in a workload's status, by field name, such as `readyReplicas`. An unknown count is undefined. */
export type Counts = Readonly<Record<string, number | undefined>>;

/** A wall-clock time so late that every ready pod is available by then. */
export const END_OF_TIME: Micros = Number.POSITIVE_INFINITY;

type Waiting = { readonly spec: { readonly minReadySeconds?: number } };

/** When a ready pod will have been ready for the `minReadySeconds` of its owner. */
export function availableAt({ status }: Pod, { spec }: Waiting): Micros {
  const since = conditionOf(status?.conditions, "Ready")?.lastTransitionTime;
  return since === undefined ? END_OF_TIME : microsOf(since) + (spec.minReadySeconds ?? 0) * 1_000_000;
}

/** Whether a pod has been ready for the `minReadySeconds` of its owner. */
export function isAvailable(pod: Pod, owner: Waiting, wall: Micros): boolean {
  const { minReadySeconds = 0 } = owner.spec;
  if (minReadySeconds === 0 || !isReady(pod)) return isReady(pod);
  const at = availableAt(pod, owner);
  return at !== END_OF_TIME && at <= wall;
}

export function count<T>(values: readonly T[], counts: (value: T) => boolean): number {
  return sum(values, (value) => (counts(value) ? 1 : 0));
}

export function sum<T>(values: readonly T[], numberOf: (value: T) => number | undefined): number {
  return values.reduce((total, value) => total + (numberOf(value) ?? 0), 0);
}

/** The documented meaning of each field of a status. Each text continues "the field must". */
export type Meanings = Readonly<Record<string, string>>;

/** The meanings in the statuses of the API group apps. */
const APPS_MEANINGS: Meanings = {
  observedGeneration: "name the generation that the controller has read",
  replicas: "count the workload's pods",
  fullyLabeledReplicas: "count the pods that have all labels of the template",
  readyReplicas: "count the ready pods",
  availableReplicas: "count the pods that have been ready for minReadySeconds",
  unavailableReplicas: "count the wanted pods that are not available",
  terminatingReplicas: "count the pods that are being deleted and have not ended",
  currentReplicas: "count the pods of the current revision",
  updatedReplicas: "count the pods of the latest template",
  desiredNumberScheduled: "count the nodes that should run the pod",
  currentNumberScheduled: "count the nodes that should run the pod, and have one",
  numberMisscheduled: "count the nodes that have the pod, but should not run it",
  updatedNumberScheduled: "count the nodes that have a pod of the latest template",
  numberReady: "count the nodes that should run the pod, and have a ready one",
  numberAvailable: "count the nodes that should run the pod, and have an available one",
  numberUnavailable: "count the nodes that should run the pod, and have no available one",
};

/**
 * Describes the first wrong count in a status, as in "it has the wrong status.readyReplicas: expected 3, got 2; the
 * field must count the ready pods", or returns null if all are right. A missing field counts as 0, and the field of an
 * unknown count must be missing.
 */
export function wrongCount(status: object | undefined, right: Counts, meanings = APPS_MEANINGS): string | null {
  for (const [field, number] of Object.entries(right)) {
    const told = (status as Counts | undefined)?.[field] ?? (number === undefined ? undefined : 0);
    if (told === number) continue;
    const rule = field in meanings ? `; the field must ${meanings[field]}` : "";
    return `it has the wrong ${describeMismatch(`status.${field}`, number, told)}${rule}`;
  }
  return null;
}
