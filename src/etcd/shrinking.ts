/**
 * Adapts shrinking to runs that take seconds. Most halves and quarters of a scenario have an action that its violation
 * needs, so removing those rarely succeeds. A violation usually needs only a few of etcd's features, however.
 */
import type { SlowShrinking } from "../engine/harness/suite.ts";
import type { StoreOperation, StoreScenario } from "../raft/suites/store/scenario.ts";
import { withMembers, withSpares } from "../raft/suites/store/simplify.ts";

/** Groups of operations that are removed together. Those that violations rarely need come first. */
const FEATURES: readonly (readonly StoreOperation["kind"][])[] = [
  ["get", "setRead", "timeToLive"],
  ["setAdd", "enqueue", "dequeue"],
  ["grant", "revoke", "keepAlive", "leaseHold", "lock", "campaign"],
  ["defragment", "moveLeader"],
  ["addMember", "promoteMember", "removeMember"],
  ["increment", "transfer"],
  ["watch"],
  ["txn"],
  ["delete"],
  ["compact", "compactTo"],
  ["put"],
];

export const SLOW_SHRINKING: SlowShrinking<StoreScenario> = {
  secondsMax: 600,
  guesses: [
    // A lone member makes all later trials cheaper.
    withLoneMember,
    (scenario) => (scenario.system.spares === undefined ? scenario : withSpares(scenario, 0)),
    (scenario) => ({ ...scenario, faults: [] }),
    withoutWatchLimits,
    ...FEATURES.map((kinds) => (scenario: StoreScenario) => ({
      ...scenario,
      workload: scenario.workload.filter(({ kind }) => !kinds.includes(kind)),
    })),
  ],
};

function withLoneMember(scenario: StoreScenario): StoreScenario {
  if (scenario.system.members === 1) return scenario;
  return withMembers({ ...scenario, phases: { ...scenario.phases, stayDown: [], stayApart: [] } }, 1);
}

function withoutWatchLimits(scenario: StoreScenario): StoreScenario {
  const { watchLimits, ...system } = scenario.system;
  return watchLimits === undefined ? scenario : { ...scenario, system };
}
