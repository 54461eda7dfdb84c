import type { Micros } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";

/** An action that is expected of a controller, given what its informers show. */
export interface ExpectedAction {
  /** The action, worded to follow "has not", as in `deleted pod default/web`. */
  readonly what: string;
  /** A value that changes whenever the controller may restart its wait, such as the version of an object. */
  readonly version?: string | number;
  /** How long the controller may wait; by default not at all. */
  readonly withinUs?: Micros;
  /** Whether the action is only a first attempt, which the failures of other requests must not delay. */
  readonly isFirstAttempt?: boolean;
}

/** An expected action that has been found undone at every check since `sinceUs`. */
interface Open {
  /**
   * Since when the action has been expected. Infinity while the controller still waits for responses to earlier
   * requests, because its timers start only after those.
   */
  sinceUs: Micros;
  lateLooks: number;
}

/** The interval between two checks of the actions that are expected of a controller. */
const EVERY_US: Micros = 1_000_000;

/**
 * The number of checks at which an expected action must be overdue before that is a violation, because after a pause
 * the timers that are due fire in any order.
 */
const LATE_LOOKS = 2;

/**
 * Reports a violation if an expected action is overdue although nothing hinders its controller: the controller waits
 * for no response, has no failure to retry, and its informers of these resources have seen every change, including its
 * own writes.
 */
export function expectInTime(
  session: LeaderSession,
  controller: string,
  resources: readonly ResourceName[] | (() => readonly ResourceName[]),
  expectedActions: () => Iterable<ExpectedAction>,
): void {
  if (session.controller(controller) === undefined) return;
  const violate = session.stallReporter(controller);
  let lookedAt: Micros = Number.NEGATIVE_INFINITY;
  let known = new Map<string, Open>();
  let fresh: Open[] = [];
  const beginWaiting = () => {
    if (fresh.length === 0 || session.controller(controller)!.hasSyncs) return;
    for (const action of fresh) action.sinceUs = session.awakeUs;
    fresh = [];
  };
  session.onStep(() => {
    const { awakeUs, view, ledger } = session;
    beginWaiting();
    if (awakeUs - lookedAt < EVERY_US) return;
    lookedAt = awakeUs;
    if (session.controller(controller)?.hasStarted !== true) return;
    const before = known;
    known = new Map();
    for (const { what, version = "", withinUs = 0, isFirstAttempt } of expectedActions()) {
      const id = `${what} ${version}`;
      if (known.has(id)) continue;
      const action = before.get(id) ?? { sinceUs: Number.POSITIVE_INFINITY, lateLooks: 0 };
      known.set(id, action);
      if (!before.has(id)) fresh.push(action);
      beginWaiting();
      const waitedUs = awakeUs - Math.max(action.sinceUs, isFirstAttempt ? 0 : session.failedAt(controller));
      const read = typeof resources === "function" ? resources() : resources;
      const isIdle = isFirstAttempt ? !session.controller(controller)!.hasSyncs : session.isIdle(controller);
      const isFree = isIdle && read.every((resource) => view.isCurrent(resource, ledger));
      action.lateLooks = isFree && waitedUs >= withinUs ? action.lateLooks + 1 : 0;
      if (action.lateLooks < LATE_LOOKS) continue;
      const overdueMs = Math.round(waitedUs / 1_000);
      violate(`has not ${what}, although nothing has hindered it for ${overdueMs} ms`, { overdueMs });
    }
  });
}
