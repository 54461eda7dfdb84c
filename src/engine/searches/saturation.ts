/** Recognizes a system so small that a few runs show all that it does. */
import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "../checkers/property.ts";
import { scenarioOf } from "../harness/campaign/campaign.ts";
import { type RunResult, runScenario } from "../harness/run/run.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import { walksOf } from "./walks.ts";

/** The size of a sample: the steps of its walks, and its timed runs. */
const WALK_STEPS = 6000;
const TIMED_RUNS = 10;
/** A system with more different steps than this is not small. */
const STEPS_MAX = 100;
const SAMPLES_MAX = 3;

/**
 * Whether the walks and runs of fixed samples keep repeating the same few steps. A step is its input, its effects and
 * the states of all processes. The samples must also hold, reach all required properties, and set no timer.
 */
export function saturates(suite: AnySuite): boolean {
  const sightings = new Map<string, number>();
  const reached = new Set<string>();
  const observer: Property<MachineTypes> = {
    id: "saturation",
    kind: "sometimes",
    source: "",
    dependsOn: "memory",
    monitor({ processes, undecided }) {
      const see = ({ id, effects = [] }: (typeof processes)[number], input: unknown) => {
        if (sightings.size > STEPS_MAX) return undecided("the system is not small");
        if (effects.some(({ kind }) => kind === "setTimer")) return undecided("a rare timing may matter");
        // The ids of requests only count them.
        const visible = effects.map((effect) => (effect.kind === "reply" ? effect.response : effect));
        const step = JSON.stringify([id, input, visible, processes.map(({ state }) => state)], (_key, value) => {
          if (value instanceof Map || value instanceof Set) return [...value];
          if (Object(value) === value && !Array.isArray(value) && value.constructor !== Object)
            undecided("JSON may not show all of a state");
          return value;
        });
        sightings.set(step, (sightings.get(step) ?? 0) + 1);
      };
      return {
        onBoot: (process) => see(process, null),
        onStep: (process, _before, _after, input) => see(process, { ...input, now: 0, wall: 0, id: 0 }),
      };
    },
  };
  for (let seed = 1; seed <= SAMPLES_MAX; seed++) {
    for (const result of sampleOf(suite, observer, seed)) {
      if (result.verdict.kind !== "holds") return false;
      for (const id of result.reached) reached.add(id);
    }
    // The share of the steps that were seen once estimates the probability of a new one (the Good-Turing estimate).
    if ([...sightings.values()].every((count) => count > 1))
      return suite.properties.every(({ id, required }) => required !== true || reached.has(id));
  }
  return false;
}

function* sampleOf(suite: AnySuite, observer: Property<MachineTypes>, seed: number): Generator<RunResult> {
  const observed = { ...suite, properties: [...suite.properties, observer] };
  const plan = { profile: suite.profiles["quick"]!, seed };
  for (const { result } of walksOf(observed, scenarioOf(suite, plan, 0), WALK_STEPS, plan.profile.operationsMax))
    yield result;
  for (let run = 0; run < TIMED_RUNS; run++) yield runScenario(observed, scenarioOf(suite, plan, run));
}
