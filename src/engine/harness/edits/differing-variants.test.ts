import { expect, test } from "vitest";
import type { Machine, MachineTypes, Step } from "../../../../models/kernel/index.ts";
import { raftSuite } from "../../../raft-suites/raft/suite.ts";
import { scenarioOf } from "../campaign/campaign.ts";
import type { AnySuite } from "../suite/suite.ts";
import { differingVariants } from "./differing-variants.ts";

const suite: AnySuite = raftSuite;
const plan = { suite: "raft", profile: raftSuite.profiles.smoke!, seed: 1, runs: 1, shard: { index: 0, of: 1 } };
const scenario = scenarioOf(suite, plan, 0);

/** The suite with other parts in the machine of its last process. */
function variant(partsOf: (machine: Machine<MachineTypes>) => Partial<Machine<MachineTypes>>): AnySuite {
  const system = suite.system(scenario);
  const last = system.processes.at(-1)!;
  const processes = system.processes.with(-1, { ...last, machine: { ...last.machine, ...partsOf(last.machine) } });
  return { ...suite, system: () => ({ ...system, processes }) };
}

const withSteps = (change: (step: Step<MachineTypes>) => Step<MachineTypes>) =>
  variant((machine) => ({ step: (state, input) => change(machine.step(state, input)) }));

test("names the variants whose machines would change the run, and no others", () => {
  const variants = {
    same: suite,
    copies: withSteps((step) => structuredClone(step)),
    effects: withSteps(({ state, effects }) => ({ state, effects: effects.filter(({ kind }) => kind !== "persist") })),
    state: withSteps(({ state, effects }) => ({ state: { ...(state as object), added: 1 }, effects })),
    boot: variant((machine) => ({ boot: (...given) => ({ ...machine.boot(...given), effects: [] }) })),
    disk: variant(({ disk }) => ({ disk: { ...disk, write: (durable) => durable } })),
    empty: variant(({ disk }) => ({ disk: { ...disk, empty: null } })),
    error: withSteps(() => {
      throw new Error("broken");
    }),
  };
  const differing = [...differingVariants(suite, scenario, new Map(Object.entries(variants)))];
  expect(differing.sort()).toEqual(["boot", "disk", "effects", "empty", "error", "state"]);
});
