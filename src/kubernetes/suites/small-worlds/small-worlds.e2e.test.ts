import { describe, expect, it } from "vitest";
import { type Controller, DONE } from "../../../../models/controllers/controller.ts";
import { CONTROLLERS } from "../../../../models/controllers/controllers.ts";
import { explore } from "../../../engine/explorer/explore.ts";
import { type Explorer, exploreTransitions } from "../../../engine/explorer/transition-system.ts";
import { controlPlaneSuite } from "../control-plane/suite.ts";
import { World } from "./world.ts";
import { WORLDS } from "./worlds/index.ts";

const explorer: Explorer = (options) => explore({ ...options, bytesMax: 2 ** 30, statesMax: 3000, goesOn: () => true });

describe("the small worlds of controllers", () => {
  it.each(WORLDS.map((spec) => [spec.name, spec] as const))("%s notices a subject that does nothing", (_, spec) => {
    let isSetUp = false;
    const idle = (one: Controller): Controller => ({
      ...one,
      sync: (turn, key) => (isSetUp ? DONE : one.sync(turn, key)),
    });
    const known = CONTROLLERS.map((one) => (one.name === spec.controllers[0] ? idle(one) : one));
    const world = new World(spec, controlPlaneSuite.properties, known);
    isSetUp = true;
    const disturbances = Math.max(...spec.searches.map((search) => search.disturbances));
    expect(exploreTransitions(world, disturbances, explorer).paths).not.toEqual([]);
  });
});
