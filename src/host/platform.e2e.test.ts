import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { runAlone } from "./alone.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-platform-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));

test("Node's own modules and globals do in a realm what they do in Node", () => {
  const program = pathOf("../../examples/packages/programs/built-ins.mjs");
  const { stdout, status } = spawnSync(process.execPath, [program], { encoding: "utf8" });
  expect(status).toBe(0);
  expect(runAlone(program)).toEqual({ printed: stdout, exitCode: 0, obstacle: null });
});

/** Runs a simulation on a Node whose `process.binding` is changed, as a later version might change it. */
function runOnChangedNode(change: string) {
  const preload = join(directory, "preload.cjs");
  writeFileSync(preload, `const { binding } = process; process.binding = (name) => { ${change} };`);
  const args = [pathOf("../cli/seatrial.mjs"), "run", pathOf("../../examples/replicated-table/simulation.ts")];
  // An empty directory has no mark of an earlier self-test.
  const env = { ...process.env, TMPDIR: directory };
  const options = { encoding: "utf8", cwd: directory, env } as const;
  return spawnSync(process.execPath, ["--require", preload, ...args, "--runs", "1", "--workers", "1"], options);
}

test.each([
  ["that keeps its sources to itself", 'throw new Error("No such module");', "the binding natives: No such module"],
  [
    "whose library needs a new binding",
    `const real = binding(name);
     const more = ";Socket.prototype.bind = () => internalBinding('udp_wrap').newCall();";
     return name === "natives" ? { ...real, dgram: real.dgram + more } : real;`,
    "Node's binding udp_wrap.newCall is missing",
  ],
])("a version of Node %s is refused", { timeout: 120_000 }, (_name, change, cause) => {
  const { status, stderr } = runOnChangedNode(change);
  expect(stderr).toContain(`programs cannot be simulated on Node ${process.versions.node}`);
  expect(stderr).toContain(cause);
  expect(status).toBe(2);
});
