import type { Micros } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { Term } from "./terms.ts";

/** An action that is expected of a controller, given what its informers show. */
export interface Duty {
  /** The action, worded to follow "has not", as in `deleted pod default/web`. */
  readonly what: string;
  /** A value that changes whenever the controller may restart its wait, such as the version of an object. */
  readonly version?: string | number;
  /** How long the controller may wait; by default not at all. */
  readonly withinUs?: Micros;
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
  term: Term,
  controller: string,
  resources: readonly ResourceName[] | (() => readonly ResourceName[]),
  duties: () => Iterable<Duty>,
): void {
  if (term.slot(controller) === undefined) return;
  const violate = term.reporter();
  let lookedAt: Micros = Number.NEGATIVE_INFINITY;
  let known = new Map<string, Open>();
  let fresh: Open[] = [];
  const beginWaiting = () => {
    if (fresh.length === 0 || term.slot(controller)!.tasks.size > 0) return;
    for (const duty of fresh) duty.sinceUs = term.awakeUs;
    fresh = [];
  };
  term.onStep(() => {
    const { awakeUs, views, ledger } = term;
    beginWaiting();
    if (awakeUs - lookedAt < EVERY_US) return;
    lookedAt = awakeUs;
    if (term.slot(controller)?.started !== true) return;
    const before = known;
    known = new Map();
    for (const { what, version = "", withinUs = 0 } of duties()) {
      const id = `${what} ${version}`;
      if (known.has(id)) continue;
      const duty = before.get(id) ?? { sinceUs: Number.POSITIVE_INFINITY, lateLooks: 0 };
      known.set(id, duty);
      if (!before.has(id)) fresh.push(duty);
      beginWaiting();
      const waitedUs = awakeUs - Math.max(duty.sinceUs, term.failedAt(controller));
      const read = typeof resources === "function" ? resources() : resources;
      const isFree = term.isIdle(controller) && read.every((resource) => views.isCurrent(resource, ledger));
      duty.lateLooks = isFree && waitedUs >= withinUs ? duty.lateLooks + 1 : 0;
      if (duty.lateLooks >= LATE_LOOKS)
        violate(`has not ${what}, although nothing has hindered it for ${Math.round(waitedUs / 1_000)} ms`);
    }
  });
}
