import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { exited, KubeletHarness, shown, spec } from "./kubelet/testing.ts";
import { reasonsAreTrue } from "./reasons-are-true.ts";

const harness = () => new KubeletHarness(reasonsAreTrue, { containers: [spec("main")] });
const shows = (run: KubeletHarness, state: Loose, lastState?: Loose) =>
  run.report({ containerStatuses: [shown("main", { state, lastState })] });
const waiting = (reason: string) => ({ waiting: { reason } });
const CRASHED = { terminated: { exitCode: 1, reason: "Error" } };

test("an error is shown only after its call has failed, and until the container has started", () => {
  const failed = () => harness().ask("createContainer", { container: "main" }).answer({ kind: "error" });
  expect(shows(failed(), waiting("CreateContainerError")).violated).toBeNull();
  expect(shows(failed(), waiting("ErrImagePull")).violated).toBe(
    'kubelet-1 reports container main of pod default/web with the reason "ErrImagePull"',
  );
  const started = failed().ask("startContainer", { containerId: "main" }).answer({ kind: "done" });
  expect(shows(started, waiting("CreateContainerError")).violated).not.toBeNull();
});

test("a container that is due and does not start shows why", () => {
  const crashed = () => harness().runs(exited("main", 1));
  expect(shows(crashed(), waiting("CrashLoopBackOff"), CRASHED).tick(1).violated).toBeNull();
  expect(shows(crashed(), CRASHED).tick(1).violated).toMatch(/does not say why container main/);
});

test("only exit code 0 is Completed, and only a pod that has succeeded", () => {
  expect(shows(harness(), { terminated: { exitCode: 1, reason: "Completed" } }).violated).not.toBeNull();
  const conditions = [{ type: "Ready", status: "False", reason: "PodCompleted" }];
  expect(harness().report({ phase: "Succeeded", conditions }).violated).toBeNull();
  expect(harness().report({ phase: "Failed", conditions }).violated).toMatch(
    'reason for Ready: expected "PodFailed", got "PodCompleted"',
  );
});

test("a condition has the reason of its status and of the pod's phase, or none", () => {
  const violationOf = (phase: string, type: string, status: string, reason?: string) =>
    new KubeletHarness(reasonsAreTrue).report({ phase, conditions: [{ type, status, reason }] }).violated;
  const type = "AllContainersRestarting";
  expect(violationOf("Running", type, "False")).toBeNull();
  expect(violationOf("Running", type, "True", "RestartAllContainersStarted")).toBeNull();
  expect(violationOf("Failed", type, "False", "PodFailed")).toBeNull();
  expect(violationOf("Running", type, "False", "PodCompleted")).toMatch(`the wrong reason for ${type}`);
  expect(violationOf("Failed", type, "False")).toMatch(`the wrong reason for ${type}`);
  expect(violationOf("Running", "Ready", "True", "ContainersNotReady")).toMatch(
    'reason for Ready: expected nothing, got "ContainersNotReady"',
  );
});
