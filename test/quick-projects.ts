/** Settings of the two projects that run quick test files: without their long cases, and with them. */
import { readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { filesBelow } from "../src/os/files.ts";

const TOP = fileURLToPath(new URL("..", import.meta.url));

/** The options of Node.js for the quick tests. Most of their code runs too briefly to repay its optimization. */
export const QUICK_EXEC_ARGV: string[] = process.versions.node.startsWith("20.")
  ? [
      "--interrupt-budget=1000000",
      "--max-inlined-bytecode-size-cumulative=120",
      "--no-flush-bytecode",
      "--min-semi-space-size=32",
      "--max-semi-space-size=32",
      "--expose-internals",
      "--import",
      new URL("in-thread-imports.mjs", import.meta.url).href,
    ]
  : ["--import", new URL("native-imports.mjs", import.meta.url).href];

/**
 * Returns the quick test files that import long-cases.ts.
 *
 * @throws if another file imports it, because no project would run those cases
 */
export function filesWithLongCases(folders: readonly string[]): string[] {
  const files = folders
    .flatMap((folder) => [...filesBelow(join(TOP, folder))])
    .filter((file) => file.endsWith(".ts") && /\/long-cases\.ts";/.test(readFileSync(file, "latin1")))
    .map((file) => relative(TOP, file).replaceAll(sep, "/"));
  const other = files.find((file) => !/(?<!\.e2e)\.test\.ts$/.test(file));
  if (other !== undefined) throw new Error(`${other}: only a quick test file may import test/long-cases.ts`);
  return files;
}
