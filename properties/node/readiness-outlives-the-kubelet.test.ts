import { expect, test } from "vitest";
import { exited, KubeletHarness, real, S, shown, spec } from "./kubelet/testing.ts";
import { readinessOutlivesTheKubelet } from "./readiness-outlives-the-kubelet.ts";

/** A kubelet that has just started finds a pod that the API shows as ready. */
function restarted(ageSeconds: number): KubeletHarness {
  const containers = [spec("main", { readinessProbe: { failureThreshold: 2 } })];
  return new KubeletHarness(readinessOutlivesTheKubelet, null)
    .pod({ ready: true, spec: { containers }, status: { containerStatuses: [shown("main")] } })
    .runs(real("main", { startedAt: -ageSeconds * S }));
}

const reports = (run: KubeletHarness, ready: boolean) => run.report({ containerStatuses: [shown("main", { ready })] });

test("a restart of the kubelet makes only young containers unready", () => {
  expect(reports(restarted(11), true).violated).toBeNull();
  expect(reports(restarted(9), false).violated).toBeNull();
  expect(reports(restarted(11), false).violated).toBe(
    "kubelet-1 reports container main of pod default/web as not ready, but it was ready and nothing has happened to it since",
  );
});

test("a container becomes unready when it ends, or after enough failed probes", () => {
  const ready = () => reports(restarted(11), true);
  expect(reports(ready().runs(exited("main", 1)), false).violated).toBeNull();
  expect(reports(ready().probed("main", "readiness", false, false), false).violated).toBeNull();
  expect(reports(ready().probed("main", "readiness", false), false).violated).not.toBeNull();
});

test("a container of an unready pod needs a probe to become ready, however old it is", () => {
  const unready = () =>
    new KubeletHarness(readinessOutlivesTheKubelet, { containers: [spec("main", { readinessProbe: {} })] }).runs(
      real("main", { startedAt: -11 * S }),
    );
  expect(reports(unready().probed("main", "readiness", true), true).violated).toBeNull();
  expect(reports(unready(), true).violated).toMatch(/neither a probe nor the API says so/);
});
