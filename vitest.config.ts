import process from "node:process";
import { defineConfig } from "vitest/config";

/**
 * Tests that must not find what another file has loaded: one replaces a module, and a queue sends its workers every program that
 * the process has bundled.
 */
const ALONE = ["src/cli/bugs.test.ts", "src/cli/queue/queue.test.ts"];
const TESTS = "{src,models,properties,scenarios,upstream}/**/*.test.ts";

export default defineConfig({
  // Examples import seatrial by its name.
  resolve: { tsconfigPaths: true },
  test: {
    testTimeout: 60_000,
    provide: { isCounting: process.argv.includes("--coverage") },
    // By default, one processor is left to others: with two, only one would work.
    maxWorkers: "100%",
    projects: [
      // Files share the modules that they load: nothing has state of its own, and loading takes longer than most tests.
      { extends: true, test: { name: "all", include: [TESTS], exclude: ALONE, isolate: false } },
      { extends: true, test: { name: "alone", include: ALONE } },
    ],
    coverage: {
      provider: "v8",
      include: ["models/**/*.ts", "src/**/*.ts", "properties/**/*.ts"],
      exclude: ["**/*.test.ts", "src/bench/**"],
      reporter: ["text-summary", "html", "lcov"],
      reportsDirectory: "reports/coverage",
    },
  },
});
