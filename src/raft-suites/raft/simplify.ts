import {
  ELECTION_TIMINGS,
  fewerVoters,
  renameBy,
  simplerConfigs,
  withRenamed,
} from "../../engine/generators/simplify.ts";
import { decode } from "../../engine/harness/suite/schema.ts";
import { type RaftScenario, type RaftSystemSpec, SystemSchema } from "./scenario.ts";

/**
 * Yields simpler clusters for shrinking, the largest simplification first: fewer members, then options at their
 * defaults.
 */
export function* simplerSystems(scenario: RaftScenario): Iterable<RaftScenario> {
  for (const system of fewerMembers(scenario.system)) yield withSystem(scenario, system);
  if (Object.keys(scenario.system.overrides).length > 0)
    yield withSystem(scenario, { ...scenario.system, overrides: {} });
  const defaults = decode(SystemSchema, { voters: 1 }, "the defaults of a Raft cluster").config;
  for (const config of simplerConfigs(scenario.system.config, defaults, ELECTION_TIMINGS))
    yield withSystem(scenario, { ...scenario.system, config });
}

function* fewerMembers(system: RaftSystemSpec): Iterable<RaftSystemSpec> {
  for (const voters of fewerVoters(system.voters)) yield { ...system, voters };
  for (const list of ["learners", "spares"] as const)
    for (const count of [0, 1]) if (count < system[list]) yield { ...system, [list]: count };
}

/**
 * Returns a copy of the scenario that runs on the cluster `system`, for shrinking. Members are renamed so that each
 * keeps its position among the voters, learners or spares. Operations and faults that name a missing member are left
 * out.
 */
function withSystem(scenario: RaftScenario, system: RaftSystemSpec): RaftScenario {
  const renamed = new Map<string, string | null>();
  let kept = 0;
  for (const group of ["voters", "learners", "spares"] as const)
    for (let i = 0; i < scenario.system[group]; i++)
      renamed.set(`m${renamed.size + 1}`, i < system[group] ? `m${++kept}` : null);
  const rename = renameBy(renamed);
  const overrides = Object.entries(system.overrides).flatMap(([id, override]) => {
    const to = rename(id);
    return to === null ? [] : [[to, override] as const];
  });
  return { ...withRenamed(scenario, rename), system: { ...system, overrides: Object.fromEntries(overrides) } };
}
