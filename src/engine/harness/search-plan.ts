/** Chooses the bounds of the searches of `verify`. */
import { BOUND_NAMES, type Bounds, type Exploration, limitOf, type Search } from "../explorer/types.ts";
import { allowedBy } from "../simulator/script/schema.ts";

export interface SearchPlan {
  /** The bounds that the user has asked for, one for each run. If there are none, the bounds are widened. */
  readonly given: readonly Partial<Bounds>[];
  /** The bounds that matter for the suite, and so are widened. */
  readonly widened: readonly Widened[];
  /** The memory limit of each search. */
  readonly bytesMax: number;
  /** For a suite with small worlds: their names, one for each run. They have bounds of their own. */
  readonly worlds?: readonly string[];
  /** For such a suite: a sentence that says which of its properties they check. */
  readonly scope?: string;
}

type Widened = Exclude<keyof Bounds, "duplicates" | "deviations">;

export interface PlannedSearch {
  readonly bounds: Bounds;
  /** Whether the search may cover unlimited duplicates instead of its bound. */
  readonly mayExceedDuplicates: boolean;
  /** The number of states at which the search gives way to smaller ones. */
  readonly statesMax: number;
}

export function planSearches(
  { faults, asked, isTcp }: Exploration,
  given: readonly Partial<Bounds>[],
  bytesMax: number,
): SearchPlan {
  const { crash, kill, loss, reset } = allowedBy(faults, isTcp);
  const matters = { requests: asked.length > 0, timers: true, crashes: crash ?? kill ?? reset, messages: loss };
  return {
    given,
    widened: (["requests", "timers", "crashes", "messages"] as const).filter((name) => matters[name]),
    bytesMax,
  };
}

const COUNTS = [0, 1, 2, 3, 4, 5, 6, 8, 12, 16, 24, 32, 64];

/** The values through which each bound is widened. */
const VALUES: Readonly<Record<Widened, readonly (number | "unlimited")[]>> = {
  requests: COUNTS.slice(1, 10),
  // Any limit cuts the search of a machine with a periodic timer, even if its states are few.
  timers: [...COUNTS, "unlimited"],
  crashes: [0, 1, 2, 3, 4, "unlimited"],
  messages: [1, 2, 3, "unlimited"],
};

/** The limit on the states of a search in the first round, its factor from round to round, and the number of rounds. */
const [FIRST_STATES_MAX, ROUND_FACTOR, ROUNDS] = [25_000, 4, 9];

/** A combination of bounds: for each widened bound, the position of its value. */
type Rung = readonly number[];

const ladders = new Map<string, readonly Rung[]>();

/** Returns all combinations of bounds, ordered by the sum of their positions. */
function ladderOf({ widened }: SearchPlan): readonly Rung[] {
  const sum = (rung: Rung) => rung.reduce((total, position) => total + position, 0);
  let ladder = ladders.get(widened.join());
  if (ladder === undefined) {
    const all = widened.reduce<Rung[]>(
      (rungs, name) => VALUES[name].flatMap((_, i) => rungs.map((rung) => [...rung, i])),
      [[]],
    );
    ladder = all.sort((a, b) => sum(a) - sum(b));
    ladders.set(widened.join(), ladder);
  }
  return ladder;
}

/** The number of runs of a plan. Widening skips most of them. */
export function searchCount(plan: SearchPlan): number {
  return plan.given.length > 0 ? plan.given.length : ROUNDS * ladderOf(plan).length;
}

/**
 * Returns the search of a run. Widening goes through all combinations of bounds in rounds, each with a higher limit on
 * the states. A bug mostly needs more of one thing and little of the others, so no large search may take all the time.
 */
export function plannedSearch(plan: SearchPlan, run: number): PlannedSearch {
  if (plan.given.length > 0) {
    const { requests = 0, timers = 0, crashes = 0, duplicates, messages = "unlimited", deviations } = plan.given[run]!;
    const bounds = {
      requests,
      timers,
      crashes,
      duplicates: duplicates ?? 0,
      messages,
      ...(deviations !== undefined && { deviations }),
    };
    return { bounds, mayExceedDuplicates: duplicates === undefined, statesMax: Number.POSITIVE_INFINITY };
  }
  const ladder = ladderOf(plan);
  const statesMax = FIRST_STATES_MAX * ROUND_FACTOR ** Math.floor(run / ladder.length);
  return { bounds: boundsOf(plan, ladder[run % ladder.length]!), mayExceedDuplicates: true, statesMax };
}

function boundsOf({ widened }: SearchPlan, rung: Rung): Bounds {
  const values = Object.fromEntries(widened.map((name, i) => [name, VALUES[name][rung[i]!]]));
  // This bound applies only to a machine whose states grow with each duplicate.
  const duplicates = Math.min(2, Math.floor(rung.reduce((sum, position) => sum + position, 0) / 3));
  return { requests: 0, timers: 0, crashes: 0, messages: "unlimited", duplicates, ...values };
}

/**
 * Returns the first run from `first` on whose search is worth making, or {@link searchCount} if there is none. Returns
 * null if the answer depends on a running search.
 *
 * @param running the run numbers of the searches that have begun and not ended
 */
export function nextSearch(
  plan: SearchPlan,
  first: number,
  made: readonly Search[],
  running: readonly number[],
): number | null {
  if (plan.given.length > 0) return first;
  const { length } = ladderOf(plan);
  for (let run = first; run < searchCount(plan); run++) {
    // The same bounds need this later round only if the running search turns out to be too large.
    if (running.some((other) => other % length === run % length)) return null;
    if (isWorthMaking(plan, run, made, running)) return run;
  }
  return searchCount(plan);
}

/** A search is not worth making if earlier searches cover it, or show that it is too large. */
function isWorthMaking(plan: SearchPlan, run: number, made: readonly Search[], running: readonly number[]): boolean {
  const ladder = ladderOf(plan);
  const rung = ladder[run % ladder.length]!;
  const { bounds, statesMax } = plannedSearch(plan, run);
  const statesOf = (one: Rung) => {
    const wanted = boundsOf(plan, one);
    return Math.min(
      ...made.filter((search) => search.end === "complete" && covers(search, wanted)).map(({ states }) => states),
    );
  };
  const isRunning = (one: Rung) => running.some((other) => ladder[other % ladder.length]!.join() === one.join());
  const isWithin = (tried: Bounds) =>
    BOUND_NAMES.every((name) => name === "duplicates" || limitOf(tried[name]) <= limitOf(bounds[name]));
  const hasFailed = ({ end, states, bounds: tried }: Search) =>
    end !== "complete" && (end !== "size" || states >= statesMax) && isWithin(tried);
  // If liveness has run out of time, memory or this round's states within narrower bounds, no search is repeated for it.
  const isLivenessStuck = made.some(
    ({ safetyOnly, bounds: tried }) =>
      safetyOnly !== undefined &&
      (safetyOnly.end !== "size" || (safetyOnly.statesMax ?? 0) >= statesMax) &&
      isWithin(tried),
  );
  const isDone = (search: Search) =>
    search.end === "complete" && covers(search, bounds) && (isLivenessStuck || !search.safetyOnly);
  if (made.some(hasFailed) || made.some(isDone)) return false;
  return rung.every((position, i) => {
    const lower = rung.with(i, position - 1);
    if (position === 0 || isRunning(lower)) return true;
    // Expect the last factor of growth again.
    const states = statesOf(lower);
    const factor = position > 1 ? states / statesOf(rung.with(i, position - 2)) : 1;
    return states * factor <= 2 * statesMax;
  });
}

/** Returns the bounds of a run's search, as reports name them before the search has ended. */
export function plannedBounds(plan: SearchPlan, run: number): Bounds {
  const { bounds, mayExceedDuplicates } = plannedSearch(plan, run);
  return mayExceedDuplicates ? { ...bounds, duplicates: "unlimited" } : bounds;
}

/** Whether a complete search has covered all that the bounds allow. A bound that has cut nothing is as good as none. */
export function covers({ bounds, cutBy }: Search, other: Bounds): boolean {
  return cutBy.every((name) => limitOf(other[name]) <= limitOf(bounds[name]));
}

/** Whether a search makes all wider ones pointless. */
export function isFinal({ end, cutBy, safetyOnly }: Search): boolean {
  return end === "unsupported" || (end === "complete" && cutBy.length === 0 && safetyOnly === undefined);
}
