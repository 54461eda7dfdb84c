import { isProgramConfig, type ProgramTypes } from "../../programs/sandbox/node/machine.ts";

/** Whether a process is a program that has exited. Until it is restarted, it counts as up, with its last exports. */
export function hasExited({ config, state }: { readonly config: unknown; readonly state: unknown }): boolean {
  return isProgramConfig(config) && (state as ProgramTypes["state"]).exitCode !== null;
}
