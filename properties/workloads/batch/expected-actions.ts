/** Finds work that a controller leaves undone although its own caches and clock call for it. */
import { type Micros, mapGet, mapHas } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import { queueNextDue, type WorkQueue } from "../../../models/machinery/client/workqueue.ts";
import type { ClusterContext } from "../../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../../cluster/ledger.ts";
import { type Exchange, failsWith, isAccepted, isBusy, type Leader, type Sync, syncsOf, View } from "./syncs.ts";

/**
 * How long a controller may stay idle while an action is expected of it, in addition to the time for which it batches
 * changes.
 */
const GRACE_US: Micros = 2_000_000;

/**
 * The number of periodic checks at which a controller must have left an expected action undone before that is a
 * violation. This applies in addition to the time limit, because time passes while a process is paused, but no checks
 * happen.
 */
const GRACE_POLLS = 4;

/** How far a component run looks ahead for an action that becomes due without a timer. */
const LOOKAHEAD_US: Micros = 600_000_000;

/** The state of a leading controller manager at one of the periodic checks for work that it has left undone. */
export interface Poll {
  readonly leader: Leader;
  readonly view: View;
  /** The wall-clock time that the leader's timers have certainly reached: its clock without any forward jumps. */
  readonly timerWall: Micros;
  /** The latest sync of a key that made a request. */
  lastSync(key: string): Sync | undefined;
}

/**
 * An action that is expected of a controller: the key in its queue, and a description of the omission, as in `does not
 * delete Job x`.
 */
export type ExpectedAction = readonly [key: string, omission: string];

interface Waiting {
  readonly omission: string;
  readonly sync: Sync | undefined;
  readonly since: Micros;
  readonly polls: number;
}

/**
 * Reports a violation if an expected action stays undone while the controller neither works on its key nor waits to
 * retry it. The time counts from a moment at which the caches of these resources were up to date, so cache lag never
 * causes a violation. A pending retry does not count if it will fail in the same way: the last sync had up-to-date
 * caches, and the API refused none of its requests.
 */
export function watchExpectedActions(
  context: ClusterContext,
  controller: string,
  resources: readonly ResourceName[],
  expectedActionsAt: (poll: Poll) => Iterable<ExpectedAction>,
): void {
  const ledger = clusterLedgerOf(context);
  const waitingOf = new Map<Leader, ReadonlyMap<string, Waiting>>();
  const isFresh = (view: View) =>
    resources.every((resource) => Number(view.informer(resource)?.resourceVersion) >= ledger.lastRevision(resource));
  /**
   * The syncs that had no reason to fail: their caches were up to date, and each request succeeded or only found its
   * object gone or already created. Each maps to its key's failure count afterwards. A retry of such a sync would fail
   * in the same way, and so excuses no delay.
   */
  const undisturbed = new WeakMap<Sync, number | undefined>();
  const retriesInVain = ({ dirty, processing, failures }: WorkQueue, key: string, sync: Sync | undefined) =>
    sync !== undefined &&
    undisturbed.has(sync) &&
    undisturbed.get(sync) === mapGet(failures, key) &&
    !mapHas(dirty, key) &&
    !mapHas(processing, key);
  // A component run ends before most timers are due. It has no faults, so its timers agree with its wall clock.
  const isComponentRun = !context.processes.some(({ config }) => config.kind === "member");
  /** Reports an action that will be overdue before the controller's next timer fires. */
  const checkTimers = (poll: Poll, queue: WorkQueue, overdueAt: Micros) => {
    const aheadUs = Math.min(LOOKAHEAD_US, (queueNextDue(queue) ?? Infinity) - overdueAt);
    if (aheadUs <= 0) return;
    const wall = poll.view.wall + aheadUs;
    for (const [key, omission] of expectedActionsAt({
      ...poll,
      view: new View(poll.view.state, wall),
      timerWall: wall,
    }))
      if (!isBusy(queue, key) || retriesInVain(queue, key, poll.lastSync(key)))
        context.violate(
          `${poll.leader.id} has no timer in the next ${Math.round(aheadUs / 1_000_000)} s, and then ${omission}`,
        );
  };
  syncsOf(context).listen(controller, {
    ended(sync, _isRetried, { failures }) {
      if (sync.exchanges.every(isAnswered) && isFresh(sync.exchanges[0]!.view))
        undisturbed.set(sync, mapGet(failures, sync.key));
    },
    polled(leader, view, now) {
      const slot = view.slot(controller);
      if (slot?.started !== true) return;
      const lastSync = (key: string) => leader.syncs.get(`${controller} ${key}`);
      const { batchUs = 0 } = slot.config as { readonly batchUs?: Micros };
      const waiting = new Map<string, Waiting>();
      const poll = { leader, view, timerWall: now + leader.leastOffsetUs, lastSync };
      for (const [key, omission] of expectedActionsAt(poll)) {
        const sync = lastSync(key);
        if (isBusy(slot.queue, key) && !retriesInVain(slot.queue, key, sync)) continue;
        const old = waitingOf.get(leader)?.get(key);
        if (old?.omission !== omission || old.sync !== sync) {
          if (isFresh(view)) waiting.set(key, { omission, sync, since: now, polls: 1 });
          continue;
        }
        waiting.set(key, { ...old, polls: old.polls + 1 });
        if (old.polls + 1 >= GRACE_POLLS && now - old.since > GRACE_US + batchUs)
          context.violate(`${leader.id} ${omission}`, { idleMs: Math.round((now - old.since) / 1000) });
      }
      waitingOf.set(leader, waiting);
      if (isComponentRun && isFresh(view)) checkTimers(poll, slot.queue, now + GRACE_US + batchUs);
    },
  });
}

/** Whether a request has succeeded, or has told the controller that its object is gone, or exists already. */
function isAnswered(exchange: Exchange): boolean {
  return isAccepted(exchange) || failsWith(exchange, exchange.request.verb === "create" ? "AlreadyExists" : "NotFound");
}

/**
 * Whether one of the controller manager's informers has relisted since a sync began. A relist may skip the watch events
 * that the sync's writes caused.
 */
export function mayHaveMissedEvents(sync: Sync | undefined): boolean {
  return sync !== undefined && sync.leader.lists > sync.lists;
}

/**
 * Whether the API refused one of a sync's create requests with AlreadyExists or NamespaceTerminating, after which
 * controllers do not retry.
 */
export function wasRefused(sync: Sync | undefined): boolean {
  return (sync?.exchanges ?? []).some(
    (one) =>
      one.request.verb === "create" && (failsWith(one, "AlreadyExists") || failsWith(one, "NamespaceTerminating")),
  );
}
