import type { Micros } from "../../kernel/index.ts";
import { findCondition, withCondition, withoutCondition } from "../../machinery/conditions.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Condition, Pod, ReplicaSetStatus } from "../../machinery/kinds/index.ts";
import { isPodAvailable, isPodReady } from "../../machinery/pods.ts";
import { matchesLabels, selectorOfLabels } from "../../machinery/selectors.ts";
import { timeOf } from "../../machinery/time.ts";
import type { Replicator } from "./types.ts";

export interface StatusInput {
  readonly active: readonly Pod[];
  readonly terminating: number;
  /** The first error from creating or deleting pods, or an empty string if there was none. */
  readonly error: string;
  /** True if the sync was creating pods, and false if it was deleting them. */
  readonly wasCreating: boolean;
}

export function statusOf(
  set: Replicator,
  { active, terminating, error, wasCreating }: StatusInput,
  wall: Micros,
): ReplicaSetStatus {
  const template = selectorOfLabels(set.spec.template.metadata?.labels);
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  let fullyLabeled = 0;
  let ready = 0;
  let available = 0;
  for (const pod of active) {
    if (matchesLabels(template, pod.metadata.labels)) fullyLabeled++;
    if (!isPodReady(pod)) continue;
    ready++;
    if (isPodAvailable(pod, minReadySeconds, wall)) available++;
  }
  const conditions = conditionsOf(set, error, wasCreating, wall);
  return {
    replicas: active.length,
    ...(fullyLabeled === 0 ? {} : { fullyLabeledReplicas: fullyLabeled }),
    ...(ready === 0 ? {} : { readyReplicas: ready }),
    ...(available === 0 ? {} : { availableReplicas: available }),
    ...(set.kind === "ReplicaSet" ? { terminatingReplicas: terminating } : {}),
    observedGeneration: set.metadata.generation ?? 0,
    ...(conditions.length === 0 ? {} : { conditions }),
  };
}

/**
 * Returns a ReplicaSet's conditions after a sync. Adds ReplicaFailure at the first error, leaves it unchanged while
 * errors continue, and removes it after a sync without errors.
 */
function conditionsOf(set: Replicator, error: string, wasCreating: boolean, wall: Micros): readonly Condition[] {
  const conditions = set.status?.conditions ?? [];
  const failure = findCondition(conditions, "ReplicaFailure");
  if (error !== "" && failure === null) {
    const reason = wasCreating ? "FailedCreate" : "FailedDelete";
    return withCondition(conditions, { type: "ReplicaFailure", status: "True", reason, message: error }, timeOf(wall));
  }
  return error === "" && failure !== null ? withoutCondition(conditions, "ReplicaFailure") : conditions;
}

/**
 * Whether the new status equals the stored one, so that no write is needed ("This is the steady state";
 * replica_set_utils.go, updateReplicaSetStatus).
 */
export function isSteady(set: Replicator, status: ReplicaSetStatus): boolean {
  const old = set.status;
  return (
    (old?.replicas ?? 0) === status.replicas &&
    (old?.fullyLabeledReplicas ?? 0) === (status.fullyLabeledReplicas ?? 0) &&
    (old?.readyReplicas ?? 0) === (status.readyReplicas ?? 0) &&
    (old?.availableReplicas ?? 0) === (status.availableReplicas ?? 0) &&
    old?.terminatingReplicas === status.terminatingReplicas &&
    (old?.observedGeneration ?? 0) === status.observedGeneration &&
    deepEqual(old?.conditions ?? [], status.conditions ?? [])
  );
}
