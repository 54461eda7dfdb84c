import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { expect, onTestFinished, test, vi } from "vitest";
import { InstalledProject } from "../../test/package.ts";
import { catchInterrupts } from "./interrupt.ts";

test("an immediate repeat of a signal is the same interrupt, and a later one exits", () => {
  const exit = vi.spyOn(process, "exit").mockReturnValue(undefined as never);
  const now = vi.spyOn(performance, "now");
  const { signal, release } = catchInterrupts(() => {});
  const exitsAfter = (ms: number) => {
    now.mockReturnValue(ms);
    process.listeners("SIGINT").at(-1)!("SIGINT");
    return exit.mock.calls.length;
  };
  const exits = [5000, 5050, 7000].map(exitsAfter);
  release();
  vi.restoreAllMocks();
  expect([signal.aborted, exits]).toEqual([true, [0, 0, 1]]);
});

test("SIGTERM to npx alone interrupts the campaign, which prints its verdict", async () => {
  const project = await InstalledProject.create();
  const args = "--offline seatrial run raft --seed 1 --time 60s --workers 1 --no-corpus --verbose".split(" ");
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|VITEST)/.test(name)));
  const npx = spawn("npx", args, { cwd: project.path, env });
  onTestFinished(() => void npx.kill());
  let stdout = "";
  npx.stdout.on("data", (data) => (stdout += data));
  npx.stderr.on("data", (data) => String(data).includes("1 worker") && npx.kill("SIGTERM"));
  // The pipes close only when seatrial has ended too.
  await once(npx, "close");
  expect(stdout).toContain("UNDECIDED");
  expect(JSON.parse(project.read("reports/last-run.json")).stoppedBy).toBe("interrupt");
});
