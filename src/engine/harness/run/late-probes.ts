/**
 * Finds a stall that only the answers to probes can show, although a probe ends it. The system gets its whole time limit
 * without probes, and its first answers must then satisfy the liveness properties.
 */
import type { MachineTypes, Micros } from "../../../../models/kernel/index.ts";
import { EMPTY_RESULT } from "../../checkers/property.ts";
import { DEFAULT_SETTLE } from "../suite/run-hooks.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import type { Driver } from "./driver.ts";
import type { Monitors, Pending } from "./monitors.ts";

/** The most polls for which a run awaits the first answers, and the polls for which it watches the later ones. */
const POLLS = { first: 100, later: 300 };

/**
 * Reports a violation if a property holds only after the system has been probed. Every other case is left to the usual
 * wait for convergence.
 *
 * @param suite must have the hooks `unprobed`
 * @param probe lets the suite probe, once per poll
 */
export function* checkLateProbes<T extends MachineTypes>(
  suite: AnySuite,
  scenario: Scenario,
  driver: Driver<T>,
  monitors: Monitors<T>,
  probe: () => void,
): Generator<Micros, void> {
  const { world } = driver;
  const hooks = suite.unprobed!;
  const { pollMs, stayPolls } = suite.settle ?? DEFAULT_SETTLE;
  const healedUs = world.now;
  if (!(yield* waitWithoutProbes()) || monitors.firstPending("pendingBeforeProbes") !== null) return;
  if (monitors.clients?.isBusy() === true || hooks.mayFailOnce(world)) return;
  const waitedS = Math.round((world.now - healedUs) / 1000) / 1000;
  const stalled = yield* judgeFirstAnswers();
  if (stalled === null || stalled.reason === EMPTY_RESULT || !(yield* keepsHolding())) return;
  if (suite.excuse(world) !== null) return;
  const explanation = `still pending ${waitedS} s after the heal, at the first probe: ${stalled.reason}`;
  monitors.violateLiveness(stalled.property, explanation, hooks.hint);

  /** Waits for the time limit and its extensions. Returns false if the run ends earlier, or no property needs answers. */
  function* waitWithoutProbes(): Generator<Micros, boolean> {
    for (let extensions = 0, poll = 0, held = 0; ; extensions++) {
      for (const end = poll + Math.ceil(scenario.phases.settleMs / pollMs); poll < end; poll++) {
        yield* driver.runFor(pollMs);
        if (!driver.isRunning()) return false;
        hooks.onPoll(world, poll);
        const pending = monitors.firstPending("pendingWithAnswers") ?? monitors.firstPending("pendingBeforeProbes");
        held = pending === null ? held + 1 : 0;
        if (held === stayPolls) return false;
      }
      const extension = suite.extendWait?.(world, scenario, extensions);
      if (extension?.kind !== "wait") return true;
      yield* driver.runFor(extension.ms);
    }
  }

  /** Returns the property that the first answers leave pending, if all of them are successful. */
  function* judgeFirstAnswers(): Generator<Micros, Pending | null> {
    for (let poll = 0; poll < POLLS.first && (yield* probeAndWait()); poll++) {
      const answers = hooks.answersIn(world);
      if (answers !== "missing") return answers === "failed" ? null : monitors.firstPending("pendingWithAnswers");
    }
    return null;
  }

  /** If periodic work makes a property pending again and again, the first answers may have been unlucky. */
  function* keepsHolding(): Generator<Micros, boolean> {
    let held = 0;
    for (let poll = 0; poll < POLLS.later; poll++) {
      if (!(yield* probeAndWait())) return false;
      const holds = monitors.firstPending("pendingWithAnswers") === null;
      if (!holds && held >= stayPolls) return false;
      held = holds ? held + 1 : 0;
    }
    return held >= stayPolls;
  }

  /** Probes, and lets the time of one poll pass. Returns whether the run goes on. */
  function* probeAndWait(): Generator<Micros, boolean> {
    probe();
    yield* driver.runFor(pollMs);
    return driver.isRunning();
  }
}
