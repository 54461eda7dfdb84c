import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { KubeletHarness, real, spec } from "./kubelet/testing.ts";
import { probesKeepTheirTimes } from "./probes-keep-their-times.ts";

const livenessProbe = { initialDelaySeconds: 3, periodSeconds: 2, timeoutSeconds: 4 };
const harness = (more: Loose = {}) =>
  new KubeletHarness(probesKeepTheirTimes, { containers: [spec("main", { livenessProbe, ...more })] }).runs(
    real("main"),
  );
const probe = (run: KubeletHarness) => run.ask("probe", { containerId: "main", probe: "liveness" });
const probed = () => probe(harness().after(3)).answer({ kind: "probed", success: true });

test("a probe waits for its initial delay, its period and the startup probe", () => {
  expect(probe(probed().after(2)).violated).toBeNull();
  expect(probe(harness().after(2)).violated).toBe(
    "kubelet-1 makes the liveness probe of container main of pod default/web only 2 s after its start",
  );
  expect(probe(probed().after(1)).violated).toMatch(/only 1 s after the last one/);
  expect(probe(harness({ startupProbe: {} }).after(3)).violated).toMatch(/before its startup probe has passed/);
});

test("a probe is not late", () => {
  expect(probed().tick(2).violated).toBeNull();
  expect(probed().tick(3).violated).toMatch(/is late with the liveness probe/);
  expect(harness().tick(2, 6).violated).toMatch(/is late/);
});

test("a probe fails exactly at its timeout", () => {
  const sent = () => probe(harness().after(3));
  expect(sent().after(4).answer().violated).toBeNull();
  expect(sent().after(1).answer().violated).toMatch(/gives up a probe .* after 1 s/);
  expect(sent().tick(5).violated).toMatch(/is late/);
});
