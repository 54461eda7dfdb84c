import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { KubeletHarness, real, spec } from "./kubelet/testing.ts";
import { stopsAreNotLate } from "./stops-are-not-late.ts";

test("a pod is terminated at its deadline, and when it is deleted", () => {
  const harness = () =>
    new KubeletHarness(stopsAreNotLate, { activeDeadlineSeconds: 5 }).report({ startTime: "2026-01-01T00:00:00Z" });
  expect(harness().tick(4).violated).toBeNull();
  expect(harness().tick(6).violated).toBe("kubelet-1 does not terminate pod default/web, which is past its deadline");
  expect(harness().pod({ deleting: true }).tick(1).violated).toMatch(/shows as deleted/);
});

test("a container with a new image is stopped", () => {
  const harness = () => new KubeletHarness(stopsAreNotLate).runs(real("main", { image: "web:0" }));
  expect(harness().ask("stopContainer", { containerId: "main" }).tick(1).violated).toBeNull();
  expect(harness().tick(1).violated).toMatch(/does not stop container main .* for its new image/);
});

test("containers without a pod are found by the next housekeeping", () => {
  const harness = () => new KubeletHarness(stopsAreNotLate, null).runs(real("main"));
  expect(harness().tick(1, 2).violated).toBeNull();
  expect(harness().tick(1, 4).violated).toMatch(/which has no pod/);
});

test("a container is stopped after its postStart hook has failed", () => {
  const hooked = (kind: string) =>
    new KubeletHarness(stopsAreNotLate).runs(real("main")).ask("postStart", { containerId: "main" }).answer({ kind });
  expect(hooked("done").tick(1).violated).toBeNull();
  expect(hooked("error").tick(1).violated).toMatch(/for its failed postStart hook/);
});

test("the main containers of a terminating pod stop together, before its sidecars", () => {
  const stopsMain = (podSpec: Loose) =>
    new KubeletHarness(stopsAreNotLate, podSpec)
      .runs(real("main"), real("other"))
      .worker({ phase: "terminating" })
      .ask("stopContainer", { containerId: "main" })
      .tick(1).violated;
  expect(stopsMain({ initContainers: [spec("other", { restartPolicy: "Always" })] })).toBeNull();
  expect(stopsMain({ containers: [spec("main"), spec("other")] })).toMatch(/container other .* together with/);
});

test("a worker notices a shorter grace period and a new spec", () => {
  const ignoring = (change: Loose) => {
    const run = new KubeletHarness(stopsAreNotLate);
    const { workers } = run.state;
    return run.pod(change).step({ workers }).tick(1).violated;
  };
  expect(ignoring({ metadata: { labels: { a: "b" } } })).toBeNull();
  expect(ignoring({ metadata: { deletionGracePeriodSeconds: 1 } })).toMatch(/does not notice the new grace period/);
  expect(ignoring({ spec: { activeDeadlineSeconds: 50 } })).toMatch(/does not notice the change of pod default\/web/);
});

test("a worker waits only for a call that is in progress and within its timeout", () => {
  const asked = (kind: string, fields: Loose) =>
    new KubeletHarness(stopsAreNotLate, {}, { runtimeRequestTimeoutUs: 10_000_000 }).ask(kind, fields).tick(1);
  expect(asked("runPodSandbox", {}).tick(10).violated).toBeNull();
  expect(asked("runPodSandbox", {}).tick(11).violated).toMatch(/does not give up the call runPodSandbox/);
  expect(asked("stopContainer", { containerId: "main", graceUs: 5_000_000 }).tick(15).violated).toBeNull();
  expect(asked("postStart", { containerId: "main" }).tick(500).violated).toBeNull();
  expect(new KubeletHarness(stopsAreNotLate).worker({ calls: ["9"] }).tick(1).violated).toMatch(/its call has ended/);
});
