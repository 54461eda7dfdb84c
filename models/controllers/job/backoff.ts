/** How long a Job waits before it replaces failed pods (kubernetes pkg/controller/job/backoff_utils.go). */
import type { Micros } from "../../kernel/index.ts";
import { findCondition } from "../../machinery/conditions.ts";
import type { Pod } from "../../machinery/kinds/index.ts";
import { wallOf } from "../../machinery/time.ts";

export interface BackoffRecord {
  readonly failuresAfterLastSuccess: number;
  /** The wall-clock time of the last pod failure, or null if there was none. */
  readonly lastFailureAt: Micros | null;
}

export const NO_FAILURES: BackoffRecord = Object.freeze({ failuresAfterLastSuccess: 0, lastFailureAt: null });

/**
 * Updates a Job's backoff record with the end times of newly finished pods. The record counts the failures since the
 * last success, and holds the time of the last one (newBackoffRecord).
 */
export function withFinished(
  record: BackoffRecord,
  succeededAt: readonly Micros[],
  failedAt: readonly Micros[],
): BackoffRecord {
  if (succeededAt.length === 0 && failedAt.length === 0) return record;
  if (succeededAt.length === 0)
    return {
      failuresAfterLastSuccess: record.failuresAfterLastSuccess + failedAt.length,
      lastFailureAt: Math.max(...failedAt),
    };
  const lastSuccess = Math.max(...succeededAt);
  const after = failedAt.filter((at) => at > lastSuccess);
  return { failuresAfterLastSuccess: after.length, lastFailureAt: after.length === 0 ? null : Math.max(...after) };
}

/**
 * Returns the time left before a failed pod may be replaced. The backoff starts at the last failure, and doubles with
 * each failure since the last success (getRemainingTime).
 */
export function remainingBackoff(
  { failuresAfterLastSuccess, lastFailureAt }: BackoffRecord,
  wall: Micros,
  baseUs: Micros,
  maxUs: Micros,
): Micros {
  if (failuresAfterLastSuccess === 0) return 0;
  let backoff = baseUs;
  for (let i = 1; i < failuresAfterLastSuccess && backoff < maxUs; i++) backoff *= 2;
  // The maximum limits only a delay that has been doubled.
  if (failuresAfterLastSuccess > 1) backoff = Math.min(backoff, maxUs);
  return Math.max(0, backoff - (wall - (lastFailureAt ?? wall)));
}

/**
 * Returns the time at which a pod finished: when its last container ended, including restartable init containers. If
 * that is unknown, falls back to when the pod became not ready, was deleted, or was created (getFinishedTime).
 */
export function finishedAt({ spec, status, metadata }: Pod): Micros {
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always");
  const own = status?.containerStatuses ?? [];
  const statuses = [
    // If a regular container has no time, such as one that never started, the sidecars alone give the time.
    ...(own.every(({ state }) => state?.terminated?.finishedAt !== undefined) ? own : []),
    ...(status?.initContainerStatuses ?? []).filter((one) => sidecars.some(({ name }) => name === one.name)),
  ];
  const times = statuses.map(({ state }) => state?.terminated?.finishedAt);
  if (times.length > 0 && times.every((time) => time !== undefined))
    return Math.max(...times.map((time) => wallOf(time!)));
  const ready = findCondition(status?.conditions, "Ready");
  if (ready?.status === "False" && ready.lastTransitionTime !== undefined) return wallOf(ready.lastTransitionTime);
  if (metadata.deletionTimestamp !== undefined)
    return wallOf(metadata.deletionTimestamp) - (metadata.deletionGracePeriodSeconds ?? 0) * 1_000_000;
  return metadata.creationTimestamp === undefined ? 0 : wallOf(metadata.creationTimestamp);
}
