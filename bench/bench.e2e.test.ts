import { execFileSync } from "node:child_process";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

test("the benchmarks start, and print their figures", () => {
  const program = fileURLToPath(new URL("./bench.mjs", import.meta.url));
  expect(execFileSync(process.execPath, [program, "shrink"], { encoding: "utf8" })).toMatch(/ \d+ executions/);
});
