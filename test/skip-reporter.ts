/** Ends the output of vitest with the skipped tests and the reasons. */
import process from "node:process";
import type { Reporter, TestModule, TestRunEndReason, Vitest } from "vitest/node";
import { pluralize } from "../src/engine/narration/numbers.ts";
import { NO_DATA } from "./data-folder.ts";

/** The reason of a test that was skipped by `skipIf` or `.skip`, which take none. */
const NO_REASON = "a condition in the test file, such as a missing Chromium or Redis";

/** A test that runs only on request names the variable that turns it on, as in `SEATRIAL_UPSTREAM=1 runs it`. */
const ON_REQUEST = /^SEATRIAL_\w+=1 runs it/;

export class SkipReporter implements Reporter {
  readonly #isStrict: boolean;
  #vitest!: Vitest;

  /**
   * @param isStrict whether a skipped test fails the run, unless it runs only on request, or lacks the test data while
   *   SEATRIAL_TEST_DATA is not set
   */
  constructor(isStrict: boolean) {
    this.#isStrict = isStrict;
  }

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunEnd(modules: readonly TestModule[], _errors: unknown, end: TestRunEndReason): void {
    const { config, logger } = this.#vitest;
    // Vitest also marks tests as skipped that a filter left out, or whose setup failed.
    const hasOtherSkips = config.testNamePattern !== undefined || end !== "passed";
    for (const [reason, files] of skippedFiles(modules)) {
      if (reason === NO_REASON && hasOtherSkips) continue;
      const isRefused = this.#isStrict && !reason.startsWith(NO_DATA) && !ON_REQUEST.test(reason);
      const where = [...new Set(files)].sort().join(", ");
      logger.log(`${isRefused ? "FAILED: must not skip" : "Skipped"} ${pluralize(files.length, "test")}: ${reason}`);
      logger.log(`  in ${where}`);
      if (isRefused) process.exitCode = 1;
    }
  }
}

/** For each reason, the file of each test that was skipped for it. */
function skippedFiles(modules: readonly TestModule[]): ReadonlyMap<string, readonly string[]> {
  const byReason = new Map<string, string[]>();
  for (const module of modules)
    for (const test of module.children.allTests()) {
      const result = test.result();
      if (result.state !== "skipped") continue;
      const reason = result.note ?? NO_REASON;
      byReason.set(reason, [...(byReason.get(reason) ?? []), module.relativeModuleId]);
    }
  return byReason;
}
