/** The paths with which benchmarks start commands. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PROJECT_ROOT } from "../src/runner/files/project.ts";

/** The command `seatrial` of this checkout. */
export const SEATRIAL = join(PROJECT_ROOT, "src/cli/seatrial.mjs");

/** Creates a temporary folder. A `using` declaration removes it at the end of its block. */
export function scratchFolder() {
  return mkdtempDisposableSync(join(tmpdir(), "seatrial-bench-"));
}
