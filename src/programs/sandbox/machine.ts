import type { Machine } from "../../../models/kernel/index.ts";
import { GoProcess } from "./go/process.ts";
import { nodeProgram, type ProgramTypes } from "./node/machine.ts";
import { runsGo } from "./node/program-config.ts";

/** The simulator machine that runs a Go or Node program. The two kinds differ only in how a process starts. */
export const programMachine: Machine<ProgramTypes> = {
  ...nodeProgram,
  boot(records, config, reading) {
    if (!runsGo(config)) return nodeProgram.boot(records, config, reading);
    return new GoProcess(config, reading, { records, hostBoots: reading.hostBoots }).boot();
  },
};
