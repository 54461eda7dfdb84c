import type { ControllerManagerState } from "../../models/controllers/types.ts";
import { type Micros, mapEntries, mapFirst, mapGet } from "../../models/kernel/index.ts";
import type { ProxyState } from "../../models/proxy/types.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterProperty, ClusterState } from "../cluster/cluster-property.ts";
import { ControllerStatus } from "../controllers/status.ts";

/** Work that a process has accepted, and that waits for nothing but time. */
interface Work {
  /** Worded to follow "is due to", as in `try default/web`. */
  readonly what: string;
  /** When the work is due, by the clock of the process. */
  readonly dueAt: Micros;
}

/** The time of work that waits for no timer. */
const AT_ONCE: Micros = Number.NEGATIVE_INFINITY;

/**
 * Checks that a controller manager, a scheduler or a proxy ends each step with its accepted work begun, or with a timer
 * for it. Other properties check that a change is accepted into a queue, and excuse whatever is in there. Waiting for
 * the work to become late would miss a lost wake-up, because the next lease renewal or watch event wakes the process.
 */
export const noLostWakeUps: ClusterProperty = {
  id: "workloads/no-lost-wake-ups",
  kind: "always",
  components: "cluster",
  summary:
    "A controller manager, a scheduler or a proxy begins queued work at once, or has a timer for when it is due.",
  source:
    "kubernetes client-go util/workqueue, queue.go and delaying_queue.go; pkg/scheduler/backend/queue/scheduling_queue.go, Run and Pop; pkg/proxy/runner/bounded_frequency_runner.go, Loop",
  monitor: (context) => ({
    concerns: { changes: ["slots", "scheduling", "informers", "kernel"], messages: [], notes: [] },
    onStep({ id }, before, after, { now }) {
      const work = forgottenWork(before, after);
      if (work === undefined) return;
      const inMs = Math.ceil((work.dueAt - now) / 1000);
      context.violate(
        inMs > 0
          ? `${id} is due to ${work.what} in ${inMs} ms, but has no timer for that`
          : `${id} is due to ${work.what}, but waits until something else wakes it`,
      );
    },
  }),
};

function forgottenWork(before: ClusterState, after: ClusterState): Work | undefined {
  switch (after.kind) {
    case "controllerManager":
      return firstBefore(after.wakeAt, workOfManager(before as ControllerManagerState, after));
    case "scheduler":
      return firstBefore(after.wakeAt, workOfScheduler(after));
    case "proxy":
      return firstBefore(after.syncAt, workOfProxy(after));
    default:
      return undefined;
  }
}

/** @param timerAt when the timer of the process fires, or 0 if it is not set */
function firstBefore(timerAt: Micros, work: readonly Work[]): Work | undefined {
  return work.find(({ dueAt }) => timerAt === 0 || dueAt < timerAt);
}

function workOfManager(before: ControllerManagerState, { phase, slots, wakeAt }: ControllerManagerState) {
  const work: Work[] = [];
  if (phase !== "leading") return work;
  for (const [at, slot] of slots.entries()) {
    // A real controller reports no state, and has timers of its own.
    if (slot.state === undefined) continue;
    // The check of an earlier step still holds for this controller.
    if (slot === before.slots[at] && wakeAt === before.wakeAt) continue;
    const status = new ControllerStatus(slot);
    const { hasStarted, hasBacklog, hasSyncs, nextDueAt } = status;
    if (hasStarted && hasBacklog && !hasSyncs) work.push({ what: `sync a key of ${slot.name}`, dueAt: AT_ONCE });
    if (nextDueAt !== null) work.push({ what: `sync a delayed key of ${slot.name}`, dueAt: nextDueAt });
  }
  return work;
}

function workOfScheduler({ phase, runsSince, queue, attempt, bindings, waiting, config }: SchedulerState) {
  const work: Work[] = [];
  if (phase !== "leading" || runsSince === 0) return work;
  const first = (place: "active" | "backoff" | "unschedulable") => {
    const entry = mapFirst(queue[place], "");
    return entry && mapGet(queue.pods, entry[1]);
  };
  const active = attempt === null && bindings.size < config.bindingsMax ? first("active") : undefined;
  if (active !== undefined) work.push({ what: `try ${active.key}`, dueAt: AT_ONCE });
  const backingOff = first("backoff");
  if (backingOff !== undefined) work.push({ what: `try ${backingOff.key} again`, dueAt: backingOff.backoffUntil });
  const rejected = first("unschedulable");
  if (rejected?.gatingPlugin === "") {
    const dueAt = rejected.since + config.unschedulableFlushUs + config.flushEveryUs;
    work.push({ what: `flush ${rejected.key}`, dueAt });
  }
  for (const [, { deadline }] of mapEntries(waiting))
    work.push({ what: "give up waiting for claims", dueAt: deadline });
  return work;
}

function workOfProxy({ api, syncs, syncedAt, pending, isFullDue, config }: ProxyState): readonly Work[] {
  if (api.informers.some(({ synced }) => !synced)) return [];
  if (syncs === 0) return [{ what: "write its first rules", dueAt: AT_ONCE }];
  if (pending.size > 0 || isFullDue) return [{ what: "write changed rules", dueAt: syncedAt + config.minSyncUs }];
  return [{ what: "sync its rules", dueAt: syncedAt + config.maxSyncUs }];
}
