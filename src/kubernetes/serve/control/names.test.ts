import { expect, test } from "vitest";
import { isConflict } from "../../../../models/machinery/status.ts";
import { configMap, controlObject, TestCluster } from "../testing.ts";

test("a Fault may have the name that simulations use, and is recorded under the name of serve", () => {
  const served = new TestCluster();
  const inject = (name: string, spec: object) =>
    served.create("faults.seatrial.io", controlObject("Fault", name, spec));
  served.create("configmaps", configMap("a"));
  inject("first", { conflict: { resource: "configmaps" } });
  const update = () => served.update("configmaps", served.get("configmaps", "a")!)!;
  expect([update(), update()].map(isConflict)).toEqual([true, false]);

  const names = served.watched("configmaps");
  inject("second", { laggingCache: { resource: "configmaps", seconds: 2 } });
  const fromUs = served.nowUs;
  served.create("configmaps", configMap("b"));
  served.until(() => names.includes("b"));
  expect(served.nowUs - fromUs).toBeGreaterThanOrEqual(2_000_000);
  const recorded = () => served.events.flatMap((event) => ("fields" in event ? [event.fault] : []));
  served.until(() => recorded().length === 2);
  expect(recorded()).toEqual(["conflicts", "watchLag"]);
});
