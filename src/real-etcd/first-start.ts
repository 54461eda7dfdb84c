/** Faults during the first start of a cluster, while its members create their files and elect the first leader. */
import { isMember, type StoreProcess, type StoreProperty } from "../../properties/store/store-property.ts";
import { weighted } from "../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import { memberIdsOf, type StoreScenario } from "../raft-suites/store/scenario.ts";

/** A member makes at most about this many writes, and fewer syncs, until the first election. */
const FILE_CALLS_MAX = 24;
/** New members wait for each other's answers before they create their logs, which takes a second for each peer. */
const CHAOS_MS_MIN = 5000;

const STOPS = [{ kind: "kill" }, { kind: "crash", torn: false }, { kind: "crash", torn: true }] as const;

const interruption = fc.record({
  stop: fc.constantFrom(...STOPS),
  detail: fc.constantFrom("file write", "file sync"),
  nth: fc.integer({ min: 1, max: FILE_CALLS_MAX }),
  edge: fc.constantFrom("before", "after"),
  downMs: fc.constantFrom(10, 200, 1500),
  victims: fc.constantFrom(1, 2, 5),
});

/** In about one scenario of six, stops some members at a file call of their first start. */
export function withFirstStartFaults(scenarios: Arbitrary<StoreScenario>): Arbitrary<StoreScenario> {
  return fc.tuple(scenarios, weighted([5, false], [1, true]), interruption).map(([scenario, isChosen, drawn]) => {
    if (!isChosen) return scenario;
    const { stop, downMs, victims, ...point } = drawn;
    const faults = memberIdsOf(scenario.system)
      .slice(0, victims)
      .map(
        (target): Fault => ({ ...stop, atMs: 0, target, downMs, on: { process: target, effect: "persist", ...point } }),
      );
    return {
      ...scenario,
      system: { ...scenario.system, coldStart: true },
      phases: { ...scenario.phases, chaosMs: Math.max(scenario.phases.chaosMs, CHAOS_MS_MIN) },
      faults: [...faults, ...scenario.faults],
    };
  });
}

/**
 * Other liveness properties fail too in a cluster that never starts, so this one must precede them. A known finding of
 * the first start lists only this property, and thus cannot explain a cluster that stops later.
 */
export const clusterStarts: StoreProperty = {
  id: "real/cluster-starts",
  kind: "eventually",
  summary: "A new cluster elects its first leader, even if its members were stopped during their first start.",
  source: "etcd#2877, etcd#12578",
  monitor() {
    let hadLeader = false;
    const observe = (process: StoreProcess) => {
      hadLeader ||= isMember(process) && process.state.raft.role === "leader";
    };
    return { onBoot: observe, onStep: observe, pending: () => (hadLeader ? null : "no member has ever been elected") };
  },
};
