import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { type Loose, podOf } from "../cluster/testing.ts";
import { KubeletHarness, real, requesting } from "./kubelet/testing.ts";
import { refusalsAreDue } from "./refusals-are-due.ts";

const REFUSED = { phase: "terminating", cause: "rejected", verdict: { reason: "OutOfcpu" } };
const SAID = "kubelet-1 refuses pod default/late for lack of cpu, but its other pods leave enough";

/** A kubelet with 4 CPUs has a pod that requests some. */
const beside = (cpu: string, fields: Loose = {}) =>
  new KubeletHarness(refusalsAreDue, null).pod({ spec: requesting(cpu) }, fields);
const refuses = (run: KubeletHarness) => run.pod({ spec: requesting("2") }, REFUSED, "late").violated;

test("holds when the other pods request too much, or are still stopping", () => {
  expect(refuses(beside("3"))).toBeNull();
  expect(refuses(beside("3", { phase: "terminating", cause: "terminal" }).runs(real("main")))).toBeNull();
});

test("violated when there is room beside the running pods", () => {
  expect(refuses(beside("2"))).toBe(SAID);
  expect(refuses(beside("3", { phase: "terminated" }))).toBe(SAID);
  expect(refuses(beside("3", { phase: "terminating", cause: "terminal" }))).toBe(SAID);
});

test("after a restart, only running pods, and older pods that have not ended, count", () => {
  const listed = (creationTimestamp: string, phase = "Running", runtime: Loose = {}) => {
    const run = new KubeletHarness(refusalsAreDue, null);
    const { api } = run.state;
    const other = { uid: "a", pod: podOf("a", { phase, spec: requesting("3"), metadata: { creationTimestamp } }) };
    const pod = podOf("late", { spec: requesting("2"), metadata: { creationTimestamp: "2026-01-01T00:00:05Z" } });
    const late = { uid: "late", namespace: "default", name: "late", pod, ...REFUSED };
    const workers = [other, late].reduce((map, one) => mapSet(map, one.uid, one), emptyOrderedMap<Loose>());
    run.step({ api: { informers: [{ spec: { resource: "pods" }, synced: false }] } });
    return run.step({ api, workers, runtime: { ...run.state.runtime, ...runtime } }).violated;
  };
  expect(listed("2026-01-01T00:00:04Z")).toBeNull();
  expect(listed("2026-01-01T00:00:04Z", "Failed")).toBe(SAID);
  expect(listed("2026-01-01T00:00:06Z")).toBe(SAID);
  const pods = mapSet(emptyOrderedMap(), "a", { sandboxes: [{ state: "ready" }], containers: [] });
  expect(listed("2026-01-01T00:00:06Z", "Pending", { pods })).toBeNull();
});
