import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { KubeletHarness, shown } from "./kubelet/testing.ts";
import { podStatusesAreTrue } from "./pod-statuses-are-true.ts";

const TYPES = ["ContainersReady", "Ready", "Initialized", "PodReadyToStartContainers"];

function status(more: Loose = {}, lastTransitionTime = "2026-01-01T00:00:00Z"): Loose {
  const conditions = TYPES.map((type) => ({ type, status: "True", lastTransitionTime }));
  const addresses = { podIP: "10.0.0.2", hostIP: "192.168.0.1" };
  return {
    phase: "Running",
    observedGeneration: 1,
    conditions,
    containerStatuses: [shown("main")],
    ...addresses,
    ...more,
  };
}

const harness = (podSpec: Loose = {}) => new KubeletHarness(podStatusesAreTrue, podSpec);

test("the phase and the address follow from the containers and the sandbox", () => {
  expect(harness().report(status()).violated).toBeNull();
  expect(harness().report(status({ phase: "Pending" })).violated).toBe(
    'kubelet-1 reports pod default/web with the wrong phase: expected "Running", got "Pending"',
  );
  expect(harness().report(status({ podIP: "10.0.0.3" })).violated).toMatch(/the addresses 10.0.0.3/);
});

test("a pod whose containers have run is pending while an init container runs again, but not while a sidecar runs", () => {
  const again = status({ initContainerStatuses: [shown("init")] });
  const verdictWith = (more: Loose) =>
    harness({ initContainers: [{ name: "init", image: "web:1", ...more }] }).report(again).violated;
  expect(verdictWith({})).toMatch('phase: expected "Pending", got "Running"');
  expect(verdictWith({ restartPolicy: "Always" })).toBeNull();
});

test("a pod is ready only with all containers and gates", () => {
  const unready = { containerStatuses: [shown("main", { ready: false })] };
  expect(harness().report(status(unready)).violated).toMatch("condition ContainersReady: expected false, got true");
  expect(harness({ readinessGates: [{ conditionType: "gate" }] }).report(status()).violated).toMatch(
    "condition Ready: expected false, got true",
  );
});

test("a transition time changes only with its condition", () => {
  expect(harness().report(status()).after(5).report(status()).violated).toBeNull();
  expect(harness().report(status()).after(5).report(status({}, "2026-01-01T00:00:05Z")).violated).toMatch(
    /a transition time/,
  );
});

test("a condition may change and change back within one step", () => {
  const twice = (time: string) => harness().report(status()).after(5).report(status({}, time), 3).violated;
  expect(twice("2026-01-01T00:00:05Z")).toBeNull();
  expect(twice("2026-01-01T00:00:02Z")).toMatch(/a transition time/);
});

test("a pod keeps the phase and the reason with which the API shows its end", () => {
  const ended = () => harness().pod({ phase: "Failed", status: { reason: "Evicted" } }, { phase: "terminating" });
  expect(ended().report(status({ phase: "Failed", reason: "Evicted" })).violated).toBeNull();
  expect(ended().report(status({ phase: "Succeeded" })).violated).toMatch('phase: expected "Failed", got "Succeeded"');
  expect(ended().report(status({ phase: "Failed" })).violated).toMatch('reason: expected "Evicted", got nothing');
});
