/** Finds work that a controller leaves undone although its own caches and clock call for it. */

import type { Micros } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { ClusterContext } from "../../cluster/cluster-property.ts";
import type { View } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { isComponentRun, leadersOf } from "../../controllers/leaders.ts";
import type { ControllerStatus } from "../../controllers/status.ts";
import { type Exchange, failsWith, isAccepted, type Sync } from "../../controllers/sync.ts";

/** The interval at which a leader is checked for undone work, by its own clock. */
const POLL_US: Micros = 1_000_000;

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
  readonly leader: LeaderSession;
  readonly view: View;
  /** The settings of the controller. */
  readonly config: unknown;
  /** The leader's wall-clock time. */
  readonly wall: Micros;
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
  // A component run ends before most timers are due. It has no clock faults, so its timers agree with its wall clock.
  const looksAhead = isComponentRun(context);
  leadersOf(context).watch(context, (leader) => {
    if (leader.controller(controller) === undefined) return;
    const violate = leader.stallReporter(controller);
    const isFresh = (view: View) => resources.every((resource) => view.isCurrent(resource, leader.ledger));
    const syncs = leader.latestSyncs(controller);
    const lastSync = (key: string) => syncs.get(key);
    /**
     * The syncs that had no reason to fail: their caches were up to date, and each request succeeded or only found its
     * object gone or already created. Each maps to its key's failure count afterwards. A retry of such a sync would fail
     * in the same way, and so excuses no delay.
     */
    const undisturbed = new WeakMap<Sync, number>();
    leader.listen(controller, {
      ended(sync) {
        if (sync.exchanges.every(isAnswered) && isFresh(sync.view))
          undisturbed.set(sync, leader.controller(controller)!.failuresOf(sync.key));
      },
    });
    const isExcused = (status: ControllerStatus, key: string) => {
      const sync = lastSync(key);
      const retriesInVain = sync !== undefined && undisturbed.get(sync) === status.failuresOf(key);
      return status.worksOn(key) || (status.isBusy(key) && !retriesInVain);
    };
    /** Reports an action that will be overdue before the controller's next timer fires. */
    const checkTimers = (poll: Poll, status: ControllerStatus, overdueAt: Micros) => {
      const aheadUs = Math.min(LOOKAHEAD_US, (status.nextDueAt ?? Infinity) - overdueAt);
      if (aheadUs <= 0) return;
      const wall = poll.wall + aheadUs;
      const seconds = Math.round(aheadUs / 1_000_000);
      for (const [key, omission] of expectedActionsAt({ ...poll, wall, timerWall: wall }))
        if (!isExcused(status, key))
          violate(`has set no timer for work that is due within ${seconds} s; without one, it ${omission}`);
    };
    let polledAt = Number.NEGATIVE_INFINITY;
    let waiting = new Map<string, Waiting>();
    leader.afterStep(() => {
      const { view, nowUs: now } = leader;
      if (now - polledAt < POLL_US) return;
      polledAt = now;
      const status = leader.controller(controller)!;
      if (!status.hasStarted) return;
      const { config } = status;
      const { batchUs = 0 } = config as { readonly batchUs?: Micros };
      const poll = { leader, view, config, wall: leader.wallUs, timerWall: leader.timerWallUs, lastSync };
      const before = waiting;
      waiting = new Map();
      for (const [key, omission] of expectedActionsAt(poll)) {
        if (isExcused(status, key)) continue;
        const old = before.get(key);
        const sync = lastSync(key);
        if (old?.omission !== omission || old.sync !== sync) {
          if (isFresh(view)) waiting.set(key, { omission, sync, since: now, polls: 1 });
          continue;
        }
        waiting.set(key, { ...old, polls: old.polls + 1 });
        if (old.polls + 1 >= GRACE_POLLS && now - old.since > GRACE_US + batchUs)
          violate(omission, { idleMs: Math.round((now - old.since) / 1000) });
      }
      if (looksAhead && isFresh(view)) checkTimers(poll, status, now + GRACE_US + batchUs);
    });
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
  return (sync?.sent ?? []).some(
    (one) =>
      one.request.verb === "create" && (failsWith(one, "AlreadyExists") || failsWith(one, "NamespaceTerminating")),
  );
}
