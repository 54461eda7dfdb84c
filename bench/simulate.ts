import { addRun, emptyTotals, scenarioOf } from "../src/engine/harness/campaign/campaign.ts";
import { runScenario } from "../src/engine/harness/run/run.ts";
import type { Scenario } from "../src/engine/harness/suite/scenario.ts";
import type { AnySuite } from "../src/engine/harness/suite/suite.ts";
import type { RaftScenario } from "../src/raft-suites/raft/scenario.ts";
import { raftSuite } from "../src/raft-suites/raft/suite.ts";
import type { StoreScenario } from "../src/raft-suites/store/scenario.ts";
import { storeSuite } from "../src/raft-suites/store/suite.ts";

/** The figures of a campaign on one core. */
export interface SimulateFigures {
  readonly events: number;
  readonly runs: number;
  readonly seconds: number;
  readonly virtualSeconds: number;
  /** After a tenth of the events, and after all. */
  readonly early: Memory;
  readonly late: Memory;
}

/** In bytes. */
interface Memory {
  /** The size of the heap after a full collection. */
  readonly live: number;
  /** This also depends on how long V8 puts off its collections. */
  readonly resident: number;
}

/** Needs `node --expose-gc`. */
function memoryNow(): Memory {
  const resident = process.memoryUsage.rss();
  globalThis.gc!();
  const { heapUsed, external } = process.memoryUsage();
  return { live: heapUsed + external, resident };
}

/** Runs generated scenarios with 5 members of Raft. */
export function raftSimulate(events: number): SimulateFigures {
  return simulate(raftSuite, events, (generated) => {
    const scenario = generated as RaftScenario;
    const system = { ...scenario.system, voters: 5, learners: 0, spares: 0 };
    return { ...withoutStrangers(scenario, /"m[6-9]"/), system };
  });
}

/** Runs generated scenarios with 5 members of a store and 10 clients. */
export function storeSimulate(events: number): SimulateFigures {
  return simulate(storeSuite, events, (generated) => {
    const scenario = generated as StoreScenario;
    const system = { ...scenario.system, members: 5, clients: 10 };
    return { ...withoutStrangers(scenario, /"m[6-9]"/), system };
  });
}

/**
 * Runs generated scenarios with all properties, up to a number of events. The time includes generating
 * the scenarios and setting up the worlds.
 */
export function simulate(
  suite: AnySuite,
  events: number,
  adapt: (scenario: Scenario) => object,
  profile = suite.profiles["quick"]!,
): SimulateFigures {
  const plan = { seed: 1, profile };
  const sums = emptyTotals();
  const from = performance.now();
  let early: Memory | undefined;
  for (let run = 0; sums.events < events; run++) {
    addRun(sums, runScenario(suite, adapt(scenarioOf(suite, plan, run)) as Scenario));
    if (sums.events >= events / 10) early ??= memoryNow();
  }
  return {
    events: sums.events,
    runs: sums.runs,
    seconds: (performance.now() - from) / 1000,
    virtualSeconds: sums.virtualUs / 1e6,
    early: early!,
    late: memoryNow(),
  };
}

/** The scenario without the faults and operations that name processes it does not have. */
function withoutStrangers<S extends Pick<Scenario, "faults" | "workload">>(scenario: S, strangers: RegExp): S {
  const known = (action: object) => !strangers.test(JSON.stringify(action));
  return { ...scenario, faults: scenario.faults.filter(known), workload: scenario.workload.filter(known) };
}
