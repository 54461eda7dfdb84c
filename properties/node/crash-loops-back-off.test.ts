import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { crashLoopsBackOff } from "./crash-loops-back-off.ts";
import { containerOf, runs } from "./testing.ts";

const S = 1_000_000;

/** A container that has ended after a second, each time, and was made again after so long. */
function crashes(waitsUs: readonly number[], between: (run: ClusterHarness) => void = () => {}): string | null {
  const run = new ClusterHarness(crashLoopsBackOff).step("runtime-1", { config: { runtime: "containerd" } });
  let at = 100 * S;
  let attempt = 0;
  runs(run, "runtime-1", containerOf("a", { createdAt: at }));
  for (const waitUs of waitsUs) {
    const dead = containerOf("a", { attempt, createdAt: at, finishedAt: at + S, state: "exited", exitCode: 1 });
    at += S + waitUs;
    attempt += 1;
    between(runs(run, "runtime-1", dead));
    runs(run, "runtime-1", dead, containerOf("a", { attempt, createdAt: at }));
  }
  return run.violated;
}

test("holds when the first restart comes at once, and later ones wait", () => {
  expect(crashes([0, 10 * S, 20 * S])).toBeNull();
});

test("holds when a restarted kubelet has forgotten earlier restarts", () => {
  expect(crashes([0, 0], (run) => run.restart("kubelet-1", {}))).toBeNull();
});

test("violated by a second restart without a wait", () => {
  expect(crashes([0, 5 * S])).toBe(
    "restart 2 of container main of pod default/a at runtime-1 comes only 5000 ms after its end",
  );
});

test("violated by a wait that does not double", () => {
  expect(crashes([0, 10 * S, 10 * S])).toMatch(/^restart 3 /);
});

test("a backoff expires earlier if the clock was set back before the last restart", () => {
  const afterJump = (jumpUs: number) => {
    const run = new ClusterHarness(crashLoopsBackOff).step("runtime-1", { config: { runtime: "containerd" } });
    const made = (attempt: number, now: number) =>
      containerOf("a", { attempt, createdAt: now + jumpUs, startedAt: now + jumpUs, startedNow: now });
    runs(run, "runtime-1", containerOf("a", { state: "exited", finishedAt: 10 * S }), made(1, 10 * S));
    const dead = { ...made(1, 10 * S), state: "exited", finishedAt: 608 * S } as const;
    return runs(run, "runtime-1", dead, made(2, dead.finishedAt - jumpUs)).violated;
  };
  expect(afterJump(-3 * S)).toBeNull();
  expect(afterJump(0)).toMatch(/^restart 2 /);
});

test("a new image has a backoff of its own", () => {
  const run = new ClusterHarness(crashLoopsBackOff).step("runtime-1", { config: { runtime: "containerd" } });
  for (const [attempt, hash] of [
    [0, "old"],
    [2, "new"],
  ] as const) {
    const dead = containerOf("a", { attempt, hash, state: "exited", finishedAt: S });
    runs(run, "runtime-1", dead, containerOf("a", { attempt: attempt + 1, hash, createdAt: S }));
  }
  expect(run.violated).toBeNull();
});

test("a container whose kill the runtime has lost does not restart a second time", () => {
  const run = new ClusterHarness(crashLoopsBackOff).step("runtime-1", { config: { runtime: "containerd" } });
  const dead = containerOf("a", { state: "exited", finishedAt: S });
  for (const state of ["running", "exited", "running"] as const)
    runs(run, "runtime-1", dead, containerOf("a", { attempt: 1, createdAt: S, state }));
  expect(run.violated).toBeNull();
});
