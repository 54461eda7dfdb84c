/** The search by rounds. It screens many executions outside the simulator, and runs only a few of them in it. */
import { runScenario } from "../harness/run/run.ts";
import type { Operation, Scenario } from "../harness/suite/scenario.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import { PathDirector } from "../rounds/director.ts";
import { Draws } from "../rounds/draws.ts";
import { type Environment, MachineCalls } from "../rounds/environment.ts";
import type { Execution } from "../rounds/execution.ts";
import { Judge } from "../rounds/judge.ts";
import { RoundSearch } from "../rounds/search.ts";
import { shorten } from "../rounds/shorten.ts";
import { drawClock } from "../simulator/clock.ts";
import { randomBits, streamKey } from "../simulator/random.ts";
import { ScriptRecorder } from "../simulator/script/recorder.ts";
import { allowedBy } from "../simulator/script/schema.ts";
import { sideRoleOf } from "./side-searches.ts";
import type { Strategy } from "./strategy.ts";
import { generatedScenario } from "./timed-runs.ts";
import { roundStepsAt } from "./walk-budget.ts";
import { baseOfWalks, needsHeal, type Walk, walks, walksOf, withoutIdleLiveness, withScript } from "./walks.ts";

/** After this many steps without a candidate violation, the simulator runs a sample, in which it also checks liveness. */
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
    const steps = own?.stepsAt(job.run) ?? job.generate((suite) => roundStepsAt(job.run, job.plan.runs, suite.walks!));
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
    for (let number = 0, done = 0, hasDiverged = false; !hasDiverged; number++) {
      // An attempt must not depend on the budget, because a replay does not know the size of the campaign.
      const limit = done + Math.min(STEPS_PER_SAMPLE.max, STEPS_PER_SAMPLE.first * (number + 1));
      let suspect = search.advance();
      while (suspect === null && search.work < limit) suspect = search.advance();
      const run = runPath(
        suite,
        base,
        (suspect ?? search.sample()).execution,
        randomBits(base.seed, number, 1),
        suspect === null,
      );
      // The whole path follows, in case the short one shows only a violation that is known or pre-existing.
      if (suspect !== null && !isShortened && run.result.verdict.kind === "violated") {
        const { property } = run.result.verdict.violation;
        const judge = new Judge(suite.properties.filter(({ id }) => id === property));
        const short = shorten(suspect, judge, new Draws(base.seed));
        isShortened = true;
        if (short !== suspect) yield runPath(suite, base, short.execution, 0, false);
      }
      const screened = search.work - done;
      left -= screened * (isGuarded ? EVENT_COST / 2 : 1) + EVENT_COST * run.result.events;
      done = search.work;
      yield run;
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
    isConnected: system.connected?.(ids[0]!, ids.at(-1)!) === true,
    untilUs: base.phases.chaosMs * 1000,
    recordCalls: screening.recordCalls,
    drawRequest(previous, draw, preferred) {
      const operation = operationOf(
        previous,
        randomBits(base.seed, draw, 2) >>> 1,
        ids[preferred]!,
        operationsMax,
        ids,
      );
      return operation && { operation, process: ids.indexOf(operation.to), body: screening.requestOf(operation) };
    },
  };
}

/** Runs the path of an execution in the simulator, with the guard and all properties. */
export function runPath(
  suite: AnySuite,
  base: Scenario,
  execution: Execution,
  key: number,
  mayHeal: boolean,
): ScreenedRun {
  const endsRun = !mayHeal || suite.walks === undefined || !needsHeal(suite);
  const { failures } = execution.environment.system;
  const stayDown = failures && (endsRun ? [] : failures.drawLosses(key));
  const script = { allows: settingsOf(suite).faults, events: [], stayDown, ...(endsRun && { endsRun }) };
  const direct = () => new PathDirector(execution, !endsRun && (key & 1) === 1);
  const director = direct();
  const judged = runScenario(suite, withScript(base, script, director.workload as Operation[]), { director });
  return {
    result: endsRun ? judged : withoutIdleLiveness(suite, judged, director.workload),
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
