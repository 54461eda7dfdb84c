import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { KubeletHarness, real } from "./kubelet/testing.ts";
import { nodeConditionsAreTrue } from "./node-conditions-are-true.ts";

function statusOf(run: KubeletHarness, ready: string, pressure: string): Loose {
  const { capacity, allocatable } = run.state.config;
  return {
    capacity,
    allocatable,
    conditions: [
      { type: "Ready", status: ready },
      { type: "MemoryPressure", status: pressure },
    ],
  };
}

function reports(run: KubeletHarness, ready: string, pressure = "False"): string | null {
  return run.call({ verb: "patch", resource: "nodes", patch: { status: statusOf(run, ready, pressure) } }).violated;
}

const harness = () => new KubeletHarness(nodeConditionsAreTrue);

test("a node is ready until its runtime has been silent for 30 s", () => {
  expect(reports(harness().after(30), "True")).toBeNull();
  expect(reports(harness().after(31), "True")).toBe("kubelet-1 reports its node with the condition Ready True");
  expect(reports(harness().after(29), "False")).toMatch(/Ready False/);
});

test("memory pressure is reported after a round of shortage, and only then", () => {
  const short = () =>
    harness()
      .runs(real("main", { memoryBytes: 2 ** 33 }))
      .tick(11);
  expect(reports(short(), "True", "True")).toBeNull();
  expect(reports(short(), "True")).toMatch(/MemoryPressure False/);
  expect(reports(harness(), "True", "True")).toMatch(/MemoryPressure True/);
});

test("a condition that another has changed is corrected in the next round", () => {
  const run = harness();
  expect(run.node({ status: statusOf(run, "Unknown", "False") }).tick(1, 9).violated).toBeNull();
  expect(run.tick(2).violated).toMatch(/does not correct the condition Ready/);
});

test("a condition that was right for a while between two ticks gets another round", () => {
  const run = harness().after(25);
  run.node({ status: statusOf(run, "False", "False") }).tick(4, 0.4);
  run.after(1).step({}, { kind: "receive", message: { kind: "criEvent" } });
  expect(run.tick(1, 9).violated).toBeNull();
  expect(run.tick(2).violated).toMatch(/does not correct the condition Ready/);
});
