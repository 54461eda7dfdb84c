import { expect, test } from "vitest";
import { KubeletHarness, real, spec } from "./kubelet/testing.ts";
import { stopsHaveAReason } from "./stops-have-a-reason.ts";

test("a container is stopped after enough failed probes in a row", () => {
  const stopped = (...outcomes: boolean[]) =>
    new KubeletHarness(stopsHaveAReason, { containers: [spec("main", { livenessProbe: { failureThreshold: 2 } })] })
      .runs(real("main"))
      .probed("main", "liveness", ...outcomes)
      .ask("stopContainer", { containerId: "main" }).violated;
  expect(stopped(false, false)).toBeNull();
  expect(stopped(false, true, false)).toBe("kubelet-1 stops container main of pod default/web without a reason");
});

test("a pod terminates when it is deleted, or at its deadline", () => {
  const phase = "terminating";
  expect(new KubeletHarness(stopsHaveAReason).pod({ deleting: true }, { phase }).violated).toBeNull();
  expect(new KubeletHarness(stopsHaveAReason).worker({ phase }).violated).toMatch(
    /terminates pod default\/web without a reason/,
  );
  const late = { phase, verdict: { reason: "DeadlineExceeded" }, startTime: "2026-01-01T00:00:00Z" };
  const failed = (seconds: number) =>
    new KubeletHarness(stopsHaveAReason, { activeDeadlineSeconds: 5 }).after(seconds).worker(late).violated;
  expect(failed(5)).toBeNull();
  expect(failed(4)).toMatch(/before its deadline/);
});
