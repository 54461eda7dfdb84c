/**
 * The third phase of a run, which heals the faults and polls the liveness properties until they keep holding.
 *
 * A suite's probes test that the system serves again, but a request can also wake up a system that has stalled. A quiet
 * run therefore sends no probe until the system has finished the work that it had accepted.
 */
import type { MachineTypes, Micros } from "../../../../models/kernel/index.ts";
import { EMPTY_RESULT } from "../../checkers/property.ts";
import type { FaultInjector } from "../../simulator/faults.ts";
import { noticeEvent } from "../../simulator/trace.ts";
import { DEFAULT_SETTLE } from "../suite/run-hooks.ts";
import type { Operation, Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import type { Driver } from "./driver.ts";
import { checkLateProbes } from "./late-probes.ts";
import type { Monitors, Pending } from "./monitors.ts";

/**
 * Settings that thin out the polls for programs that are slow to converge. From poll number `from` on, the run skips up
 * to `skipped` polls after every `every` polls.
 */
const SPARSE = { from: 300, every: 10, skipped: 50 };
/** The number of consecutive polls in which a single component must have converged. More would multiply its cost. */
const COMPONENT_STAY_POLLS = 3;

export class Convergence<T extends MachineTypes> {
  readonly #suite: AnySuite;
  readonly #scenario: Scenario;
  readonly #driver: Driver<T>;
  readonly #monitors: Monitors<T>;
  /** Whether the probes still wait for accepted work. */
  #isQuiet: boolean;
  #quietPolls = 0;
  #probes = 0;

  constructor(suite: AnySuite, scenario: Scenario, driver: Driver<T>, monitors: Monitors<T>) {
    this.#suite = suite;
    this.#scenario = scenario;
    this.#driver = driver;
    this.#monitors = monitors;
    this.#isQuiet = scenario.phases.quiet ?? hasBeenIdle(scenario);
  }

  /**
   * Heals the faults and waits until the system has converged. Returns the reason why the system need not converge (the
   * liveness exemption) if there is one, and otherwise null.
   */
  *healAndWait(faults: FaultInjector<T>): Generator<Micros, string | null> {
    const driver = this.#driver;
    const { world } = driver;
    const { stayDown, stayApart } = this.#scenario.phases;
    world.tell(() => "heal", noticeEvent({ kind: "heal" }));
    faults.heal(stayDown, stayApart);
    driver.chooseByTime();
    yield* driver.runWhile(() => faults.supervisor.isDeploying, Number.POSITIVE_INFINITY);
    const healedUs = world.now;
    if (this.#scenario.phases.lateProbes === true && this.#suite.unprobed !== undefined)
      yield* checkLateProbes(this.#suite, this.#scenario, driver, this.#monitors, () => this.#probe());
    for (;;) {
      const exemption = yield* this.#wait(healedUs);
      if (exemption !== null || !driver.isRunning()) return exemption;
      if (this.#monitors.clients?.continuesAtRest?.(this.#monitors.isWaiting()) !== true) return null;
    }
  }

  /** Waits until the system has converged, and no monitor needs the run to continue. Returns the liveness exemption. */
  *#wait(healedUs: Micros): Generator<Micros, string | null> {
    const driver = this.#driver;
    const { world } = driver;
    const { settleMs, observeMs = 0 } = this.#scenario.phases;
    const earliestUs = healedUs + observeMs * 1000;
    const latestUs = world.now + Math.max(settleMs, observeMs) * 1000;
    const isEarly = () => world.now < earliestUs || this.#monitors.isWaiting();
    for (let isFirst = true; ; isFirst = false) {
      const exemption = yield* this.#converge(Math.round((world.now - healedUs) / 1000));
      // A goal that has opened during the first wait gets a wait of its own, however long the first one took.
      const isLate = isFirst && this.#monitors.isWaitingForGoal();
      if (exemption !== null || !driver.isRunning() || (world.now >= latestUs && !isLate) || !isEarly())
        return exemption;
      // Wait without probing, because probes would be most of the cost of this period. Afterwards, the system must
      // converge again.
      yield* driver.runWhile(isEarly, latestUs);
    }
  }

  /**
   * Waits for convergence, and reports a violation if time runs out. Returns the liveness exemption if there is one that
   * explains why the system did not converge.
   *
   * @param sinceHealMs the time that has passed since the faults were healed
   * @param extensions how often the suite has already extended the wait
   */
  *#converge(sinceHealMs: number, extensions = 0): Generator<Micros, string | null> {
    const driver = this.#driver;
    const { pollMs, stayPolls: usualPolls } = this.#suite.settle ?? DEFAULT_SETTLE;
    const stayPolls = this.#monitors.isOfComponent ? COMPONENT_STAY_POLLS : usualPolls;
    const { settleMs, observeMs } = this.#scenario.phases;
    const polls = Math.max(stayPolls, Math.ceil(settleMs / pollMs));
    /** The number of consecutive polls in which no property was pending. */
    let held = 0;
    /** The number of consecutive polls in which no client was busy either. */
    let idle = 0;
    let last: Pending | null = null;
    for (let poll = 0; poll < polls && idle < stayPolls; poll++) {
      yield* driver.runFor(pollMs);
      if (!driver.isRunning()) return null;
      const pending = this.#poll();
      held = pending === null ? held + 1 : 0;
      idle = pending === null && this.#monitors.clients?.isBusy() !== true ? idle + 1 : 0;
      last = pending ?? last;
      // Poll sparsely late in a long wait. A long time limit exists to cover a long timer, and probing throughout would
      // make every violating run slow.
      if (pending === null || observeMs === undefined || poll < SPARSE.from) continue;
      const skipped = poll % SPARSE.every === 0 ? Math.min(SPARSE.skipped, polls - poll - 3 * stayPolls) : 0;
      if (skipped <= 0) continue;
      yield* driver.runFor(skipped * pollMs);
      poll += skipped;
    }
    const hasConverged = held >= stayPolls;
    const exemption = hasConverged ? null : this.#suite.excuse(driver.world);
    if (exemption !== null) return exemption;
    this.#monitors.recordExemptions();
    if (hasConverged || last === null) return null;
    const waitedMs = sinceHealMs + settleMs;
    const extension = this.#suite.extendWait?.(driver.world, this.#scenario, extensions);
    if (extension?.kind === "wait") {
      yield* driver.runFor(extension.ms);
      return yield* this.#converge(waitedMs + extension.ms, extensions + 1);
    }
    if (last.reason === EMPTY_RESULT) this.#monitors.abandon(`${last.property} is not decided: ${EMPTY_RESULT}`);
    else if (extension?.kind === "undecided")
      this.#monitors.abandon(`${last.property} is not decided (${last.reason}): ${extension.reason}`);
    else {
      const still = held === 0 ? "still pending" : "does not keep holding";
      const explanation = `${still} ${waitedMs / 1000} s after the heal: ${last.reason}`;
      const hint = extension?.hint ?? (this.#isQuiet ? this.#suite.unprobed?.hint : undefined);
      this.#monitors.violateLiveness(last.property, explanation, hint);
    }
    return null;
  }

  /** Lets the suite probe, unless accepted work is unfinished. Returns the first property that is pending. */
  #poll(): Pending | null {
    const unfinished = this.#isQuiet ? this.#monitors.firstPending("pendingBeforeProbes") : null;
    if (unfinished === null) this.#probe();
    else this.#suite.unprobed?.onPoll(this.#driver.world, this.#quietPolls++);
    return unfinished ?? this.#monitors.firstPending("pending");
  }

  #probe(): void {
    this.#isQuiet = false;
    this.#suite.probe(this.#driver.world, this.#probes++);
  }
}

/**
 * Whether the system has had its whole time limit for convergence before the heal, without faults or operations. Such a
 * run is quiet by default: that changes its trace only if the system has stalled.
 */
function hasBeenIdle({ faults, workload, schedule, phases }: Scenario): boolean {
  const isEarly = ({ atMs, on }: Operation) => on === undefined && atMs + phases.settleMs <= phases.chaosMs;
  return faults.length === 0 && schedule.kind !== "script" && workload.length > 0 && workload.every(isEarly);
}
