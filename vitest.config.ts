import process from "node:process";
import { defineConfig } from "vitest/config";
import { SkipReporter } from "./test/skip-reporter.ts";

/** Tests that must not find what another file has loaded, because they replace a module. */
const ALONE = ["src/cli/bugs.test.ts"];
/** Slow tests that start processes, browsers or servers. */
const END_TO_END = "{src,models,properties,scenarios,test,upstream}/**/*.e2e.test.ts";
const TESTS = "{src,models,properties,scenarios,test,upstream}/**/*.test.ts";

export default defineConfig({
  // Examples import seatrial by its name.
  resolve: { tsconfigPaths: true },
  test: {
    reporters: ["default", new SkipReporter(process.env["SEATRIAL_TEST_STRICT"] === "1")],
    testTimeout: 60_000,
    provide: { isCounting: process.argv.includes("--coverage") },
    // By default, one processor is left to others: with two, only one would work.
    maxWorkers: "100%",
    projects: [
      // Files share the modules that they load: nothing has state of its own, and loading takes longer than most tests.
      { extends: true, test: { name: "all", include: [TESTS], exclude: [...ALONE, END_TO_END], isolate: false } },
      { extends: true, test: { name: "alone", include: ALONE } },
      {
        extends: true,
        test: {
          name: "e2e",
          include: [END_TO_END],
          globalSetup: "test/e2e-setup.ts",
          testTimeout: 180_000,
          hookTimeout: 600_000,
        },
      },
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
