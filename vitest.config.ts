import process from "node:process";
import { defineConfig } from "vitest/config";
import { SkipReporter } from "./test/skip-reporter.ts";

const FOLDERS = "{src,models,properties,scenarios,test,upstream,bench}";
/** Slow tests, and those that start processes, browsers or servers. */
const END_TO_END = `${FOLDERS}/**/*.e2e.test.ts`;

const isCounting = process.argv.includes("--coverage") || process.env["SEATRIAL_TEST_COVERAGE"] === "1";
/** The projects inherit the setting below, and vitest prefers that of a project to its command line. */
const hasWorkersOption = process.argv.some((word) => /^--max-?workers\b/i.test(word));

export default defineConfig({
  // Examples import seatrial by its name.
  resolve: { tsconfigPaths: true },
  test: {
    reporters: ["default", new SkipReporter(process.env["SEATRIAL_TEST_STRICT"] === "1")],
    testTimeout: 60_000,
    // The end-to-end tests remove some dozens of projects that have installed the package.
    teardownTimeout: 120_000,
    provide: { isCounting },
    // By default, one processor is left to others: with two, only one would work.
    ...(!hasWorkersOption && { maxWorkers: "100%" }),
    projects: [
      {
        extends: true,
        // Files share the modules that they load: nothing has state of its own, and loading takes longer than most tests.
        test: { name: "quick", include: [`${FOLDERS}/**/*.test.ts`], exclude: [END_TO_END], isolate: false },
      },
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
      enabled: isCounting,
      provider: "v8",
      include: ["models/**/*.ts", "src/**/*.ts", "properties/**/*.ts"],
      exclude: ["**/*.test.ts"],
      reporter: ["text-summary", "html", "lcov"],
      reportsDirectory: "reports/coverage",
    },
  },
});
