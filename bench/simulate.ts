import { addRun, emptyTotals, scenarioOf } from "../src/engine/harness/campaign/campaign.ts";
import { runScenario } from "../src/engine/harness/run/run.ts";
import type { Scenario } from "../src/engine/harness/suite/scenario.ts";
import type { AnySuite } from "../src/engine/harness/suite/suite.ts";
import type { RaftScenario } from "../src/raft-suites/raft/scenario.ts";
import { raftSuite } from "../src/raft-suites/raft/suite.ts";
import type { StoreScenario } from "../src/raft-suites/store/scenario.ts";
import { storeSuite } from "../src/raft-suites/store/suite.ts";
import type { Figure } from "./figures.ts";

const EVENTS = 10_000_000;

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
export function raftSimulate(): readonly Figure[] {
  return simulate("raft-simulate", raftSuite, EVENTS, (generated) => {
    const scenario = generated as RaftScenario;
    const system = { ...scenario.system, voters: 5, learners: 0, spares: 0 };
    return { ...withoutStrangers(scenario), system };
  });
}

/** Runs generated scenarios with 5 members of a store and 10 clients. */
export function storeSimulate(): readonly Figure[] {
  return simulate("store-simulate", storeSuite, EVENTS, (generated) => {
    const scenario = generated as StoreScenario;
    const system = { ...scenario.system, members: 5, clients: 10 };
    return { ...withoutStrangers(scenario), system };
  });
}

/**
 * Runs generated scenarios with all properties on one core, up to a number of events. The time includes generating
 * the scenarios and setting up the worlds.
 */
export function simulate(
  name: string,
  suite: AnySuite,
  events: number,
  adapt: (scenario: Scenario) => object,
  profile = suite.profiles["quick"]!,
): readonly Figure[] {
  const plan = { seed: 1, profile };
  const sums = emptyTotals();
  const from = performance.now();
  let early: Memory | undefined;
  for (let run = 0; sums.events < events; run++) {
    addRun(sums, runScenario(suite, adapt(scenarioOf(suite, plan, run)) as Scenario));
    if (sums.events >= events / 10) early ??= memoryNow();
  }
  const seconds = (performance.now() - from) / 1000;
  const late = memoryNow();
  const memory = (kind: keyof Memory) => {
    const growth = (late[kind] / early![kind] - 1) * 100;
    const note = `after ${events / 1e6} M events; after a tenth: ${Math.round(early![kind] / 2 ** 20)} MiB (${growth.toFixed(1)} %)`;
    return { value: late[kind] / 2 ** 20, unit: "MiB", note };
  };
  return [
    { name, value: sums.events / seconds, unit: "events/s", note: `${sums.runs} runs, all properties on` },
    { name: `${name} acceleration`, value: sums.virtualUs / 1e6 / seconds, unit: "virtual s/s", note: "the same runs" },
    { name: `${name} memory`, ...memory("resident") },
    { name: `${name} live heap`, ...memory("live") },
  ];
}

/** The scenario without the faults and operations that name a member beyond the fifth. */
function withoutStrangers<S extends Pick<Scenario, "faults" | "workload">>(scenario: S): S {
  const known = (action: object) => !/"m[6-9]"/.test(JSON.stringify(action));
  return { ...scenario, faults: scenario.faults.filter(known), workload: scenario.workload.filter(known) };
}
