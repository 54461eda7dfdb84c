import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { containerStatusesAreTrue } from "./container-statuses-are-true.ts";
import { exited, KubeletHarness, real, S, START, shown, spec } from "./kubelet/testing.ts";

const reported = (run: KubeletHarness, more: Loose = {}) => run.report({ containerStatuses: [shown("main", more)] });

test("a status has the state, exit code and restart count of its container", () => {
  const harness = (container: Loose) => new KubeletHarness(containerStatusesAreTrue).runs(container);
  const ended = {
    state: { terminated: { exitCode: 1, startedAt: START, finishedAt: START } },
    ready: false,
    started: false,
  };
  expect(reported(harness(exited("main", 1)), ended).violated).toBeNull();
  expect(reported(harness(exited("main", 2)), ended).violated).toMatch(/with exit code 1, but it has ended with 2/);
  expect(reported(harness(real("main", { attempt: 1 }))).violated).toMatch("restartCount: expected 1, got 0");
  expect(
    reported(harness(real("main")))
      .runs(exited("main", 1))
      .tick(1).violated,
  ).toBe("kubelet-1 reports container main of pod default/web as running, but it is not");
});

test("readiness changes at the thresholds", () => {
  const readinessProbe = { successThreshold: 2, failureThreshold: 2 };
  const after = (ready: boolean, ...outcomes: boolean[]) =>
    reported(
      new KubeletHarness(containerStatusesAreTrue, { containers: [spec("main", { readinessProbe })] })
        .runs(real("main"))
        .probed("main", "readiness", ...outcomes),
      { ready },
    ).violated;
  expect(after(true, true, true, false)).toBeNull();
  expect(after(true, true, false, true)).toMatch(/as ready, but it is not/);
  expect(after(false, true, true, false)).toMatch(/as not ready, but it is/);
});

test("a status has the start of its container, and the end of the one before", () => {
  const harness = (...containers: Loose[]) => new KubeletHarness(containerStatusesAreTrue).runs(...containers);
  expect(reported(harness(real("main", { startedAt: 2 * S }))).violated).toMatch(
    'startedAt: expected "2026-01-01T00:00:02Z", got "2026-01-01T00:00:00Z"',
  );
  const restarted = () => harness(exited("main", 1, { id: "old" }), real("main"));
  expect(reported(restarted(), { lastState: { terminated: { containerID: "docker://old" } } }).violated).toBeNull();
  expect(reported(restarted()).violated).toMatch(/without the end of its last run/);
});

test("a container of a terminating pod stays started", () => {
  const terminating = () =>
    reported(
      new KubeletHarness(containerStatusesAreTrue, { containers: [spec("main", { startupProbe: {} })] })
        .runs(real("main"))
        .probed("main", "startup", true),
    ).worker({ phase: "terminating" });
  expect(reported(terminating()).violated).toBeNull();
  expect(reported(terminating(), { started: false, ready: false }).violated).toMatch(/as not started/);
});

test("a container that does not exist counts a restart only when it is lost", () => {
  const waiting = (restartCount: number) => ({ state: { waiting: {} }, ready: false, started: false, restartCount });
  const harness = () => new KubeletHarness(containerStatusesAreTrue);
  expect(reported(harness().runs(), waiting(0)).violated).toBeNull();
  expect(reported(harness().runs(), waiting(1)).violated).toMatch("restartCount: expected 0, got 1");
  const lost = () => reported(reported(harness().runs(real("main"))).runs(), waiting(1));
  expect(lost().violated).toBeNull();
  expect(reported(lost(), waiting(2)).violated).toMatch("restartCount: expected 1, got 2");
});
