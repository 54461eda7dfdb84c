import { describe, expect, it } from "vitest";
import { controlPlaneProperties } from "../../../../properties/control-plane.ts";
import { repeatSteps } from "../../../engine/explorer/transition-system.ts";
import { WORLDS } from "../control-plane/controllers.ts";
import { World } from "./world.ts";

describe("the small worlds of controllers", () => {
  it("judge a state of rest with the suite's liveness properties", () => {
    const world = new World({ ...WORLDS.find(({ name }) => name === "replicaset")!, lag: 3 }, controlPlaneProperties);
    const steps = ["an event of replicasets arrives", "the user deletes a pod"];
    expect(repeatSteps(world, steps)).toBeNull();
    expect(repeatSteps(world, [...steps, "the lagging informer lists again"])).toBe(
      "workloads/replicasets-converge stays pending: ReplicaSet default/web has 0 of 1 pods, 0 of them ready",
    );
  });
});
