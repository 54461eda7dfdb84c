import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { exited, KubeletHarness, real, S, spec } from "./kubelet/testing.ts";
import { stopsKeepToTheGracePeriod } from "./stops-keep-to-the-grace-period.ts";

const deleted = (podSpec: Loose, ...names: string[]) =>
  new KubeletHarness(stopsKeepToTheGracePeriod, podSpec)
    .runs(...names.map((name) => real(name)))
    .pod({ spec: podSpec, deleting: true }, { phase: "terminating", cause: "deleted" });
const stop = (run: KubeletHarness, containerId: string, seconds: number) =>
  run.ask("stopContainer", { containerId, graceUs: seconds * S }).violated;

test("a container gets what its preStop hook has left of the grace period, and at least 2 s", () => {
  const hooked = () =>
    deleted({ containers: [spec("main", { lifecycle: { preStop: { sleep: { seconds: 5 } } } })] }, "main");
  const after = (seconds: number) => hooked().ask("preStop", { containerId: "main" }, 5).after(seconds);
  expect(stop(after(5), "main", 25)).toBeNull();
  expect(stop(after(29), "main", 2)).toBeNull();
  expect(stop(after(5), "main", 30)).toBe(
    "kubelet-1 stops container main of pod default/web with the wrong grace period in seconds: expected 25, got 30",
  );
  expect(stop(after(4), "main", 26)).toMatch(/during its preStop hook/);
  expect(stop(hooked(), "main", 30)).toMatch(/without its preStop hook/);
});

test("a preStop hook that takes no time need not be seen", () => {
  for (const preStop of [{ sleep: { seconds: 0 } }, { tcpSocket: { port: 80 } }])
    expect(stop(deleted({ containers: [spec("main", { lifecycle: { preStop } })] }, "main"), "main", 30)).toBeNull();
});

test("sidecars stop in reverse order, until the grace period is over", () => {
  const initContainers = ["one", "two"].map((name) => spec(name, { restartPolicy: "Always" }));
  const harness = () => deleted({ initContainers }, "one", "two");
  expect(stop(harness(), "two", 30)).toBeNull();
  expect(stop(harness().after(30), "one", 2)).toBeNull();
  expect(stop(harness(), "one", 30)).toMatch(/while container two still runs/);
});

test("a container that has survived the stop for its postStart hook gets the grace period of a failed probe", () => {
  const livenessProbe = { failureThreshold: 1, terminationGracePeriodSeconds: 4 };
  const survivor = () => {
    const run = new KubeletHarness(stopsKeepToTheGracePeriod, { containers: [spec("main", { livenessProbe })] });
    run.runs(real("main")).ask("postStart", { containerId: "main" }).answer({ kind: "error" });
    expect(stop(run, "main", 30)).toBeNull();
    return run.answer({ kind: "error" }).probed("main", "liveness", false);
  };
  expect(stop(survivor(), "main", 4)).toBeNull();
  expect(stop(survivor(), "main", 40)).toMatch("grace period in seconds: expected 30, got 40");
});

test("a sidecar that has failed its probe gets the pod's grace period if a failed init container ends the pod", () => {
  const livenessProbe = { failureThreshold: 1, terminationGracePeriodSeconds: 4 };
  const beside = (restartPolicy: string) => {
    const initContainers = [spec("side", { restartPolicy: "Always", livenessProbe }), spec("init", { restartPolicy })];
    const run = new KubeletHarness(stopsKeepToTheGracePeriod, { restartPolicy: "Always", initContainers });
    run.step({ runtime: { ...run.state.runtime, restartUnit: "container" } });
    return run.runs(real("side"), exited("init", 1)).probed("side", "liveness", false);
  };
  expect(stop(beside("Never"), "side", 30)).toBeNull();
  expect(stop(beside("OnFailure"), "side", 30)).toMatch("grace period in seconds: expected 4, got 30");
});

test("a preStop hook may take the whole grace period", () => {
  const containers = [spec("main", { lifecycle: { preStop: { exec: {} } } })];
  const given = (seconds: number) =>
    deleted({ containers }, "main").ask("preStop", { containerId: "main" }, seconds).violated;
  expect(given(30)).toBeNull();
  expect(given(29)).toMatch(/run for only 29 s/);
  expect(given(31)).toMatch(/outlast its grace period/);
});
