import type { Micros } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { Term } from "./terms.ts";

/** Something that a controller has to do, by what its informers show. */
export interface Duty {
  /** Follows "has not": `deleted pod default/web`. */
  readonly what: string;
  /** Changes whenever the controller may start to wait again, for example with the version of an object. */
  readonly version?: string | number;
  /** How long the controller may wait; by default not at all. */
  readonly withinUs?: Micros;
}

/** A duty that was found at each look since some time. */
interface Open {
  /** Infinity while the controller still waits for answers to earlier requests: its timers begin after those. */
  sinceUs: Micros;
  lateLooks: number;
}

/** The time between two looks at the duties of a controller. */
const EVERY_US: Micros = 1_000_000;

/** After a pause, timers that are due fire in any order. So a duty must be late at so many looks. */
const LATE_LOOKS = 2;

/**
 * Reports a duty that is late although nothing hinders its controller: it waits for no answer, has no failure to try
 * again, and its informers of these resources have seen every change, so also those of its own writes.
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
