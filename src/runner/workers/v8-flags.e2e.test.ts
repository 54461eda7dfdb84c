import { spawnSync } from "node:child_process";
import process from "node:process";
import { expect, test } from "vitest";

// The callee is small enough for V8's default limit of inlining, but too large for a lowered one.
const OPTIMIZE = `
  function callee(x) { ${"x = (x * 3 + 1) | 0;".repeat(10)} return x; }
  function caller(x) { return callee(callee(x)) + callee(x + 1); }
  %PrepareFunctionForOptimization(callee);
  %PrepareFunctionForOptimization(caller);
  caller(1);
  %OptimizeFunctionOnNextCall(caller, "concurrent");
  caller(2);
`;

test("the flags can change while V8 optimizes a function in the background", () => {
  const script = `
    import { setOptimizationLimited } from ${JSON.stringify(new URL("./v8-flags.ts", import.meta.url).href)};
    import { claimProcess } from ${JSON.stringify(new URL("../../os/own-process.mjs", import.meta.url).href)};
    claimProcess();
    for (let round = 0; round < 300; round++) {
      new Function(${JSON.stringify(OPTIMIZE)} + round)();
      for (let i = 0; i < 100; i++) setOptimizationLimited(i % 2 === 0);
    }
  `;
  const args = ["--allow-natives-syntax", "--import", "tsx", "--input-type=module", "--eval", script];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect(status, stderr).toBe(0);
});
