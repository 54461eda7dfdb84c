/** How the CPU time of a program's run grows with the number of its appends to a file. */
import { createSuite } from "../../src/api/simulate.ts";
import { FAULT_KINDS } from "../../src/engine/simulator/faults.ts";
import { EVEN_NETWORK } from "../../src/engine/simulator/testing.ts";
import { World } from "../../src/engine/simulator/world.ts";
import { programSuiteDefinition } from "../../src/programs/program.ts";
import type { ProgramTypes } from "../../src/programs/sandbox/node/machine.ts";
import { cpuMsOf } from "../figures.ts";

const PROGRAMS = { Node: new URL("main.mjs", import.meta.url), Go: new URL(".", import.meta.url) };
const ENTRY_BYTES = "an entry\n".length;
const FEW = 5000;
const MANY = 10 * FEW;
const GROWTH_MAX = 12;
const REPETITIONS = 3;

/** Throws if ten times the appends take more than twelve times as long. */
export function diskGrowth() {
  return Object.entries(PROGRAMS).flatMap(([language, program]) =>
    ["fsync", "cache"].map((mode) => {
      const name = `${language} ${mode === "fsync" ? "with" : "without"} fsync`;
      const times = Array.from({ length: REPETITIONS }, () => [FEW, MANY].map((n) => appendMs(program, n, mode)));
      // The fastest repetition is the one that the compiler and other processes have disturbed least.
      const [few, many] = [0, 1].map((i) => Math.min(...times.map((pair) => pair[i]!))) as [number, number];
      const note = `${few.toFixed(0)} ms for ${FEW} appends, ${many.toFixed(0)} ms for ${MANY}`;
      if (many > GROWTH_MAX * few) throw new Error(`${name}: more than ${GROWTH_MAX} times as long: ${note}`);
      return { name, value: many / few, unit: "times", note };
    }),
  );
}

/** Returns the CPU time of the appends, and of a kill and a power failure after them. It excludes the program's start. */
function appendMs(program: URL, count: number, mode: string): number {
  const definition = programSuiteDefinition({ program, nodes: 1, args: [String(count), mode], properties: [] });
  const world = new World<ProgramTypes>(createSuite("appends", definition).system({ seed: 1 } as never), {
    seed: 1,
    network: EVEN_NETWORK,
    disk: { syncMinUs: 100, syncJitterUs: 0, tailDoublingsMax: 0 },
    clock: { driftMax: 0, skewMaxUs: 0 },
    faultKinds: FAULT_KINDS,
  });
  const printed: string[] = [];
  world.observe([{ onStep: (_process, _before, state) => void printed.push(...state.printed) }]);
  world.start();
  globalThis.gc!();
  const ms = cpuMsOf(1, () => {
    world.run(count * 10_000);
    world.kill("n1");
    world.losePower("n1", false);
  });
  if (printed.join() !== String(count * ENTRY_BYTES)) throw new Error(`${program} has printed "${printed.join("\n")}"`);
  return ms;
}
