import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { admittedPodsFit } from "./admitted-pods-fit.ts";
import { KubeletHarness, requesting } from "./kubelet/testing.ts";

/** A kubelet with 4 CPUs admits a pod that requests 2. */
const admitsBeside = (cpu: string, fields: Loose = {}) =>
  new KubeletHarness(admittedPodsFit, null)
    .pod({ spec: requesting(cpu) }, fields)
    .pod({ spec: requesting("2") }, {}, "late").violated;

test("holds when the pod fits exactly, or the other one has stopped", () => {
  expect(admitsBeside("2")).toBeNull();
  expect(admitsBeside("3", { phase: "terminated", cause: "deleted" })).toBeNull();
});

test("violated beside a pod that runs or still stops", () => {
  expect(admitsBeside("3")).toBe("kubelet-1 admits pod default/late, but its other pods leave too little of cpu");
  expect(admitsBeside("3", { phase: "terminating", cause: "deleted" })).not.toBeNull();
});
