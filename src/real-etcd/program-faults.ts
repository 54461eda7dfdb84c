import { inTimeOrder } from "../engine/generators/arbitrary.ts";
import { type FaultContext, faultArbitrary } from "../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import { type StoreScenario, serverIdsOf } from "../raft-suites/store/scenario.ts";

const OF_PROCESSES = ["fullDisk", "diskError", "terminate"] as const;
/** Only members have TCP connections, so a lone one has none. */
const OF_CLUSTERS = ["rollingRestart", "reset", "halfOpen"] as const;

/** Adds faults that need a program: failed file calls, SIGTERM and broken TCP connections. It must come last. */
export function withProgramFaults(scenario: StoreScenario): Arbitrary<StoreScenario> {
  const { system, phases } = scenario;
  const processes = serverIdsOf(system);
  const target = fc.constantFrom("leader", ...processes);
  const context: FaultContext = {
    chaosMs: phases.chaosMs,
    electionTimeoutMs: system.config.electionTimeoutMs,
    processes,
    target,
    diskTarget: target,
    points: [{ effect: "persist", detail: "file write" }],
    clockRates: [],
  };
  const kinds = [...OF_PROCESSES, ...(processes.length > 1 ? OF_CLUSTERS : [])];
  return fc
    .array(fc.oneof(...kinds.map((kind) => faultArbitrary(kind, context))), { minLength: 1, maxLength: 3 })
    .map((faults) => ({ ...scenario, faults: inTimeOrder([...scenario.faults, ...faults], phases.chaosMs) }));
}
