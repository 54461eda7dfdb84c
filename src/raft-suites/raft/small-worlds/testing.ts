/** Runs the searches of small worlds for tests. */
import type { Input, Step } from "../../../../models/kernel/index.ts";
import { explore } from "../../../engine/explorer/explore.ts";
import type { Exploration } from "../../../engine/explorer/types.ts";
import type { SmallWorld } from "../../../engine/harness/suite/small-worlds.ts";
import type { RaftSuiteTypes } from "../system.ts";

interface Probe {
  /** Replaces parts of the world's exploration. */
  readonly exploration?: Record<string, Exploration[keyof Exploration]>;
  /** Called for each distinct step within the bounds. */
  onStep?(before: RaftSuiteTypes["state"], input: Input<RaftSuiteTypes>, step: Step<RaftSuiteTypes>): void;
  goesOn?(this: void, states: number): boolean;
}

export function searchWith(world: SmallWorld, probe: Probe = {}): ReturnType<SmallWorld["search"]> {
  return world.search((options) => {
    const exploration = { ...options.exploration, ...probe.exploration };
    const system = options.system();
    const processes = system.processes.map(({ machine, ...process }) => {
      const step: typeof machine.step = (state, input) => {
        const made = machine.step(state, input);
        if (exploration.constraint!(made.state)) probe.onStep?.(state as never, input as never, made as never);
        return made;
      };
      return { ...process, machine: { ...machine, step } };
    });
    const limits = { bytesMax: 2 ** 30, statesMax: Number.POSITIVE_INFINITY, goesOn: probe.goesOn ?? (() => true) };
    return explore({ ...options, ...limits, exploration, system: () => ({ ...system, processes }) });
  });
}
