/**
 * Runs one scenario. A run has four phases: start the processes, inject the faults during the workload, heal the faults
 * and wait for convergence, and make the final checks. `Run.execute` shows them in order.
 *
 * The phases are generators that yield the virtual time between slices of events, so that a caller can pause a run.
 */

import type { Draft, MachineTypes, Micros, RequestId } from "../../../../models/kernel/index.ts";
import { countOf, countsBySubject, joinCounts } from "../../checkers/obligations.ts";
import { remarkFieldsOf } from "../../checkers/remarks.ts";
import { FAULT_KINDS, FaultInjector } from "../../simulator/faults.ts";
import { inScope, stepsInScope } from "../../simulator/scope/index.ts";
import type { Director } from "../../simulator/script/agenda.ts";
import type { TraceSink } from "../../simulator/trace.ts";
import { World } from "../../simulator/world.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { remarksOnComponent, remarksOnTolerated } from "./applicable-properties.ts";
import { Convergence } from "./convergence.ts";
import { Driver, type Variation } from "./driver.ts";
import { FaultPhase } from "./fault-phase.ts";
import { Monitors } from "./monitors.ts";
import type { RunResult } from "./run-result.ts";
import { bootAll, prepareProcesses } from "./start-up.ts";

export type { ExemptObject, MissedAction, RunResult, Verdict, Violation } from "./run-result.ts";
export { distinctExemptions, obstacleOf } from "./run-result.ts";
export type { Variation };

export interface RunOptions {
  /** The event limit. A run that reaches it stops with the verdict `unknown`. */
  readonly eventsMax?: number;
  readonly trace?: TraceSink;
  /** Check these properties only. */
  readonly properties?: readonly string[];
  readonly variation?: Variation;
  /** Called repeatedly once a monitor has a reason why the run is slow. If it returns false, the run ends undecided. */
  readonly toleratesSlowness?: ((reason: string) => boolean) | undefined;
  /** For a scenario whose schedule is a script: chooses the events instead of the script. */
  // biome-ignore lint/suspicious/noExplicitAny: a director does not look into states and messages
  readonly director?: Director<any>;
}

/** The number of events between two calls of `toleratesSlowness`. */
const SLOWNESS_POLL_EVENTS = 2000;

/**
 * Runs a scenario through its phases: inject faults and run the workload, heal the faults, wait for convergence, and
 * run the final checks.
 */
export function runScenario(suite: AnySuite, scenario: Scenario, options: RunOptions = {}): RunResult {
  const sliceEvents = options.toleratesSlowness === undefined ? Number.POSITIVE_INFINITY : SLOWNESS_POLL_EVENTS;
  return inScope(() => {
    const run = runInSlices(suite, scenario, options, sliceEvents);
    let slice = run.next();
    while (slice.done !== true) slice = run.next();
    return slice.value;
  });
}

/**
 * Runs a scenario in slices of `sliceEvents` events, so that the caller can do other work between slices. Yields the
 * virtual time after each slice, and returns the result of the run.
 */
export function runInSlices(
  suite: AnySuite,
  scenario: Scenario,
  options: RunOptions,
  sliceEvents: number,
): Generator<Micros, RunResult> {
  return inScope(() => {
    const restored = (scenario.inputs && suite.inputs?.restore(scenario)) ?? scenario;
    const complete = suite.withObservedDefaults?.(restored) ?? restored;
    return stepsInScope(new Run(suite, complete, options, sliceEvents).execute());
  });
}

class Run<T extends MachineTypes> {
  readonly #suite: AnySuite;
  readonly #scenario: Scenario;
  readonly #faultPhase: FaultPhase<T>;
  readonly #monitors: Monitors<T>;
  readonly #faults: FaultInjector<T>;
  readonly #driver: Driver<T>;

  constructor(suite: AnySuite, scenario: Scenario, options: RunOptions, sliceEvents: number) {
    this.#suite = suite;
    this.#scenario = scenario;
    const system = suite.system(scenario);
    this.#faultPhase = new FaultPhase(suite, scenario, options.director);
    const { agenda } = this.#faultPhase;
    const { seed, network, disk, clock } = scenario;
    const trace = options.trace && { trace: options.trace };
    const world = new World<T>(system, { seed, network, disk, clock, faultKinds: FAULT_KINDS, agenda, ...trace });
    this.#faultPhase.attach(world);
    this.#monitors = new Monitors(suite, scenario, world, options.properties);
    this.#faults = new FaultInjector(world);
    this.#driver = new Driver(world, agenda, this.#monitors, options, sliceEvents);
  }

  /** Goes through the phases. The run stops early at its first violation, or when it cannot be decided. */
  *execute(): Generator<Micros, RunResult> {
    const driver = this.#driver;
    const monitors = this.#monitors;

    yield* prepareProcesses(driver, this.#faults.supervisor, monitors);
    if (!driver.isRunning()) return this.#result(null);

    this.#faultPhase.schedule(driver, this.#faults);
    bootAll(driver.world, this.#suite);
    yield* this.#faultPhase.play(driver, monitors);

    let exemption: string | null = null;
    if (driver.isRunning() && monitors.needsHeal) {
      const convergence = new Convergence(this.#suite, this.#scenario, driver, monitors);
      exemption = yield* convergence.healAndWait(this.#faults);
    }

    if (driver.isRunning()) monitors.checkAtEnd();
    monitors.preferSafetyViolation();
    return this.#result(exemption);
  }

  /**
   * Builds the result of a run that has ended. Empty optional fields are left out.
   *
   * @param exemption the reason why the system did not have to converge, or null
   */
  #result(exemption: string | null): RunResult {
    const suite = this.#suite;
    const scenario = this.#scenario;
    const monitors = this.#monitors;
    const { world } = this.#driver;
    const clients = monitors.clients?.tally();
    const remarks = [
      ...(suite.remarks?.(scenario) ?? []),
      ...(monitors.clients?.remarks?.() ?? []),
      ...remarksOnComponent(suite, scenario),
      ...remarksOnTolerated(scenario),
      ...monitors.remarks(),
      ...this.#faultPhase.remarks(monitors),
    ];
    const obligations = joinCounts([
      monitors.obligations(),
      suite.obligationsOf?.(scenario),
      suite.expectsMessages ? countOf("message/received", "", Number(world.hasDelivered)) : undefined,
    ]);
    const missed = this.#faultPhase.missedActions(world, this.#faults);
    const faultCounts: Record<string, number> = {};
    for (const [kind, count] of world.faultCounts) faultCounts[kind] = count;
    // A walk has few steps, and spreading the optional fields would take as long as several of them.
    const result: Draft<RunResult> = {
      verdict: monitors.verdict(),
      hash: world.hash.digest(),
      events: world.events,
      virtualUs: world.now,
      reached: [...monitors.reached].sort(),
      faultCounts,
      coverage: world.coverage.table(),
      excuse: exemption,
      choices: this.#driver.choices(),
    };
    if (monitors.exemptObjects.length > 0) result.exemptObjects = monitors.exemptObjects;
    if (missed.length > 0) result.missed = missed;
    if (clients !== undefined) result.clients = clients;
    if (remarks.length > 0) Object.assign(result, remarkFieldsOf(remarks));
    if (obligations !== undefined) {
      result.obligations = obligations;
      const doubts = countsBySubject(obligations, "property/undoubted");
      if (Object.keys(doubts).length > 0) result.doubts = doubts;
    }
    return result;
  }
}

/**
 * Returns the id of a request of the workload.
 *
 * @param index the index of the operation in the workload
 * @param number the index of the request among that operation's requests, from 0
 */
export function requestId(index: number, number: number): RequestId {
  return number === 0 ? `op${index}` : `op${index}.${number}`;
}
