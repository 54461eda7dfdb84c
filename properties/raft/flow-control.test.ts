import { expect, test } from "vitest";
import { flowControl } from "./flow-control.ts";
import { appendOf, commandOf, RaftHarness } from "./testing.ts";

function run(appends: number, size: number) {
  const harness = new RaftHarness(flowControl, ["a", "b", "c"]).lead("a", 1);
  const entries = Array.from({ length: size }, () => commandOf(1, "x"));
  for (let i = 0; i < appends; i++) harness.send("a", "b", appendOf({ prevLogIndex: i * size, entries }));
  return harness.auditLastStep("a");
}

test("appends keep to the window and to their size", () => {
  expect(run(8, 8)).toBeNull();
  expect(run(9, 1)).toMatch("9 appends in flight");
  expect(run(1, 9)).toMatch("9 entries at once");
});
