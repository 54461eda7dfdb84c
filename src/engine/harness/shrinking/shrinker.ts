import { isLiveness } from "../../checkers/property-kinds.ts";
import { namesIn, type Symptom, symptomOf } from "../run/cause.ts";
import type { RunResult, Violation } from "../run/run.ts";
import { DEFAULT_SETTLE } from "../suite/run-hooks.ts";
import type { Operation, Scenario } from "../suite/scenario.ts";
import { findContradiction } from "../suite/script-errors.ts";
import type { RemovableParts } from "../suite/shrink-hooks.ts";
import type { AnySuite } from "../suite/suite.ts";
import type { ShrinkBudget } from "./shrink.ts";
import {
  isScripted,
  linesOf,
  type ScriptedScenario,
  simplerEvents,
  withLines,
  withWaitsJoined,
} from "./shrink-script.ts";
import * as steps from "./shrink-steps.ts";
import { NO_OUTCOME, type OtherCause, type Trial, type TrialOutcome } from "./shrink-trial.ts";

/** A scenario that fails, with the violation and the length of its run. */
export interface Counterexample {
  readonly scenario: Scenario;
  readonly violation: Violation;
  readonly events: number;
  readonly result?: RunResult;
}

/**
 * Trials of which the first failing one is wanted. The caller passes their outcomes to `take` in order, until that
 * returns true. It may run later trials ahead of time, because reading `trials` changes nothing.
 */
export interface TrialList {
  readonly trials: Iterable<Trial>;
  take(this: void, trial: Trial, outcome: TrialOutcome): boolean;
  /** Whether the list verifies what was found so far, and so must go on after {@link Shrinker.stop}. */
  readonly isVerifying: boolean;
}

/** A part of shrinking. It yields the trials that it needs, and continues when their outcomes have been taken. */
type Stage<T = void> = Generator<TrialList, T, void>;

/** A candidate must fail within EVENTS_FACTOR times the events of the simplest scenario so far, plus EVENTS_MIN. */
const EVENTS_FACTOR = 1.5;
const EVENTS_MIN = 500;

/** The further events that a run may need to reach the time limit for convergence. */
const LIVENESS_EVENTS = 100_000;

/**
 * An expensive trial is given up if its violation is much later than that of the simplest scenario so far. Its deadline
 * is DELAY_FACTOR times that time, plus DELAY_US.
 */
const DELAY_FACTOR = 1.25;
const DELAY_US = 2_000_000;

/** With at most this many operations left, trying each is cheaper than guessing at a smaller system first. */
const FEW_OPERATIONS = 4;

/** The factor by which the shortened time limit for convergence grows when it was too short. */
const SETTLE_FACTOR = 3;

/** A script has many more parts than a timed scenario, and its runs are much shorter. */
const SCRIPT_FACTOR = 50;

/** After the budget or the time has run out, the number of scenarios that may still be verified. */
const LATE_VERIFICATIONS_MAX = 2;

/**
 * Decides which simpler scenarios to try, and runs none of them itself. So the result is the same in one thread and on
 * many workers.
 *
 * It removes everything after the violation, then operations and faults (in chunks, then one by one), then pauses,
 * objects, hosts and unusual settings. Then it simplifies times and values, and removes fields. It repeats this as long
 * as the scenario changes.
 *
 * A candidate must have the symptom of the original violation. Three checks are expensive, and only the result gets
 * them: the other properties of a cluster, the whole fault phase and time limit, and the search for another cause, such
 * as a known finding. If the result fails a check, that check becomes part of every trial, and shrinking resumes from
 * the last scenario that passes it.
 */
export class Shrinker {
  /** The simplest scenario that has passed all checks. */
  proven: Counterexample;
  /** The cost so far. The run that has found the violation counts as the first execution. */
  executions = 1;
  events = 0;
  /** Whether shrinking has ended while there may have been something left to remove. */
  exhausted = false;

  readonly #suite: AnySuite;
  readonly #budget: ShrinkBudget;
  readonly #symptom: Symptom;
  readonly #mayHaveOtherCause: boolean;
  readonly #otherCauses: OtherCause[] = [];
  /** The shortened time limit for convergence in trials. Infinite if trials get the limit of their scenario. */
  #settleMs = Number.POSITIVE_INFINITY;
  /** The shortest fault phase of the result, and that of trials. */
  readonly #chaosMs: number;
  #trialChaosMs = 0;
  /** The number of operations that every candidate must keep, among those that every generated run has. */
  #neededOperations = 0;
  /** The only properties that trials check, or null for all. */
  #properties: readonly string[] | null = null;
  /** Whether trials are given up soon after the time of the violation. */
  #hasDeadline = true;
  /** The scenarios that were adopted after `proven`. The last one is the simplest. */
  #adopted: Counterexample[] = [];
  /** The candidates that were run, as JSON. */
  readonly #tried = new Set<string>();
  /** The edits that were rejected since a fault or an operation was last removed. */
  readonly #rejectedEdits = new Set<string>();

  /** @param mayHaveOtherCause whether the caller checks the `otherCauses` of trials */
  constructor(suite: AnySuite, found: Counterexample, budget: ShrinkBudget, mayHaveOtherCause: boolean) {
    const { scenario, violation } = found;
    this.#suite = suite;
    this.#budget = isScripted(scenario) ? { ...budget, executionsMax: SCRIPT_FACTOR * budget.executionsMax } : budget;
    this.#symptom = symptomOf(violation, namesIn(suite, scenario));
    this.#mayHaveOtherCause = mayHaveOtherCause;
    this.#tried.add(JSON.stringify(scenario));
    this.proven = found;
    this.#chaosMs = Math.min(scenario.phases.chaosMs, suite.shrinkLimits?.chaosMs ?? 0);
    if (suite.shrinkHints !== undefined && !this.#isLiveness()) this.#properties = [violation.property];
  }

  /** The simplest scenario so far, which may yet fail a check. */
  get best(): Counterexample {
    return this.#adopted.at(-1) ?? this.proven;
  }

  /** Ends the search for simpler scenarios. The remaining searches only verify the best one. */
  stop(): void {
    this.exhausted = true;
  }

  *searches(): Stage {
    yield* this.#findNeededOperations();
    yield* this.#shortenSettle();
    for (let late = 0; late < LATE_VERIFICATIONS_MAX; late += Number(this.exhausted)) {
      yield* this.#focus();
      for (let isFirst = true; yield* this.#round(isFirst);) isFirst = false;
      if (this.#isLiveness()) yield* this.#adoptFirst(this.#suite.shrinkHints?.quieter(this.best.scenario) ?? []);
      if (yield* this.#verify()) return;
    }
  }

  /** Removes most of the scenario in a few runs, if the violation allows that. */
  *#focus(): Stage {
    const { scenario, violation } = this.best;
    const hints = isScripted(scenario) ? undefined : this.#suite.shrinkHints;
    if (hints) yield* this.#adoptFirst(hints.focus(steps.cutAt(scenario, violation), this.#text()));
    if (this.best.scenario === scenario) yield* this.#cut();
    const guesses = isScripted(scenario) ? [] : (this.#suite.slowShrinking?.guesses ?? []);
    for (const guess of guesses) yield* this.#adoptFirst([guess(this.best.scenario)]);
    // A smaller system makes the search among many operations cheaper. Faults, however, tend to need their hosts.
    const { faults, workload } = this.best.scenario;
    if (hints && faults.length === 0 && workload.length > FEW_OPERATIONS)
      yield* this.#simplify((one) => hints.plainer(one, this.#text()));
  }

  /** Runs each step once. Returns whether another round may find more. */
  *#round(isFirst: boolean): Stage<boolean> {
    const suite = this.#suite;
    const hints = suite.shrinkHints;
    const before = this.best;
    const script = isScripted(before.scenario) ? before.scenario : null;
    if (script) yield* this.#reduceScript(script);
    this.#hasDeadline = isFirst;
    yield* this.#reduce(steps.actionsOf(this.best.scenario), isFirst, false);
    this.#hasDeadline = true;
    // The runs of a suite with hints are expensive, and its other steps rarely find more unless an action has gone.
    if (hints && !isFirst && this.best === before) return false;
    if (!hints || this.best !== before) this.#rejectedEdits.clear();
    if (!hints || this.#isLiveness()) yield* this.#cut();
    if (!script) yield* this.#simplify(steps.withShorterPause);
    if (hints) yield* this.#simplify((scenario) => hints.plainer(scenario, this.#text()));
    if (hints) yield* this.#reduce(hints.objects(this.best.scenario), isFirst);
    yield* this.#simplify((scenario) => suite.simplify(scenario));
    yield* this.#simplify(steps.withSimplerProfile);
    for (const list of ["faults", "workload"] as const)
      for (let i = 0; i < this.best.scenario[list].length; i++)
        yield* this.#simplify((scenario) => steps.withSimplerAction(suite, scenario, list, i));
    yield* this.#cut();
    const detailed = this.best;
    for (const detailsOf of hints?.details ?? []) yield* this.#reduce(detailsOf(this.best.scenario), isFirst);
    // A removed field may have been the only reference to an object.
    if (hints && this.best !== detailed) yield* this.#reduce(hints.objects(this.best.scenario), true);
    return this.best !== before && !this.exhausted;
  }

  /** The text in which the violation names objects. */
  #text(): string {
    const { explanation, evidence } = this.best.violation;
    return `${explanation} ${JSON.stringify(evidence)}`;
  }

  *#cut(): Stage {
    const { scenario, violation } = this.best;
    if (!isScripted(scenario)) return void (yield* this.#adoptFirst([steps.cutAt(scenario, violation)]));
    const { loop: _loop, ...schedule } = scenario.schedule;
    yield* this.#adoptFirst([{ ...scenario, schedule: { ...schedule, endsRun: true } }]);
    if (!this.#hasBudget()) return;
    const { played } = yield* this.#run({ ...this.#trialOf(this.best.scenario), otherCauses: [], isRecorded: true });
    // The trial may have had a shortened time limit.
    if (played !== undefined) yield* this.#adoptFirst([{ ...played, phases: scenario.phases }]);
  }

  /** Removes events of a script until none can go, and simplifies the others. */
  *#reduceScript(scenario: ScriptedScenario): Stage {
    const keep = (kept: ReturnType<typeof linesOf>) => withLines(scenario, kept);
    let lines = yield* this.#reduce({ parts: linesOf(scenario), keep }, true, false);
    for (let i = 0; i < lines.length; i++) {
      const joined = withWaitsJoined(lines, i);
      if (joined !== null) lines = (yield* this.#first([joined], keep, false)) ?? lines;
      const line = lines[i]!;
      const simpler = [...simplerEvents(line.event, scenario.schedule.allows)].map((event) =>
        lines.with(i, { ...line, event }),
      );
      lines = (yield* this.#first(simpler, keep, false)) ?? lines;
    }
    const best = this.best.scenario as ScriptedScenario;
    const { loop = [], ...schedule } = best.schedule;
    const withLoop = (kept: typeof loop) => ({
      ...best,
      schedule: { ...schedule, ...(kept.length > 0 && { loop: kept }) },
    });
    yield* this.#reduce({ parts: loop, keep: withLoop }, true, false);
  }

  /**
   * Removes the parts that the violation does not need, and returns the others.
   *
   * @param inChunks false if most parts are known to be needed, so that only single ones are worth trying
   */
  *#reduce<T>(removable: RemovableParts<Scenario, T>, inChunks: boolean, isMinor = true): Stage<readonly T[]> {
    const { parts } = removable;
    let at = steps.firstRemoval(parts, inChunks ? parts.length : 1);
    for (;;) {
      const next = yield* this.#first(steps.removalsFrom(at), ({ kept }) => removable.keep(kept), isMinor);
      if (next === null) return at.kept;
      at = next;
    }
  }

  /** Adopts simpler scenarios, and starts over after each one. */
  *#simplify(simpler: (scenario: Scenario) => Iterable<Scenario>): Stage {
    while ((yield* this.#first(simpler(this.best.scenario), (scenario) => scenario, true)) !== null);
  }

  #adoptFirst(candidates: Iterable<Scenario>): Stage<Scenario | null> {
    return this.#first(candidates, (scenario) => scenario, false);
  }

  /**
   * Adopts the first candidate that fails, and returns it.
   *
   * @param isMinor whether the edits remove no fault or operation. Such an edit is not tried again once it was rejected
   */
  *#first<T>(candidates: Iterable<T>, scenarioOf: (one: T) => Scenario | null, isMinor: boolean): Stage<T | null> {
    if (this.exhausted) return null;
    const best = this.best.scenario;
    const seen = new Set<string>();
    const sources = new Map<Trial, { candidate: T; scenario: Scenario; text: string; edit: string }>();
    const trialOf = (candidate: T): Trial | null => {
      const scenario = scenarioOf(candidate);
      if (scenario === null || this.#usualOperations(scenario).length < this.#neededOperations) return null;
      const edit = isMinor ? steps.editKeyOf(best, scenario) : "";
      if (isMinor && (edit === "" || seen.has(edit) || this.#rejectedEdits.has(edit))) return null;
      const text = JSON.stringify(scenario);
      if (seen.has(text) || this.#tried.has(text) || findContradiction(this.#suite, scenario) !== null) return null;
      seen.add(text).add(edit);
      const trial = { ...this.#trialOf(scenario), ...this.#deadline() };
      sources.set(trial, { candidate, scenario, text, edit });
      return trial;
    };
    let adopted: T | null = null;
    const take = (trial: Trial, outcome: TrialOutcome) => {
      const { candidate, scenario, text, edit } = sources.get(trial)!;
      this.#charge(outcome);
      this.#tried.add(text);
      if (outcome.fails) {
        this.#adopted.push(counterexampleOf(scenario, outcome));
        adopted = candidate;
      } else this.#rejectedEdits.add(edit);
      return !this.#hasBudget() || outcome.fails;
    };
    const trials = Iterator.from(candidates)
      .map(trialOf)
      .filter((trial) => trial !== null);
    if (this.#hasBudget()) yield { trials, take, isVerifying: false };
    return adopted;
  }

  /**
   * A liveness property may rely on the operations that every generated run has. Without them, a scenario would go on
   * failing after a fix. They are kept if a run without faults fails with none of them, or only with a part of them.
   */
  *#findNeededOperations(): Stage {
    const { scenario, events } = this.proven;
    const usual = this.#usualOperations(scenario);
    const properties = this.#suite.properties.filter(({ kind }) => kind === "eventually").map(({ id }) => id);
    // The script of a safety violation ends before liveness is checked.
    if (usual.length === 0 || properties.length === 0 || (isScripted(scenario) && !this.#isLiveness())) return;
    const trial = { symptom: this.#symptom, eventsMax: 10 * events + LIVENESS_EVENTS, otherCauses: [], properties };
    const failsWith = (workload: readonly Operation[]) =>
      this.#violates({ ...trial, scenario: steps.withOnly(scenario, workload) });
    const isNeeded = (yield* failsWith([])) || ((yield* failsWith(usual.slice(0, 1))) && !(yield* failsWith(usual)));
    if (isNeeded) this.#neededOperations = usual.length;
  }

  *#violates(trial: Trial): Stage<boolean> {
    return this.#hasBudget() && (yield* this.#run(trial, false)).result?.verdict.kind === "violated";
  }

  #usualOperations({ workload }: Scenario): readonly Operation[] {
    return workload.filter((operation) => this.#suite.shrinkLimits?.isInEveryRun(operation));
  }

  /**
   * A liveness violation is detected only at the time limit for convergence, and waiting for that is most of the run.
   * So trials get the shortest of a few limits at which the original scenario has its symptom.
   */
  *#shortenSettle(): Stage {
    if (!this.#isLiveness()) return;
    const { pollMs, stayPolls } = this.#suite.settle ?? DEFAULT_SETTLE;
    const { scenario } = this.proven;
    for (this.#settleMs = 2 * pollMs * stayPolls; this.#isShortened(scenario); this.#settleMs *= SETTLE_FACTOR)
      if (this.exhausted || (yield* this.#run(this.#trialOf(scenario), false)).fails) return;
    this.#settleMs = Number.POSITIVE_INFINITY;
  }

  /** Whether the best scenario passes all checks. If not, makes trials stricter, and returns to an earlier scenario. */
  *#verify(): Stage<boolean> {
    if (this.#adopted.length === 0) return true;
    const scenario = steps.withChaosOf(this.best.scenario, this.#chaosMs);
    const wasShorter = scenario !== this.best.scenario || this.#isShortened(scenario);
    if (this.#mayHaveOtherCause || this.#properties !== null || wasShorter) {
      // The limit of the events only ends a run that has become far longer than the original one.
      const eventsMax = 10 * this.proven.events + EVENTS_MIN;
      const outcome = yield* this.#run({ scenario, symptom: this.#symptom, eventsMax, otherCauses: "all" });
      if (!outcome.fails) {
        this.#tighten(scenario, outcome);
        yield* this.#retreat();
        return false;
      }
      this.#adopted.push(counterexampleOf(scenario, outcome));
    }
    this.proven = this.best;
    this.#adopted = [];
    return true;
  }

  /** Changes trials so that they would reject this scenario. */
  #tighten(scenario: Scenario, { otherCause, result }: TrialOutcome): void {
    this.#rejectedEdits.clear();
    if (otherCause !== undefined && !this.#otherCauses.some((one) => one.join() === otherCause.join()))
      this.#otherCauses.push(otherCause);
    else if (this.#properties !== null) this.#properties = null;
    else {
      this.#trialChaosMs = this.#chaosMs;
      const convergedMs = result?.verdict.kind === "holds" ? result.virtualUs / 1000 - scenario.phases.chaosMs : 0;
      this.#settleMs = Math.max(SETTLE_FACTOR * this.#settleMs, Math.ceil(convergedMs));
    }
  }

  /** Bisects the adopted scenarios, and drops those after the last one that fails in a stricter trial. */
  *#retreat(): Stage {
    let good = -1;
    let bad = this.#adopted.length - 1;
    while (bad - good > 1) {
      const middle = (good + bad) >> 1;
      const { scenario } = this.#adopted[middle]!;
      const outcome = yield* this.#run({ ...this.#trialOf(scenario), eventsMax: 10 * this.proven.events + EVENTS_MIN });
      if (outcome.fails) {
        good = middle;
        this.#adopted[middle] = counterexampleOf(scenario, outcome);
      } else bad = middle;
    }
    for (const { scenario } of this.#adopted.splice(good + 1).slice(1, -1))
      this.#tried.delete(JSON.stringify(scenario));
  }

  *#run(trial: Trial, isVerifying = trial.isRecorded !== true): Stage<TrialOutcome> {
    let taken = NO_OUTCOME;
    const take = (_trial: Trial, outcome: TrialOutcome) => {
      this.#charge(outcome);
      taken = outcome;
      return true;
    };
    yield { trials: [trial], take, isVerifying };
    return taken;
  }

  #trialOf(candidate: Scenario): Trial {
    const scenario = steps.withChaosOf(candidate, this.#trialChaosMs);
    const phases = { ...scenario.phases, settleMs: this.#settleMs };
    return {
      scenario: this.#isShortened(scenario) ? { ...scenario, phases } : scenario,
      symptom: this.#symptom,
      // A candidate that runs much longer than the best scenario hardly ever fails.
      eventsMax: Math.ceil(EVENTS_FACTOR * this.best.events) + EVENTS_MIN,
      otherCauses: [...this.#otherCauses],
      ...(this.#properties && { properties: this.#properties }),
    };
  }

  /** Only the runs of a suite with hints are expensive enough for a deadline. */
  #deadline(): Pick<Trial, "untilUs"> {
    if (this.#suite.shrinkHints === undefined || !this.#hasDeadline || this.#isLiveness()) return {};
    return { untilUs: DELAY_FACTOR * this.best.violation.atUs + DELAY_US };
  }

  /** Whether trials of a scenario get a shorter time limit for convergence. That must save at least half of it. */
  #isShortened({ phases }: Scenario): boolean {
    return 2 * this.#settleMs <= phases.settleMs;
  }

  #isLiveness(): boolean {
    return isLiveness(this.#suite.properties, this.#symptom.property);
  }

  #charge({ executions, events }: TrialOutcome): void {
    this.executions += executions;
    this.events += events;
  }

  #hasBudget(): boolean {
    if (this.executions >= this.#budget.executionsMax || this.events >= this.#budget.eventsMax) this.stop();
    return !this.exhausted;
  }
}

function counterexampleOf(scenario: Scenario, outcome: TrialOutcome): Counterexample {
  const result = outcome.result as RunResult & { readonly verdict: { readonly violation: Violation } };
  return { scenario, violation: result.verdict.violation, events: result.events, result };
}
