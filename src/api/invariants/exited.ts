import { isProgramConfig, type ProgramState } from "../../engine/harness/suite/sandbox.ts";

/** Whether a process is a program that has exited. Until it is restarted, it counts as up, with its last exports. */
export function hasExited({ config, state }: { readonly config: unknown; readonly state: unknown }): boolean {
  return isProgramConfig(config) && (state as ProgramState).exitCode !== null;
}
