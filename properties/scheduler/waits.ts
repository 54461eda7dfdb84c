/**
 * Tracks since when pods have waited in the queues of schedulers, and how often they have failed, independently of the
 * schedulers' own counts.
 */
import type { ClusterTypes } from "../../models/cluster/types.ts";
import { type Micros, mapEntries, mapHas, type ProcessId } from "../../models/kernel/index.ts";
import type { Uid } from "../../models/machinery/kinds/index.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import type { ClusterContext } from "../cluster/cluster-property.ts";
import { subMap } from "../cluster/ledger.ts";
import { FedOnce, sharedByRun } from "../cluster/shared.ts";

/** The wait of one pod in a scheduler's queue. Times use the scheduler's own clock. */
export interface Wait {
  /** When the pod entered the queue, or returned to it. */
  readonly sinceUs: Micros;
  readonly rejections: number;
  /** The number of consecutive errors. While there are errors, only they determine the backoff. */
  readonly errors: number;
}

/**
 * Returns a pod's backoff: `podInitialBackoffUs` after the first failure, doubled with each further one, up to
 * `podMaxBackoffUs`.
 */
export function backoffUs({ config }: SchedulerState, failures: number): Micros {
  return failures === 0 ? 0 : Math.min(config.podMaxBackoffUs, config.podInitialBackoffUs * 2 ** (failures - 1));
}

class WaitLedger {
  readonly #waits = new Map<ProcessId, Map<Uid, Wait>>();
  readonly #feed = new FedOnce({
    concerns: { changes: ["scheduling"], messages: [], notes: [] },
    onStep: ({ id }, before, after, { now }) => {
      if (after.kind === "scheduler") this.#follow(subMap(this.#waits, id), before as SchedulerState, after, now);
    },
    onCrash: ({ id }) => {
      this.#waits.delete(id);
    },
  });

  with(own: Monitor<ClusterTypes>): Monitor<ClusterTypes> {
    return this.#feed.with(own);
  }

  /** The wait of a pod that is in the queue, or whose attempt has begun. */
  of(scheduler: ProcessId, uid: Uid): Wait | undefined {
    return this.#waits.get(scheduler)?.get(uid);
  }

  #follow(waits: Map<Uid, Wait>, before: SchedulerState, after: SchedulerState, sinceUs: Micros): void {
    if (after.phase === "exited") waits.clear();
    if (before.queue.pods === after.queue.pods && before.attempt === after.attempt) return;
    const queued = new Set(mapEntries(after.queue.pods).map(([, { uid }]) => uid));
    if (after.attempt !== null) queued.add(after.attempt.queued.uid);
    const decision = after.lastDecision === before.lastDecision ? null : after.lastDecision;
    for (const uid of queued) {
      const wait = waits.get(uid);
      const isDecided = decision?.pod.id === uid;
      if (wait === undefined) waits.set(uid, { sinceUs, rejections: 0, errors: 0 });
      else if (isDecided && decision.unschedulablePlugins.length > 0)
        waits.set(uid, { sinceUs, rejections: wait.rejections + 1, errors: 0 });
      else if (isDecided || (isBinding(before, uid) && !isBinding(after, uid)))
        waits.set(uid, { ...wait, sinceUs, errors: wait.errors + 1 });
    }
    for (const uid of waits.keys()) if (!queued.has(uid) && !isBinding(after, uid)) waits.delete(uid);
  }
}

export function isBinding({ bindings, waiting }: SchedulerState, uid: Uid): boolean {
  return mapHas(bindings, uid) || mapHas(waiting, uid);
}

export const waitsOf: (context: ClusterContext) => WaitLedger = sharedByRun(() => new WaitLedger());
