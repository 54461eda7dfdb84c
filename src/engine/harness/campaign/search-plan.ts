/** Chooses the bounds of the searches of `verify`. */
import { BOUND_NAMES, type Bounds, type Exploration, limitOf, type Search } from "../../explorer/types.ts";
import { allowedBy } from "../../simulator/script/schema.ts";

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

/** The two kinds of search that widening makes: with every order of messages, or with a bound on deviations. */
export const FAMILIES = ["exhaustive", "orderly"] as const;
export type Family = (typeof FAMILIES)[number];

/** The values through which each bound is widened. */
const VALUES: Readonly<Record<Widened, readonly (number | "unlimited")[]>> = {
  requests: [1, 2, 3, 5, 8, 16],
  // Any limit cuts the search of a machine with a periodic timer, even if its states are few.
  timers: [0, 1, 2, 4, 8, 24, "unlimited"],
  crashes: [0, 1, 2, 4, "unlimited"],
  messages: [1, 2, 3, "unlimited"],
};

/** The limit on the states of a search in the first round, its factor from round to round, and the number of rounds. */
const FIRST_STATES_MAX = 25_000;
const ROUND_FACTOR = 4;
const ROUNDS = 9;

type Step = readonly [requests: number, timers: number, crashes: number, duplicates: number, deviations: number];

/**
 * The bounds of the orderly searches. Each series spends its states on one thing, and ends at its first search that is
 * too large. The steps are coarse, because a breadth-first search finds a bug without having to finish. But a pass needs
 * a complete search with an election, a write and a read, so `timers` begins with the smallest bounds that allow those.
 */
// biome-ignore format: a table
const SERIES: Readonly<Record<string, readonly Step[]>> = {
  liveness: [[1, 0, 1, 0, 0], [1, 2, 0, 0, 0], [1, 1, 1, 0, 0]],
  timers: [[2, 1, 0, 0, 0], [2, 1, 0, 0, 1], [2, 4, 0, 0, 1], [2, 24, 0, 0, 1], [3, 64, 0, 0, 1], [4, 64, 0, 0, 2]],
  crashes: [[2, 1, 1, 0, 0], [2, 2, 1, 0, 1], [3, 4, 2, 0, 1], [4, 12, 3, 1, 2]],
  deviations: [[3, 0, 0, 1, 1], [3, 0, 0, 1, 2], [3, 2, 0, 1, 2], [3, 3, 0, 2, 3], [4, 6, 1, 2, 4]],
  requests: [[5, 2, 0, 0, 0], [5, 4, 1, 0, 0], [8, 8, 2, 0, 0], [16, 24, 2, 0, 1]],
};
const STEPS = Object.values(SERIES).flat();

/** The limit on the states of an orderly search in each round. The first round only picks out the cheap searches. */
const ORDERLY_STATES_MAX = [10_000, 120_000, 600_000, 3_000_000, 15_000_000, 75_000_000];

/** A combination of bounds: for each widened bound, the position of its value. */
type Rung = readonly number[];

const ladders = new Map<string, readonly Rung[]>();

/** Returns all combinations of bounds, ordered by the sum of their positions. */
function ladderOf({ widened }: SearchPlan): readonly Rung[] {
  const sum = (rung: Rung) => rung.reduce((total, position) => total + position, 0);
  return ladders.getOrInsertComputed(widened.join(), () => {
    const all = widened.reduce<Rung[]>(
      (rungs, name) => VALUES[name].flatMap((_, i) => rungs.map((rung) => [...rung, i])),
      [[]],
    );
    return all.sort((a, b) => sum(a) - sum(b));
  });
}

/** The number of runs of a plan. Widening skips most of them. */
export function searchCount(plan: SearchPlan): number {
  return plan.given.length > 0 ? plan.given.length : firstOrderlyRun(plan) + ORDERLY_STATES_MAX.length * STEPS.length;
}

/** The run numbers of the orderly searches follow those of the exhaustive ones. */
function firstOrderlyRun(plan: SearchPlan): number {
  return ROUNDS * ladderOf(plan).length;
}

function familyOf({ bounds }: Search): Family {
  return bounds.deviations === undefined ? "exhaustive" : "orderly";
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
  const orderly = run - firstOrderlyRun(plan);
  if (orderly >= 0) {
    const [requests, timers, crashes, duplicates, deviations] = STEPS[orderly % STEPS.length]!;
    return {
      bounds: { requests, timers, crashes, duplicates, messages: "unlimited", deviations },
      mayExceedDuplicates: false,
      statesMax: ORDERLY_STATES_MAX[Math.floor(orderly / STEPS.length)]!,
    };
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

/** The searches of a plan so far. */
export interface SearchLog {
  readonly made: readonly Search[];
  /** The run numbers of the searches that have begun. */
  readonly begun: readonly number[];
  /** Those of them that have not ended. */
  readonly running: readonly number[];
}

/** Returns the next run of a family that is worth making. Returns null if there is none, or a running search must end first. */
export function nextSearch(plan: SearchPlan, family: Family, log: SearchLog): number | null {
  const { begun, running } = log;
  if (plan.given.length > 0) return begun.length < plan.given.length ? begun.length : null;
  if (family === "orderly") {
    const runs = Object.values(SERIES).flatMap((steps) => nextOfSeries(plan, steps, log) ?? []);
    return runs.length === 0 ? null : Math.min(...runs);
  }
  const { length } = ladderOf(plan);
  const isOwn = (run: number) => run < ROUNDS * length;
  const made = log.made.filter((search) => familyOf(search) === family);
  const active = running.filter(isOwn);
  for (let run = (begun.findLast(isOwn) ?? -1) + 1; isOwn(run); run++) {
    // The same bounds need this later round only if the running search turns out to be too large.
    if (active.some((other) => other % length === run % length)) return null;
    if (isWorthMaking(plan, run, made, active)) return run;
  }
  return null;
}

/** Returns the run for the first bounds of a series that no search has covered, in the first round that may suffice. */
function nextOfSeries(plan: SearchPlan, steps: readonly Step[], { made, begun, running }: SearchLog): number | null {
  // Liveness can cost far more than safety, so only the smallest searches are repeated for it.
  const isDone = ({ end, safetyOnly }: Search) =>
    end === "complete" && (steps !== SERIES["liveness"] || safetyOnly?.end !== "size");
  for (const step of steps) {
    const runs = ORDERLY_STATES_MAX.map(
      (_, round) => firstOrderlyRun(plan) + round * STEPS.length + STEPS.indexOf(step),
    );
    const { bounds } = plannedSearch(plan, runs[0]!);
    if (made.some((search) => isDone(search) && covers(search, bounds))) continue;
    // The check of liveness fires timers beyond the bounds, and may be feasible only for the smallest ones.
    if (steps !== SERIES["liveness"] && isUneventful(bounds, made)) continue;
    const narrower = made.filter((search) => isNarrower(search.bounds, bounds));
    const isStuck = narrower.some(({ end }) => end !== "complete" && end !== "size");
    if (isStuck || runs.some((run) => running.includes(run))) return null;
    const statesMin = Math.max(0, ...narrower.map(({ states }) => states));
    return runs.find((run, round) => ORDERLY_STATES_MAX[round]! > statesMin && !begun.includes(run)) ?? null;
  }
  return null;
}

/** Whether bounds allow no timer, although a search has shown that the protocol does not begin without one. */
function isUneventful({ timers }: Bounds, made: readonly Search[]): boolean {
  return timers === 0 && made.some(({ needsTimer }) => needsTimer);
}

/** Whether no bound exceeds that of the others. Duplicates do not count, because a search may exceed their bound. */
function isNarrower(bounds: Bounds, others: Bounds): boolean {
  return BOUND_NAMES.every((name) => name === "duplicates" || limitOf(bounds[name]) <= limitOf(others[name]));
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
  const hasFailed = ({ end, states, bounds: tried }: Search) =>
    end !== "complete" && (end !== "size" || states >= statesMax) && isNarrower(tried, bounds);
  // If liveness has run out of time, memory or this round's states within narrower bounds, no search is repeated for it.
  const isLivenessStuck = made.some(
    ({ safetyOnly, bounds: tried }) =>
      safetyOnly !== undefined &&
      (safetyOnly.end !== "size" || (safetyOnly.statesMax ?? 0) >= statesMax) &&
      isNarrower(tried, bounds),
  );
  const isDone = (search: Search) =>
    search.end === "complete" && covers(search, bounds) && (isLivenessStuck || !search.safetyOnly);
  if (isUneventful(bounds, made) || made.some(hasFailed) || made.some(isDone)) return false;
  return rung.every((position, i) => {
    const lower = rung.with(i, position - 1);
    if (position === 0 || isRunning(lower) || isUneventful(boundsOf(plan, lower), made)) return true;
    // Expect the last factor of growth again.
    const states = statesOf(lower);
    const isComparable = position > 1 && !isUneventful(boundsOf(plan, rung.with(i, position - 2)), made);
    const factor = isComparable ? states / statesOf(rung.with(i, position - 2)) : 1;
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
export function isFinal(search: Search): boolean {
  const { end, cutBy, safetyOnly } = search;
  // An orderly search checks liveness for only one order of the messages.
  const isWhole = cutBy.length === 0 && safetyOnly === undefined && familyOf(search) === "exhaustive";
  return end === "unsupported" || (end === "complete" && isWhole);
}
