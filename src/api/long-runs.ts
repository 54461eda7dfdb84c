/** Lengthens some runs of a state machine, so that their requests and faults outlast its long timers. */

import type { MachineTypes } from "../../models/kernel/index.ts";
import { weighted } from "../engine/generators/arbitrary.ts";
import { runScenario } from "../engine/harness/run/run.ts";
import { type Arbitrary, fc, sampleArbitrary } from "../engine/harness/suite/fast-check.ts";
import type { MissedTimer } from "../engine/harness/suite/missed-timers.ts";
import type { Scenario } from "../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../engine/harness/suite/suite.ts";
import { printable } from "../engine/narration/text.ts";
import { durationMsOf, type Fault } from "../engine/simulator/faults.ts";
import type { TraceEntry } from "../engine/simulator/trace.ts";

export const DEFAULT_SETTLE_MS = 10_000;
/** The limits on a timer that runs outlast, and on the events of such a run's fault phase. */
const [TIMER_MS_MAX, EVENTS_MAX] = [3_600_000, 300_000];
/** The share of long runs, in percent. It falls as they become more costly than ordinary runs. */
const PERCENT = { min: 3, max: 40 };
/** The number of events that cost as much as the generation of a run and its share of walks. */
const OVERHEAD_EVENTS = 2000;
/** The ratio of a gap to its timer, which leaves room for a slow clock. */
const MARGIN = 1.25;
/** The numbers of ordinary and of long runs that look for timers, and the events of each. */
const SAMPLES = { ordinary: 8, long: 2, eventsMax: 5000 };
/** The time for liveness grows by this multiple of the gaps, because a backoff may have grown during them. */
const SETTLE_FACTOR = 3;
/** How often the longest timer can fire within the default time for liveness, and a cheap one within a walk. */
const FIRINGS = { settle: 5, walk: 8 };

export interface LongRunPlan {
  /** The durations that runs outlast, each with the percentage of long runs that its cost allows. */
  readonly timers: readonly { readonly ms: number; readonly percent: number }[];
  readonly missed: readonly MissedTimer[];
  /** The time that recovery may take, if it waits for the longest timer. */
  readonly settleMs: number;
  /** The time that a walk needs for several timeouts in a row. */
  readonly walkMs: number;
}

/**
 * Finds the timers that the faults of ordinary runs are too short for. It tries a few runs, because some timers start
 * only after a fault or after another long timer.
 *
 * @param isFixed whether the user has chosen the length of the fault phase
 */
export function planLongRuns(suite: AnySuite, ordinary: Arbitrary<Scenario>, isFixed: boolean): LongRunPlan {
  const samples = Array.from({ length: SAMPLES.ordinary }, (_, i) => sampleArbitrary(fc.noBias(ordinary), 0, i));
  const { chaosMs } = samples[0]!.phases;
  const longest = new Map<string, number>();
  const tell = ({ what }: TraceEntry<MachineTypes>) => {
    if (what.kind !== "effect" || what.effect.kind !== "setTimer") return;
    const { name, maxUs } = what.effect;
    if (Number.isFinite(maxUs) && maxUs / 1000 > (longest.get(name) ?? chaosMs / 4)) longest.set(name, maxUs / 1000);
  };
  /** Runs a scenario, and returns its events per millisecond. */
  const observe = (scenario: Scenario) => {
    try {
      const options = { trace: { tell }, eventsMax: SAMPLES.eventsMax };
      const { events, virtualUs } = runScenario({ ...suite, properties: [] }, scenario, options);
      return (1000 * events) / Math.max(1, virtualUs);
    } catch {
      // The runs of the campaign report a machine's errors, each with its scenario.
      return 0;
    }
  };
  const quietRate = Math.min(...samples.map(observe));
  let eventsPerMs = 0;
  for (const sample of isFixed || longest.size === 0 ? [] : samples.slice(0, SAMPLES.long)) {
    const gapMs = gapFor(Math.min(TIMER_MS_MAX, Math.max(...longest.values())));
    eventsPerMs = Math.max(eventsPerMs, observe(withGap({ ...sample, faults: [] }, chaosMs, gapMs, false)));
  }
  // Some timers start only once a fault has outlasted another timer.
  for (const sample of longest.size === 0 ? [] : samples) {
    const gapMs = gapFor(Math.min(TIMER_MS_MAX, Math.max(...longest.values())));
    const fault = sample.faults.find((one) => "downMs" in one) ?? sample.faults[0];
    if (fault !== undefined) observe(withGap(sample, fault.atMs, gapMs, true));
  }
  const eventsFor = (ms: number) => 2 * gapFor(ms) * eventsPerMs;
  const timers: LongRunPlan["timers"][number][] = [];
  const missed: MissedTimer[] = [];
  for (const [name, ms] of [...longest].sort(([, a], [, b]) => b - a)) {
    if (isFixed || ms > TIMER_MS_MAX || eventsFor(ms) > EVENTS_MAX) {
      if (ms > chaosMs) missed.push({ what: `the timer ${name}`, ms, limit: isFixed ? "chaosMs" : "cost" });
    } else if (timers.every((longer) => longer.ms >= 2 * ms)) {
      const affordable = (PERCENT.max * (OVERHEAD_EVENTS + chaosMs * eventsPerMs)) / eventsFor(ms);
      timers.push({ ms, percent: Math.round(Math.min(PERCENT.max, Math.max(PERCENT.min, affordable))) });
    }
  }
  const awaited = [...longest.values()].filter(
    (ms) => ms <= TIMER_MS_MAX && FIRINGS.settle * ms * (eventsPerMs || quietRate) <= 2 * EVENTS_MAX,
  );
  const cheap = timers.find(({ percent }) => percent >= PERCENT.max / 2);
  return {
    timers,
    missed,
    settleMs: Math.ceil(FIRINGS.settle * Math.max(0, ...awaited)),
    walkMs: Math.ceil(FIRINGS.walk * (cheap?.ms ?? 0)),
  };
}

const gapFor = (timerMs: number) => Math.ceil(MARGIN * timerMs);

/** Gives runs enough time for liveness. */
export function withTimeToSettle<S extends Scenario>(runs: Arbitrary<S>, { settleMs }: LongRunPlan): Arbitrary<S> {
  return runs.map((run) =>
    settleMs <= run.phases.settleMs ? run : { ...run, phases: { ...run.phases, settleMs, observeMs: 0 } },
  );
}

/** Lets a run that has not converged wait for its long timers, which the sample runs may not have seen. */
export const awaitLongTimers: NonNullable<AnySuite["extendWait"]> = (
  { processes, now, events },
  { phases },
  extensions,
) => {
  // A shorter limit is the choice of the scenario's author, or of the shrinker.
  if (phases.settleMs < DEFAULT_SETTLE_MS) return null;
  const limitUs = phases.settleMs * 1000;
  const long = processes
    .flatMap(({ timers }) => timers)
    // Recovery needs some time after a timer has fired.
    .filter(({ set, dueUs }) => set || (dueUs <= now && dueUs > now - limitUs))
    .filter(({ durationUs }) => FIRINGS.settle * durationUs > limitUs && durationUs <= TIMER_MS_MAX * 1000)
    .sort((a, b) => a.dueUs - b.dueUs);
  const awaited = long.findLast(({ dueUs }) => (dueUs / now) * events <= 2 * EVENTS_MAX);
  if (awaited !== undefined && extensions < FIRINGS.settle)
    return { kind: "wait", ms: Math.ceil(Math.max(0, awaited.dueUs - now) / 1000) };
  // A timer that is set again and again, such as a growing backoff, has had its chance.
  const untried = long.find(
    ({ set, armings, durationUs }) =>
      set && (extensions === 0 || durationUs > FIRINGS.settle * now || (armings === 1 && extensions < FIRINGS.settle)),
  );
  if (untried === undefined) return null;
  const reason = `recovery may depend on the timer ${printable(untried.name)}, which is too long to simulate. Set settleMs to the time that recovery may take`;
  return { kind: "undecided", reason };
};

/** Inserts gaps into some of the runs. Without long timers, the runs stay as they are. */
export function withLongRuns<S extends Scenario>(
  ordinary: Arbitrary<S>,
  { timers, walkMs }: LongRunPlan,
): Arbitrary<S> {
  if (timers.length === 0) return ordinary;
  const rest = timers.reduce((sum, { percent }) => sum + 100 - percent, 0);
  const timerMs = weighted([rest, 0], ...timers.map(({ ms, percent }) => [percent, ms] as const));
  const gap = fc.record({ position: fc.nat(), hasFaults: fc.boolean() });
  const choices = fc.record({ timerMs, first: gap, second: fc.option(gap, { freq: 2 }), isShort: fc.boolean() });
  const further = fc.option(fc.array(gap, { maxLength: 3 }), { freq: 2 });
  return fc.tuple(ordinary, fc.noBias(choices), fc.noBias(further)).map(([scenario, chosen, more]) => {
    const { timerMs, first, second, isShort } = chosen;
    if (timerMs === 0) return scenario;
    const insert = (into: S, { position, hasFaults }: typeof first, gapMs: number) => {
      const starts = hasFaults && into.faults.length > 0 ? into.faults : [{ atMs: 0 }, ...into.workload];
      return withGap(into, starts[position % starts.length]!.atMs, gapMs, hasFaults);
    };
    // After a gap that is a little too short, the timer fires among the requests and faults.
    const shortMs = Math.max(0, Math.round(timerMs - scenario.phases.chaosMs / 2));
    const before = second === null ? scenario : insert(scenario, second, isShort ? shortMs : gapFor(timerMs));
    const long = insert(before, first, gapFor(timerMs));
    if (more === null || FIRINGS.walk * timerMs > walkMs) return long;
    // A protocol may need one timeout before it works at all, and a bug may need several more.
    return withGap(
      more.reduce((run, one) => insert(run, one, gapFor(timerMs)), long),
      -1,
      gapFor(timerMs),
      false,
    );
  });
}

/**
 * Postpones the requests and faults that come after `atMs`.
 *
 * @param hasFaults whether the faults that are active at that time last through the gap
 */
function withGap<S extends Scenario>(scenario: S, atMs: number, gapMs: number, hasFaults: boolean): S {
  const postpone = <Action extends { readonly atMs: number }>(action: Action) =>
    action.atMs > atMs ? { ...action, atMs: action.atMs + gapMs } : action;
  const lengthen = (fault: Fault): Fault => {
    const ms = durationMsOf(fault);
    if (!hasFaults || ms === null || fault.atMs > atMs || fault.atMs + ms < atMs) return fault;
    return { ...fault, ["downMs" in fault ? "downMs" : "durationMs"]: ms + gapMs };
  };
  const { phases } = scenario;
  const settleMs = Math.max(phases.settleMs, Math.min(24 * TIMER_MS_MAX, phases.settleMs + SETTLE_FACTOR * gapMs));
  return {
    ...scenario,
    workload: scenario.workload.map(postpone),
    faults: scenario.faults.map(lengthen).map(postpone),
    // With `observeMs`, a run polls its liveness properties sparsely late in a long wait.
    phases: { ...phases, chaosMs: phases.chaosMs + gapMs, settleMs, observeMs: 0 },
  };
}
