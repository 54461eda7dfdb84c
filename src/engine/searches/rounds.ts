/** The search by rounds. It screens many executions outside the simulator, and runs only a few of them in it. */
import { kindsOf } from "../checkers/property-kinds.ts";
import { runScenario } from "../harness/run/run.ts";
import type { Operation, Scenario } from "../harness/suite/scenario.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import { PathDirector } from "../rounds/director.ts";
import { Draws } from "../rounds/draws.ts";
import { type Environment, MachineCalls } from "../rounds/environment.ts";
import type { Execution } from "../rounds/execution.ts";
import type { HealPoint } from "../rounds/healed-execution.ts";
import { RoundSearch, type Suspect } from "../rounds/search.ts";
import { drawClock } from "../simulator/clock.ts";
import { FailureRules } from "../simulator/failures.ts";
import { randomBits, streamKey } from "../simulator/random.ts";
import { ScriptRecorder } from "../simulator/script/recorder.ts";
import { allowedBy } from "../simulator/script/schema.ts";
import { withoutIdleLiveness } from "./idle-liveness.ts";
import { sideRoleOf } from "./side-searches.ts";
import type { Strategy } from "./strategy.ts";
import { generatedScenario } from "./timed-runs.ts";
import { roundStepsAt } from "./walk-budget.ts";
import { baseOfWalks, type Walk, walks, walksOf, withScript } from "./walks.ts";

/** After this many steps without a candidate violation, the simulator runs a sample, which counts for the obligations. */
const STEPS_PER_SAMPLE = { first: 3000, max: 15_000 };
/** An event of the simulator costs about as much as this many steps of the search. */
const EVENT_COST = 4;
/** A search ends once it has taken this many steps for each situation that it has met, so a small system costs little. */
const STEPS_MIN = 5000;
const STEPS_PER_SITUATION = 400;
/** It takes this many times as long in a protocol with leaders, where situations say little about the earlier terms. */
const LEADERS_FACTOR = 3;

export const rounds: Strategy = {
  name: "rounds",
  noun: "screened run",
  isIncremental: true,
  roleIn(suite, plan) {
    if (suite.rounds === undefined) return suite.walks?.screening === undefined ? null : walks.roleIn(suite, plan);
    const isWanted = plan.runs >= suite.rounds.runsMin || plan.searches?.includes("rounds") === true;
    return isWanted ? sideRoleOf(suite.rounds.of, suite, plan) : null;
  },
  *attempts(job) {
    const own = job.suite.rounds;
    const steps = own?.stepsAt(job.run) ?? job.generate((suite) => roundStepsAt(job.run, job.plan.runs, suite));
    if (steps === 0) return;
    const base = own?.baseOf(generatedScenario(job)) ?? baseOfWalks(job);
    for (const run of screenedRunsOf(job.suite, base, steps, job.plan.profile.operationsMax)) {
      yield { make: () => run };
      if (!job.goesOn()) return;
    }
  },
};

/** Returns the settings of a suite that makes this search. */
function settingsOf(suite: AnySuite): Pick<NonNullable<AnySuite["rounds"]>, "faults" | "operation" | "screening"> {
  return suite.rounds ?? { ...suite.walks!, screening: suite.walks!.screening! };
}

/** A run of the simulator along a path that the search has chosen. */
interface ScreenedRun extends Walk {
  /** Whether the simulator has reached other states than the search. */
  readonly hasDiverged?: boolean;
  /** The number of executions that the search has judged since its last run. */
  readonly screened?: number;
}

/**
 * Searches for about `steps` steps. Yields a run for each suspected violation, and for some samples. Verdicts and
 * obligations come only from these runs, so a mistake of the search can neither raise an alarm nor support a pass.
 *
 * @param base a generated scenario, whose seed determines the search, and whose system and clocks it uses
 */
export function* screenedRunsOf(
  suite: AnySuite,
  base: Scenario,
  steps: number,
  operationsMax: number,
): Generator<ScreenedRun> {
  let left = steps;
  let isShortened = false;
  // Steps on copies go wrong if a machine relies on the identity of objects. The search then starts again with the guard.
  for (const isGuarded of [false, true]) {
    const environment = environmentOf(suite, base, operationsMax, isGuarded);
    if (environment === null) break;
    const search = new RoundSearch(environment, suite.properties, streamKey(base.seed, "rounds"));
    for (let number = 0, done = 0, judged = 0, hasDiverged = false; !hasDiverged; number++) {
      // An attempt must not depend on the budget, because a replay does not know the size of the campaign.
      const limit = done + Math.min(STEPS_PER_SAMPLE.max, STEPS_PER_SAMPLE.first * (number + 1));
      let suspect = search.advance();
      while (suspect === null && search.work < limit) suspect = search.advance();
      const run =
        suspect === null ? runSample(suite, base, search.sample().execution, number) : runSuspect(suite, base, suspect);
      const { verdict, events } = run.result;
      if (suspect !== null && verdict.kind !== "violated") search.noteRefuted(suspect, EVENT_COST * events);
      // The whole path follows, in case the short one shows only a violation that is known or pre-existing.
      if (suspect !== null && verdict.kind === "violated" && !isShortened) {
        isShortened = true;
        const short = search.shorten(suspect, verdict.violation.property, new Draws(base.seed));
        const shorter = shortestViolation(suite, base, short, short !== suspect);
        if (shorter !== null) yield shorter;
      }
      left -= (search.work - done) * (isGuarded ? EVENT_COST / 2 : 1) + EVENT_COST * events;
      done = search.work;
      yield { ...run, screened: search.screened - judged };
      judged = search.screened;
      const enough = STEPS_MIN + STEPS_PER_SITUATION * search.situations * (search.hasLeaders ? LEADERS_FACTOR : 1);
      if (left <= 0 || search.work >= enough) return;
      hasDiverged = run.hasDiverged === true;
    }
  }
  // Only the simulator can execute this system, so walks get the rest of the time.
  if (suite.walks !== undefined)
    yield* walksOf(suite, { ...base, seed: base.seed + 1 }, left / (4 * EVENT_COST), operationsMax);
}

/** Returns null if the system cannot be executed outside the simulator. */
export function environmentOf(
  suite: AnySuite,
  base: Scenario,
  operationsMax: number,
  isGuarded: boolean,
): Environment | null {
  const { faults, operation: operationOf, screening } = settingsOf(suite);
  const system = suite.system(base);
  const machines = screening.machinesOf(system, isGuarded);
  if (machines === null) return null;
  const ids = system.processes.map(({ id }) => id);
  const calls = new MachineCalls();
  system.pickWith?.(calls.pick);
  return {
    system,
    ids,
    machines,
    calls,
    clocks: ids.map((_, index) => drawClock(base.clock, streamKey(base.seed, "clock"), index, system.calendarStartUs)),
    allowed: allowedBy(faults, system.isTcp),
    losses: system.failures ?? (suite.rounds?.losses && new FailureRules(suite.rounds.losses, ids)),
    isConnected: system.connected?.(ids[0]!, ids.at(-1)!) === true,
    untilUs: base.phases.chaosMs * 1000,
    recordCalls: screening.recordCalls,
    isWholeWorkload: suite.walks?.isWholeWorkload ?? (() => true),
    drawRequest(previous, draw, preferred) {
      const bits = randomBits(base.seed, draw, 2) >>> 1;
      const operation = operationOf(previous, bits, ids[preferred]!, operationsMax, ids);
      return operation && { operation, process: ids.indexOf(operation.to), body: screening.requestOf(operation) };
    },
  };
}

function runSample(suite: AnySuite, base: Scenario, execution: Execution, number: number): ScreenedRun {
  if (kindsOf(suite.properties) === "safety") return runPath(suite, base, execution, null);
  const key = randomBits(base.seed, number, 1);
  const stayDown = execution.environment.losses?.drawLosses(key) ?? [];
  return runPath(suite, base, execution, { stayDown, lostMessages: (key & 1) * execution.messages.sent.length });
}

export function runSuspect(suite: AnySuite, base: Scenario, { course, recovery }: Suspect): ScreenedRun {
  const end = recovery?.failure.end;
  return runPath(suite, base, (end ?? course).execution, end ?? null);
}

/**
 * Returns the shortest run of a suspect that is violated, if any is.
 *
 * @param isNew false if the simulator has already run the whole suspect
 */
function shortestViolation(suite: AnySuite, base: Scenario, suspect: Suspect, isNew: boolean): ScreenedRun | null {
  const ifViolated = (run: ScreenedRun) => (run.result.verdict.kind === "violated" ? run : null);
  for (const point of suspect.recovery?.failure.earlier ?? []) {
    const run = ifViolated(runPath(suite, base, point.execution, point));
    if (run !== null) return run;
  }
  return isNew ? ifViolated(runSuspect(suite, base, suspect)) : null;
}

/**
 * Runs the path of an execution in the simulator, with the guard and all properties.
 *
 * @param heal null if the run ends with the path, and so checks no liveness
 */
export function runPath(
  suite: AnySuite,
  base: Scenario,
  execution: Execution,
  heal: Omit<HealPoint, "execution"> | null,
): ScreenedRun {
  const endsRun = heal === null;
  const stayDown = heal?.stayDown ?? [];
  const script = { allows: settingsOf(suite).faults, events: [], stayDown, ...(endsRun && { endsRun }) };
  const direct = () => new PathDirector(execution, heal?.lostMessages ?? 0);
  const director = direct();
  const judged = runScenario(suite, withScript(base, script, director.workload as Operation[]), { director });
  return {
    result: endsRun ? judged : withoutIdleLiveness(suite, base, judged, director.workload),
    hasDiverged: director.hasDiverged,
    scenario() {
      const again = direct();
      const workload = again.workload as Operation[];
      const recorder = new ScriptRecorder(again);
      runScenario(suite, withScript(base, script, workload), { director: recorder });
      // A suite may number its operations by their times, but those must not lie after the script's empty fault phase.
      const performed = workload.map((operation) => ({ ...operation, atMs: 0 }));
      return withScript(base, { ...script, events: recorder.events }, performed);
    },
  };
}
