import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { runtimesReportEveryEnd } from "./runtimes-report-every-end.ts";
import { containerOf } from "./testing.ts";

/** A container runs, and will exit with code 1 at time 5. */
const running = containerOf("web", { endsNow: 5, endsWith: 1 });
const exited = (exitCode: number) => [containerOf("web", { state: "exited", exitCode })];

function harness(runtime = "containerd"): ClusterHarness {
  const run = new ClusterHarness(runtimesReportEveryEnd);
  return run.step("runtime-1", { version: 1, containers: [running], config: { runtime, liveRestore: false } });
}

test("the end of a container has a version of its own", () => {
  expect(harness().step("runtime-1", { version: 2, containers: exited(1) }).violated).toBeNull();
  expect(harness().step("runtime-1", { containers: exited(1) }).violated).toBe(
    "runtime-1 does not report how container main of pod default/web has ended",
  );
});

test("a restarted runtime finds the containers that have exited or were lost", () => {
  const restarted = (state: Loose, runtime?: string) => harness(runtime).restart("runtime-1", state).violated;
  expect(restarted({ incarnation: 4 })).toBeNull();
  expect(restarted({ incarnation: 6, containers: exited(1) })).toBeNull();
  expect(restarted({ incarnation: 6 })).not.toBeNull();
  expect(restarted({ incarnation: 4 }, "docker")).not.toBeNull();
  expect(restarted({ incarnation: 4, hostBoots: 2, containers: exited(255) })).toBeNull();
  expect(restarted({ incarnation: 4, hostBoots: 2, containers: exited(0) })).not.toBeNull();
});

test("a runtime that dies before it has recorded a restart of its host handles that restart again", () => {
  const lost = { incarnation: 6, hostBoots: 2, containers: exited(255) };
  expect(harness().restart("runtime-1", lost).restart("runtime-1", lost).violated).toBeNull();
});
