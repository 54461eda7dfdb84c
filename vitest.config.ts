import process from "node:process";
import { defineConfig } from "vitest/config";
import { LongestFirst } from "./test/longest-first.ts";
import { END_TO_END_PROJECTS, FOLDERS } from "./test/projects.ts";
import { filesWithLongCases, QUICK_EXEC_ARGV } from "./test/quick-projects.ts";
import { QuietReporter } from "./test/quiet-reporter.ts";
import { SkipReporter } from "./test/skip-reporter.ts";
import { TimeReporter } from "./test/time-reporter.ts";

/** Slow tests, and those that start processes, browsers or servers. */
const END_TO_END = `${FOLDERS}/**/*.e2e.test.ts`;

/** Whether the tests measure coverage. */
const isCounting = process.argv.includes("--coverage") || process.env["SEATRIAL_TEST_COVERAGE"] === "1";
/** The projects inherit the setting below, and vitest prefers that of a project to its command line. */
const hasWorkersOption = process.argv.some((word) => /^--max-?workers\b/i.test(word));
/** The file that receives the duration of each test file. */
const timesFile = process.env["SEATRIAL_TEST_TIMES"];

/** Node.js imports the sources itself: through Vite, simulations take half as long again. */
const NATIVE_IMPORTS = !isCounting && {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: ["--import", new URL("test/native-imports.mjs", import.meta.url).href],
};
const E2E = { globalSetup: "test/e2e-setup.mjs", testTimeout: 600_000, hookTimeout: 600_000, maxConcurrency: 2 };

export default defineConfig({
  // Examples import seatrial by its name.
  resolve: { tsconfigPaths: true },
  test: {
    reporters: [
      new QuietReporter(),
      new SkipReporter(process.env["SEATRIAL_TEST_STRICT"] === "1"),
      ...(timesFile ? [new TimeReporter(timesFile)] : []),
    ],
    sequence: { sequencer: LongestFirst },
    testTimeout: 60_000,
    // Reports choose their replay commands by this variable, so every test starts as in a log.
    env: { TERM: "dumb" },
    // The end-to-end tests remove some dozens of projects that have installed the package.
    teardownTimeout: 120_000,
    provide: { isCounting },
    // By default, one processor is left to others: with two, only one would work.
    ...(!hasWorkersOption && { maxWorkers: "100%" }),
    projects: [
      {
        extends: true,
        // Files share the modules that they load: nothing has state of its own, and loading takes longer than most tests.
        test: {
          name: "quick",
          include: [`${FOLDERS}/**/*.test.ts`],
          exclude: [END_TO_END],
          isolate: false,
          ...(NATIVE_IMPORTS && { ...NATIVE_IMPORTS, execArgv: QUICK_EXEC_ARGV }),
        },
      },
      {
        extends: true,
        test: {
          name: "e2e-long-cases",
          include: filesWithLongCases(FOLDERS.slice(1, -1).split(",")),
          provide: { hasLongCases: true },
          isolate: false,
          ...NATIVE_IMPORTS,
        },
      },
      ...END_TO_END_PROJECTS.map(({ needsVite, ...project }) => ({
        extends: true as const,
        test: { ...project, ...E2E, ...(!needsVite && NATIVE_IMPORTS) },
      })),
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
