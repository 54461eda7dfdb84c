import { spawnSync } from "node:child_process";
import process from "node:process";
import { expect, test } from "vitest";
import { compileScript } from "../../node/bundle.ts";

/** Makes the clock and the intervals of a process 200 times as fast. The clock begins at 0. */
const FAST_CLOCK = `
  const [start, repeat] = [performance.now(), setInterval];
  Date.now = () => 200 * (performance.now() - start);
  globalThis.setInterval = (work, ms) => repeat(work, ms / 200);`;

test("a build of six minutes prints only a few lines to a log", () => {
  const state = JSON.stringify({ label: "Building shop", startedMs: 0, compiled: 0, total: 9 });
  const build = [process.execPath, "--eval", 'console.error("net/http"); setTimeout(() => {}, 1800)'];
  const script = compileScript("../go/build/progress", ["", ""]);
  const args = ["--import", `data:text/javascript,${encodeURIComponent(FAST_CLOCK)}`, script, state, ...build];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect(JSON.parse(stdout)).toEqual({ hasFailed: false, compiled: 1, output: "" });
  const lines = stderr.trimEnd().split("\n");
  expect(lines.at(-1)).toMatch(/^Building shop: compiled 1 of at most 9 packages in \d{3,} s$/);
  // A line every four seconds would give 90.
  expect(lines.length).toBeLessThanOrEqual(6);
});
