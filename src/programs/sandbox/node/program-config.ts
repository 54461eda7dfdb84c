import { isProgramConfig as isProgramLocation } from "../../../engine/harness/sandbox.ts";
import type { ProgramConfig } from "./machine.ts";

/** Whether a process runs a program, and so needs Node. */
export function isProgramConfig(config: unknown): config is ProgramConfig {
  return isProgramLocation(config);
}

/** Whether the program is a module that was built from Go. */
export function runsGo({ program }: Pick<ProgramConfig, "program">): boolean {
  return program.endsWith(".wasm");
}
