import { spawnSync } from "node:child_process";
import process from "node:process";
import { expect, test } from "vitest";

/** Runs a script after the start of a heartbeat, and returns its standard error. `block` stops the main thread. */
function stderrOf(script: string): string {
  const start = `
    import { setStatus, startHeartbeat, withoutHeartbeat } from "${new URL("./heartbeat.ts", import.meta.url).href}";
    const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    process.uptime = () => 0;
    startHeartbeat("starting", 100);`;
  const args = ["--import", "tsx", "--input-type=module", "--eval", start + script];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect([status, stdout], stderr).toEqual([0, ""]);
  return stderr;
}

test("a blocked main thread shows its status, except while it reports its own progress", () => {
  const stderr = stderrOf(`
    setStatus("computing");
    block(2500);
    withoutHeartbeat(() => { console.error("begin"); block(600); console.error("end"); });`);
  expect(stderr).toMatch(/(^\[\d+ s\] computing\n){2}/m);
  // At a constant rate, there would be 25 lines.
  expect(stderr.match(/computing/g)!.length).toBeLessThan(13);
  expect(stderr).toContain("begin\nend\n");
});
