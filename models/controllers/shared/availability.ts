import type { Micros } from "../../kernel/index.ts";
import { findCondition } from "../../machinery/conditions.ts";
import type { Pod } from "../../machinery/kinds/index.ts";
import { wallOf } from "../../machinery/time.ts";

const SECOND: Micros = 1_000_000;

/**
 * Returns the wall-clock time at which the next pod will have been ready for minReadySeconds or, if that is unknown,
 * minReadySeconds from now. A controller that has just become leader depends on a check at this time, because no event
 * would wake it (kubernetes pkg/controller/controller_utils.go, FindMinNextPodAvailabilityCheck).
 */
export function nextAvailabilityAt(pods: readonly Pod[], minReadySeconds: number, wall: Micros): Micros {
  let next = Number.POSITIVE_INFINITY;
  for (const { status } of pods) {
    const ready = findCondition(status?.conditions, "Ready");
    if (ready?.status !== "True" || ready.lastTransitionTime === undefined) continue;
    const at = wallOf(ready.lastTransitionTime) + minReadySeconds * SECOND;
    if (at > wall && at < next) next = at;
  }
  return next === Number.POSITIVE_INFINITY ? wall + minReadySeconds * SECOND : next;
}
