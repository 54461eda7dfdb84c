/** Appends the duration of each test file to a table, which `.ci/run` keeps in `reports`. */
import { appendFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";

export class TimeReporter implements Reporter {
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
  }

  onTestModuleEnd(module: TestModule): void {
    const { collectDuration, duration } = module.diagnostic();
    appendFileSync(
      this.#file,
      `test file\t${module.relativeModuleId}\t${((collectDuration + duration) / 1000).toFixed(1)}\n`,
    );
  }
}
