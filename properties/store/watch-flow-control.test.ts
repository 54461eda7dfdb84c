import { expect, test } from "vitest";
import { StoreHarness, watcherWith, watchResponseOf } from "./testing.ts";
import { watchFlowControl } from "./watch-flow-control.ts";

const run = (sequence: number) =>
  new StoreHarness(watchFlowControl)
    .step("m1", { server: { watchers: [watcherWith({ sequence })] } })
    .step("m1", { server: { watchers: [watcherWith({ sequence: sequence + 1 })] } })
    .send("m1", "c1", watchResponseOf(sequence))
    .auditLastStep("m1");

test("a response needs room in the window", () => {
  expect(run(16)).toBeNull();
  expect(run(17)).toMatch("with 16 responses unacknowledged");
});
