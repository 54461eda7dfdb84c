import { checkMachineOptions, type Options } from "../api/options.ts";
import { rejectUnknownKind } from "../entries/simulate.ts";
import { checkClusterOptions } from "../kubernetes/operators/options.ts";
import { checkProgramOptions } from "../programs/options.ts";

/** Checks the options of any kind of simulation, and throws an error that names each wrong one. */
export function checkOptions(simulation: Options): void {
  if ("cluster" in simulation) checkClusterOptions(simulation);
  else if ("program" in simulation) checkProgramOptions(simulation);
  else if ("machine" in simulation || "machines" in simulation) checkMachineOptions(simulation);
  else rejectUnknownKind(simulation);
}
