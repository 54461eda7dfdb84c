import { type Micros, mapEntries, mapGet, type ProcessId } from "../../models/kernel/index.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { QueuedPod, SchedulerState } from "../../models/scheduler/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { backoffUs, type Wait, waitsOf } from "./waits.ts";

/**
 * A pod counts as late only after the scheduler has passed it over in `STEPS_MAX` steps that are at least `APART_US`
 * apart, because a timer may fire late after a pause, or when the rate of the clock changes.
 */
const STEPS_MAX = 4;
const APART_US = 500_000;

interface Lateness {
  readonly queued: QueuedPod;
  readonly steps: number;
  readonly atUs: Micros;
}

/**
 * Checks that a pod is tried when its scheduling gates are gone, its backoff is over, or it has been unschedulable for
 * 5 min. Times use the scheduler's own clock. Lease renewals ensure that a leader keeps taking steps in which this can
 * be checked.
 */
export const retriesAreOnTime: ClusterProperty = {
  id: "scheduler/retries-are-on-time",
  kind: "always",
  components: ["scheduler"],
  summary: "A pod is tried when its gates are gone, its backoff is over, or it has been unschedulable for 5 min.",
  source:
    "kubernetes pkg/scheduler/backend/queue/scheduling_queue.go, flushBackoffQCompleted and flushUnschedulablePodsLeftover; backoff_queue.go, calculateBackoffDuration; concepts, Pod Scheduling Readiness",
  monitor(context) {
    const waits = waitsOf(context);
    const late = new Map<ProcessId, Lateness>();
    /** The state of each scheduler when its last attempt began. */
    const atAttempt = new Map<ProcessId, SchedulerState>();
    /**
     * Whether a queued pod now counts as late. Each call counts the steps in which the same queue entry has been
     * overdue.
     */
    const isLate = (id: ProcessId, queued: QueuedPod, atUs: Micros): boolean => {
      const known = late.get(id);
      if (known?.queued !== queued) late.set(id, { queued, steps: 1, atUs });
      else if (atUs >= known.atUs + APART_US) late.set(id, { queued, steps: known.steps + 1, atUs });
      return late.get(id)!.steps >= STEPS_MAX;
    };
    return waits.with({
      concerns: { changes: ["scheduling", "election"], messages: [], notes: [] },
      onStep({ id }, before, after, input) {
        if (after.kind !== "scheduler" || after.phase !== "leading") return;
        if (!after.api.informers.every(({ synced }) => synced)) return;
        const old = before as SchedulerState;
        if (old.attempt !== after.attempt) {
          const needless = needlessRetry(atAttempt.get(id), old, after);
          if (needless !== null)
            context.violate(`${id} tries ${needless} again too early, although nothing has changed`, { scheduler: id });
          atAttempt.set(id, after);
        }
        // Nothing but time has passed, unless a binding has given up its room.
        const isFlush = input.kind === "timer" && input.name === "queue" && old.waiting === after.waiting;
        let overdue: QueuedPod | null = null;
        for (const [key, queued] of mapEntries(after.queue.pods)) {
          const wait = waits.of(id, queued.uid);
          if (wait === undefined) continue;
          const wrong = wrongPlace(after, queued, wait);
          if (wrong !== null) context.violate(`${id} ${wrong}`, { scheduler: id });
          if (isFlush && isFlushedEarly(old, mapGet(old.queue.pods, key), queued, input.now - wait.sinceUs))
            context.violate(`${id} tries ${key} again too early, although nothing has changed`, { scheduler: id });
          if (overdue === null && dueUs(after, queued, wait) < input.now) overdue = queued;
        }
        if (overdue === null) late.delete(id);
        else if (isLate(id, overdue, input.now))
          context.violate(`${id} leaves ${overdue.key} in its ${overdue.place} queue, although it is due`, {
            scheduler: id,
            shouldAct: "scheduler",
          });
      },
    });
  },
};

function backoffEndUs(state: SchedulerState, { sinceUs, errors, rejections }: Wait): Micros {
  return sinceUs + backoffUs(state, errors > 0 ? errors : rejections);
}

function wrongPlace(state: SchedulerState, queued: QueuedPod, wait: Wait): string | null {
  const { key, place, backoffUntil, gatingPlugin } = queued;
  if (place === "backoff" && backoffUntil !== backoffEndUs(state, wait)) {
    const seconds = (endUs: Micros) => (endUs - wait.sinceUs) / 1e6;
    return `gives ${key} the wrong ${describeMismatch("backoff in seconds", seconds(backoffEndUs(state, wait)), seconds(backoffUntil))}`;
  }
  if (gatingPlugin !== "SchedulingGates") return null;
  const pod = cachedObject(state, "pods", key) as Pod | null;
  return (pod?.spec.schedulingGates ?? []).length > 0 ? null : `holds ${key} back, although its gates are gone`;
}

/** The key of a pod that is queued again as soon as it is rejected, although nothing has happened during its attempt. */
function needlessRetry(start: SchedulerState | undefined, end: SchedulerState, after: SchedulerState): string | null {
  if (end.attempt === null || start?.attempt !== end.attempt) return null;
  const { key } = end.attempt.queued;
  if ((after.lastDecision?.unschedulablePlugins.length ?? 0) === 0) return null;
  const isQuiet =
    start.cache === end.cache &&
    start.preemptions === end.preemptions &&
    start.api.informers.every(({ objects }, i) => objects === end.api.informers[i]?.objects);
  return isQuiet && mapGet(after.queue.pods, key)?.place === "backoff" ? key : null;
}

function isFlushedEarly({ config }: SchedulerState, old: QueuedPod | undefined, now: QueuedPod, waitedUs: Micros) {
  return old?.place === "unschedulable" && now.place !== "unschedulable" && waitedUs < config.unschedulableFlushUs;
}

/** Returns the time by which a pod must leave its current part of the scheduling queue. */
function dueUs(state: SchedulerState, { place, gatingPlugin }: QueuedPod, wait: Wait): Micros {
  const { config, attempt, bindings } = state;
  switch (place) {
    case "active":
      return attempt === null && bindings.size < config.bindingsMax ? wait.sinceUs : Number.POSITIVE_INFINITY;
    case "backoff":
      return backoffEndUs(state, wait);
    case "unschedulable":
      if (gatingPlugin !== "") return Number.POSITIVE_INFINITY;
      return wait.sinceUs + config.unschedulableFlushUs + config.flushEveryUs;
  }
}
