// Apart from machine.ts, so that a thread that runs no program does not load the sandbox.
import type { ProgramConfig } from "./machine.ts";

/** Whether a process runs a program, and so needs Node. */
export function isProgramConfig(config: unknown): config is ProgramConfig {
  return typeof config === "object" && config !== null && "program" in config && "root" in config;
}

/** Whether the program is a module that was built from Go. */
export function runsGo({ program }: Pick<ProgramConfig, "program">): boolean {
  return program.endsWith(".wasm");
}
