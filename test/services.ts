import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { createSuite } from "../src/api/simulate.ts";
import { FAULT_KINDS } from "../src/engine/simulator/faults.ts";
import { EVEN_NETWORK } from "../src/engine/simulator/testing.ts";
import { World } from "../src/engine/simulator/world.ts";
import { programSuiteDefinition } from "../src/programs/program.ts";
import type { ProgramTypes } from "../src/programs/sandbox/node/machine.ts";
import type { Service } from "../src/programs/sandbox/service.ts";

/** Writes a program for one test. It lies below this project, so that it finds its packages. */
export function writeProgram(source: string): string {
  const directory = mkdtempSync(join(import.meta.dirname, "../node_modules/.beside-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const program = join(directory, "program.ts");
  writeFileSync(program, source);
  return program;
}

/** Runs a program beside a service, which is called `db`, on a network without faults. */
export function startBeside(service: Service, source: string, nodes = 1, seed = 1) {
  const program = writeProgram(source);
  const suite = createSuite(
    "beside",
    programSuiteDefinition({ program, nodes, services: { db: service }, properties: [] }),
  );
  const world = new World<ProgramTypes>(suite.system({ seed } as never), {
    seed,
    network: EVEN_NETWORK,
    disk: { syncMinUs: 1000, syncJitterUs: 0, tailDoublingsMax: 0 },
    clock: { driftMax: 0, skewMaxUs: 0 },
    faultKinds: FAULT_KINDS,
  });
  const printed: string[] = [];
  world.observe([
    {
      onBoot: ({ id, state }) => void printed.push(...state.printed.map((line) => `${id}: ${line}`)),
      onStep: ({ id }, _before, { printed: lines }) => void printed.push(...lines.map((line) => `${id}: ${line}`)),
    },
  ]);
  world.start();
  return { world, printed };
}
