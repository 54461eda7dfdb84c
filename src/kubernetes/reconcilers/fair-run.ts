/** Runs the system without edits and faults, and tells a system at rest from one that never stops writing. */
import { hashText } from "../../engine/simulator/hash.ts";
import { labelOf } from "./client.ts";
import { limitOfPeriods } from "./delays.ts";
import { isHotLoop } from "./hot-loops.ts";
import { changesOutcome } from "./periodic-work.ts";
import { quoteKey } from "./phrases.ts";
import { textOfFields } from "./services.ts";
import type { State, Transition } from "./state.ts";
import { type Action, nextInTurn, type Steps } from "./world.ts";

/** The numbers of effective reconciles of one key after which a run looks for the proof of a hot loop. */
const SUSPICIOUS = [40, 160, 640];
/** The most steps that change an object or a service. */
const CHANGES_MAX = 2000;
/** The most requeues of one key without a change, even if a memory counts them. */
const REQUEUES_MAX = 100;
/** The most requeues of one key that follow a change by its own reconcile. */
const PERIODS_MAX = 40;

/** The way in which a fair run ends. A system that is at rest has none of these fields. */
export interface End {
  /** Names a write that is proved to repeat for ever. */
  readonly endless?: string;
  /** Names the limit that has ended the run, although the state could still change. */
  readonly limit?: string | undefined;
  /** Whether the compared objects or services were still changing at that limit. */
  readonly isChanging?: boolean;
}

/** The work for one key of one process. */
interface Work {
  /** The reconciles that have changed something. */
  readonly reconciles: number;
  /** The requeues after such a reconcile. */
  readonly periods: number;
  readonly hasWritten: boolean;
}

const NO_WORK: Work = { reconciles: 0, periods: 0, hasWritten: false };

/** The course of a fair run so far. */
export interface FairRun {
  /** The names of the actions that were possible, the one that has waited longest first. */
  readonly waiting: readonly string[];
  /** The digests of the states in which a key was requeued since the last change. */
  readonly idle: readonly number[];
  /** How often each key was requeued since then. */
  readonly requeues: Readonly<Record<string, number>>;
  readonly work: Readonly<Record<string, Work>>;
  readonly changes: number;
  /** Describes the latest write of a reconciler. */
  readonly latest: string;
  readonly isSuspicious: boolean;
  /** The processes whose requeues have reached a limit. The others go on. */
  readonly stopped: Readonly<Record<string, End>>;
}

export const NEW_RUN: FairRun = {
  waiting: [],
  idle: [],
  requeues: {},
  work: {},
  changes: 0,
  latest: "",
  isSuspicious: false,
  stopped: {},
};

export type FairStep =
  | { readonly kind: "step"; readonly action: Action; readonly transition: Transition; readonly run: FairRun }
  | { readonly kind: "end"; readonly end: End };

/** @param recovers whether the system also recovers from its faults */
export function nextFairStep(world: Steps, state: State, given: FairRun, recovers: boolean): FairStep {
  if (given.isSuspicious && isHotLoop(world, state, recovers)) return { kind: "end", end: { endless: given.latest } };
  const actions = world
    .actionsOf(state)
    .filter(({ kind, who }) => (kind === "requeue" ? !(who in given.stopped) : recovers || kind === "work"));
  const { action, waiting } = nextInTurn(actions, given.waiting);
  if (action === undefined) return restOf(state, given);
  if (given.changes >= CHANGES_MAX)
    return { kind: "end", end: { limit: `${CHANGES_MAX} steps have changed something`, isChanging: true } };
  let run: FairRun = { ...given, waiting, isSuspicious: false };
  if (action.kind === "requeue") {
    const digest = digestOf(state, [action.name, ...waiting]);
    if (run.idle.includes(digest)) return restOf(state, run);
    run = withRequeue(world, state, { ...run, idle: [...run.idle, digest] }, action);
    if (action.who in run.stopped) return nextFairStep(world, state, run, recovers);
  }
  const transition = world.act(state, action);
  const isQuiet = transition.state.store === state.store && transition.state.services === state.services;
  if (!isQuiet) run = { ...run, requeues: {}, idle: [], changes: run.changes + 1 };
  return { kind: "step", action, transition, run: withWrites(run, transition) };
}

function restOf(state: State, { stopped }: FairRun): FairStep {
  const ends = Object.values(stopped);
  return { kind: "end", end: ends.find(({ isChanging }) => isChanging) ?? ends[0] ?? { limit: limitOfPeriods(state) } };
}

/** Counts a requeue, or stops its process at a limit. */
function withRequeue(world: Steps, state: State, run: FairRun, action: Action): FairRun {
  const { who, key } = action;
  const id = `${who} ${key}`;
  const stop = (end: End) => ({ ...run, stopped: { ...run.stopped, [who]: end } });
  const count = run.requeues[id] ?? 0;
  if (count === REQUEUES_MAX) return stop({ limit: `${who} has retried ${quoteKey(key!)} ${REQUEUES_MAX} times` });
  const requeues = { ...run.requeues, [id]: count + 1 };
  const work = run.work[id] ?? NO_WORK;
  if (!work.hasWritten) return { ...run, requeues };
  const next = { ...work, periods: work.periods + 1, hasWritten: false };
  if (next.periods <= PERIODS_MAX) return { ...run, requeues, work: { ...run.work, [id]: next } };
  const limit = `${who} has written after each of ${PERIODS_MAX} delays of ${quoteKey(key!)}`;
  return stop({ limit, isChanging: changesOutcome(world, state, action) });
}

function withWrites(given: FairRun, { events }: Transition): FairRun {
  let run = given;
  for (const event of events) {
    if (event.kind === "request" && event.handled.hasEffect)
      run = { ...run, latest: `${event.who} never stops writing: ${labelOf(event.request)}` };
    if (event.kind !== "end" || !event.task.hasEffect) continue;
    const id = `${event.who} ${event.task.key}`;
    const before = run.work[id] ?? NO_WORK;
    const work = { ...before, reconciles: before.reconciles + 1, hasWritten: true };
    run = { ...run, work: { ...run.work, [id]: work }, isSuspicious: SUSPICIOUS.includes(work.reconciles) };
  }
  return run;
}

/** Tells apart the states of a fair run that have the same store and services. */
function digestOf({ processes, nowUs, late }: State, waiting: readonly string[]): number {
  const parts = Object.values(processes).map(({ status, queue, requeues, task, memory, lags }) => [
    [status, queue, requeues, textOfFields(memory)],
    [task?.key, task?.answered, task?.calls.length],
    Object.values(lags).map(({ version }) => version),
  ]);
  return hashText(JSON.stringify([parts, nowUs, late.length, waiting]));
}

/** Yields the steps of a fair run, and returns its end. */
export function* fairSteps(world: Steps, start: State, recovers: boolean) {
  let step = nextFairStep(world, start, NEW_RUN, recovers);
  for (; step.kind === "step"; step = nextFairStep(world, step.transition.state, step.run, recovers)) yield step;
  return step.end;
}

/** A fair run that has ended. */
export interface Settled extends Transition {
  readonly end: End;
}

/** Runs the system from the result of a step to its end. The events include those of that step. */
export function settle(world: Steps, first: Transition): Settled {
  const steps = fairSteps(world, first.state, true);
  const events = [...first.events];
  for (let { state } = first; ;) {
    const step = steps.next();
    if (step.done) return { state, events, end: step.value };
    state = step.value.transition.state;
    events.push(...step.value.transition.events);
  }
}
