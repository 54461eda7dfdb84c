import type { Property } from "../../src/engine/checkers/property.ts";
import type { ProcessView } from "../../src/engine/simulator/system.ts";
import type { ProgramTypes } from "../../src/programs/sandbox/node/machine.ts";
import type { Pair } from "./pair.ts";

const counterIsKept: Property<ProgramTypes> = {
  id: "the counter is kept",
  kind: "always",
  source: "a program finds the last value that it has reported as stored, or a later one",
  monitor({ violate }) {
    let highest = 0;
    const check = ({ state }: ProcessView<ProgramTypes>) => {
      const { found, stored = 0 } = state.exports?.state ?? {};
      highest = Math.max(highest, stored);
      if (found < highest) violate(`it finds ${found} after it has stored ${highest}`);
    };
    return { onBoot: check, onStep: check };
  },
};

/** @param mode a way of storing the counter in `testdata/disk` */
function pair(fault: Pair["fault"], mode: string, effect: string, options: object = {}): Pair {
  return {
    fault,
    effect,
    subjects: ["Node", "Go"],
    violation: /the-counter-is-kept: it finds/,
    simulation: ({ hasBug, subject }) => ({
      program: new URL(`./testdata/disk/${subject === "Go" ? "" : "counter.ts"}`, import.meta.url),
      nodes: 1,
      args: [mode, hasBug ? "bug" : "twin"],
      chaosMs: 2000,
      properties: [counterIsKept],
      ...options,
    }),
  };
}

/** The pairs for the disks of Node and Go programs. */
export const PROGRAM_DISK_PAIRS: readonly Pair[] = [
  pair("kill", "replace", "The process dies between two file calls."),
  pair("kill", "recovery", "The process dies again during its recovery."),
  pair("crash", "unsynced", "Unsynced writes are lost."),
  { ...pair("crash", "cache", "Unsynced writes that have outlived a kill are lost."), alongside: ["kill"] },
  pair("crash", "torn", "A write is torn at a sector boundary."),
  pair("crash", "pages", "The unsynced writes of a file reach the disk in any order."),
  pair("crash", "rename", "A rename is lost unless the directory was synced."),
  pair("crash", "names", 'With `fileSystem: "posix"`, a synced file loses its unsynced name.', { fileSystem: "posix" }),
  pair("crashByFile", "files", "Each file loses its unsynced writes independently."),
  pair("fullDisk", "write", "A write fails with `ENOSPC`."),
  pair("fullDisk", "short", "A write stores only its first bytes."),
  pair("diskError", "write", "A write fails with `EIO`."),
  pair("diskError", "read", "A read fails with `EIO`."),
  {
    ...pair("diskError", "retry", "An fsync fails, and the next one succeeds without storing the data."),
    alongside: ["crash"],
  },
  pair("corrupt", "bytes", "Stored bytes change."),
  pair("corrupt", "length", "A file is truncated."),
];
