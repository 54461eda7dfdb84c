/**
 * Adapts shrinking to runs that take seconds. Most halves and quarters of a scenario have an action that its violation
 * needs, so removing those rarely succeeds. A violation usually needs only a few of etcd's features, however.
 */
import type { SlowShrinking } from "../engine/harness/suite/shrink-hooks.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import type { StoreOperation, StoreScenario } from "../raft-suites/store/scenario.ts";
import { withMembers, withSpares } from "../raft-suites/store/simplify.ts";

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

/** Groups of faults that are removed together, in the same order. */
const FAULT_GROUPS: readonly (readonly Fault["kind"][])[] = [
  ["fullDisk", "diskError", "terminate", "rollingRestart", "reset", "halfOpen", "slowDisk"],
  ["clog", "slow"],
  ["pause"],
  ["kill", "crash"],
];

/** The lengths of a long and of a short period under load, with some time for the violation. */
const LAST_PERIOD_MS = [3400, 1700];

export const SLOW_SHRINKING: SlowShrinking<StoreScenario> = {
  secondsMax: 600,
  guesses: [
    // A lone member makes all later trials cheaper.
    withLoneMember,
    (scenario) => (scenario.system.spares === undefined ? scenario : withSpares(scenario, 0)),
    (scenario) => ({ ...scenario, faults: [] }),
    ...LAST_PERIOD_MS.map((ms) => (scenario: StoreScenario) => withOnlyLast(scenario, ms)),
    withoutWatchLimits,
    ...FEATURES.map((kinds) => (scenario: StoreScenario) => ({
      ...scenario,
      workload: scenario.workload.filter(({ kind }) => !kinds.includes(kind)),
    })),
    ...FAULT_GROUPS.map((kinds) => (scenario: StoreScenario) => ({
      ...scenario,
      faults: scenario.faults.filter(({ kind }) => !kinds.includes(kind)),
    })),
    (scenario) => ({
      ...scenario,
      workload: scenario.workload.map((one) => ("count" in one ? { ...one, count: 1 } : one)),
    }),
  ],
};

/** Keeps the end of the fault phase, and moves it to the start. */
function withOnlyLast(scenario: StoreScenario, chaosMs: number): StoreScenario {
  const { workload, faults, phases } = scenario;
  const fromMs = phases.chaosMs - chaosMs;
  if (fromMs <= 0) return scenario;
  const moved = <T extends { readonly atMs: number }>(actions: readonly T[]) =>
    actions.filter(({ atMs }) => atMs >= fromMs).map((action) => ({ ...action, atMs: action.atMs - fromMs }));
  return { ...scenario, workload: moved(workload), faults: moved(faults), phases: { ...phases, chaosMs } };
}

function withLoneMember(scenario: StoreScenario): StoreScenario {
  if (scenario.system.members === 1) return scenario;
  return withMembers({ ...scenario, phases: { ...scenario.phases, stayDown: [], stayApart: [] } }, 1);
}

function withoutWatchLimits(scenario: StoreScenario): StoreScenario {
  const { watchLimits, ...system } = scenario.system;
  return watchLimits === undefined ? scenario : { ...scenario, system };
}
