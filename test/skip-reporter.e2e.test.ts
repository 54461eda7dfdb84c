import { spawnSync } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { afterAll, expect, test } from "vitest";
import { PROJECT_ROOT } from "../src/runner/loader/project.ts";
import { Reports } from "./cli.ts";

const project = new Reports();
afterAll(() => project.remove());

const helper = (name: string) => JSON.stringify(join(PROJECT_ROOT, "test", name));
symlinkSync(join(PROJECT_ROOT, "node_modules"), project.at("node_modules"));
writeFileSync(
  project.at("vitest.config.mts"),
  `import { SkipReporter } from ${helper("skip-reporter.ts")};
   export default { cacheDir: "cache", test: { reporters: [new SkipReporter(process.env.STRICT === "1")] } };`,
);
writeFileSync(
  project.at("allowed.test.ts"),
  `import { test } from "vitest";
   import { describeWithData } from ${helper("data.ts")};
   describeWithData("tables", "kubernetes", (data) => void data.json("none.json"));
   test("slow", ({ skip }) => skip("SEATRIAL_UPSTREAM=1 runs it: it is slow"));`,
);
writeFileSync(
  project.at("browser.test.ts"),
  `import { describe, test } from "vitest";
   describe.skipIf(true)("pages", () => { test("one", () => {}); test("two", () => {}); });`,
);

function vitest(file: string, strict: "0" | "1") {
  const env = { ...process.env, STRICT: strict, SEATRIAL_TEST_DATA: project.at("data") };
  const args = [join(PROJECT_ROOT, "node_modules", "vitest", "vitest.mjs"), "run", file];
  return spawnSync(process.execPath, args, { cwd: project.path, env, encoding: "utf8" });
}

test("missing data and tests on request are named, and pass even a strict run", () => {
  const { status, stdout } = vitest("allowed", "1");
  expect(stdout).toContain(
    `Skipped 1 test: no test data in ${project.at("data", "kubernetes")} (set SEATRIAL_TEST_DATA)\n  in allowed.test.ts`,
  );
  expect(stdout).toContain("Skipped 1 test: SEATRIAL_UPSTREAM=1 runs it");
  expect(status).toBe(0);
});

test.each([
  ["0", 0, "Skipped 2 tests"],
  ["1", 1, "FAILED: must not skip 2 tests"],
] as const)("any other skip with strict=%s gives status %i", (strict, expected, line) => {
  const { status, stdout } = vitest("browser", strict);
  expect(stdout).toMatch(new RegExp(`${line}: .*\n  in browser.test.ts`));
  expect(status).toBe(expected);
});
