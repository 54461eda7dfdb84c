/** The part of `seatrial` that runs unchanged Node and Go programs. A package loads it when a simulation needs it. */

import { withInputs } from "../api/inputs/recorder.ts";
import { withInvariants } from "../api/invariants/options.ts";
import { createSuite, type SimulationSuite } from "../api/simulate.ts";
import { deployedProgram } from "./deployed-program.ts";
import { programInputs } from "./inputs.ts";
import { checkProgramOptions } from "./options.ts";
import type { ProgramSimulation } from "./program.ts";
import type { ProgramTypes } from "./sandbox/node/machine.ts";

export { PROGRAM_FIELDS } from "./options.ts";
export { postgres } from "./sandbox/postgres/index.ts";
export { redis } from "./sandbox/redis/index.ts";

/** Checks the options of a simulation of a program, and creates its suite. */
export function programSuite(name: string, simulation: ProgramSimulation): SimulationSuite<ProgramTypes> {
  checkProgramOptions({ ...simulation });
  const { request } = simulation;
  const suite = createSuite(name, { ...deployedProgram(withInvariants(simulation)), ...(request && { request }) });
  return withInputs(suite, programInputs(suite, simulation));
}
