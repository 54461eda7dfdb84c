import { describe, expect, it } from "vitest";
import { CONTROLLERS } from "../../../../models/controllers/controllers.ts";
import { controlPlaneProperties } from "../../../../properties/control-plane.ts";
import { repeatSteps } from "../../../engine/explorer/transition-system.ts";
import { World } from "./world.ts";
import { WORLDS } from "./worlds/index.ts";

describe("the small worlds of controllers", () => {
  it("have each controller as a subject, apart from discovery, which makes no request", () => {
    const subjects = WORLDS.map(({ controllers }) => controllers[0]);
    expect(CONTROLLERS.map(({ name }) => name).filter((name) => !subjects.includes(name))).toEqual(["discovery"]);
  });

  it("name only properties that exist", () => {
    const ids = controlPlaneProperties.map(({ id }) => id);
    expect(WORLDS.flatMap(({ properties = [] }) => properties).filter((id) => !ids.includes(id))).toEqual([]);
  });

  it("judge a state of rest with the suite's liveness properties", () => {
    const world = new World({ ...WORLDS.find(({ name }) => name === "replicaset")!, lag: 3 }, controlPlaneProperties);
    const steps = ["an event of replicasets arrives", "the user deletes a pod"];
    expect(repeatSteps(world, steps)).toBeNull();
    expect(repeatSteps(world, [...steps, "the lagging informer lists again"])).toBe(
      "workloads/replicasets-converge stays pending: ReplicaSet default/web has 0 of 1 pods, 0 of them ready",
    );
  });
});
