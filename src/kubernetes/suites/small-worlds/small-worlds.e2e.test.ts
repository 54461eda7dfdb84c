import { describe, expect, it } from "vitest";
import { type Controller, DONE } from "../../../../models/controllers/controller.ts";
import { CONTROLLERS } from "../../../../models/controllers/controllers.ts";
import { patchRequest } from "../../../../models/machinery/client/requests.ts";
import { explore } from "../../../engine/explorer/explore.ts";
import { type Explorer, exploreTransitions, statesAfter } from "../../../engine/explorer/transition-system.ts";
import { runScenario } from "../../../engine/harness/run/run.ts";
import { WORLDS } from "../control-plane/controllers.ts";
import { controlPlaneSuite } from "../control-plane/suite.ts";
import { imitations } from "./imitation.ts";
import { World } from "./world.ts";

const explorer: Explorer = (options) => explore({ ...options, bytesMax: 2 ** 30, statesMax: 3000, goesOn: () => true });
const { properties } = controlPlaneSuite;

describe("the small worlds of controllers", () => {
  it.each(WORLDS.map((spec) => [spec.name, spec] as const))("%s notices a subject that does nothing", (_, spec) => {
    let isSetUp = false;
    const idle = (one: Controller): Controller => ({
      ...one,
      sync: (turn, key) => (isSetUp ? DONE : one.sync(turn, key)),
    });
    const known = CONTROLLERS.map((one) => (one.name === spec.controllers[0] ? idle(one) : one));
    const world = new World(spec, properties, known);
    isSetUp = true;
    const disturbances = Math.max(...spec.searches.map((search) => search.disturbances));
    expect(exploreTransitions(world, disturbances, explorer).paths).not.toEqual([]);
  });

  it("notice a controller that writes for ever, although the objects are right", () => {
    let isSetUp = false;
    const restless = (one: Controller): Controller => ({
      ...one,
      sync(turn, key) {
        const outcome = one.sync(turn, key);
        if (isSetUp) turn.enqueue(key);
        if (!isSetUp || outcome.kind !== "done") return outcome;
        const request = patchRequest("nodes", "", "node-1", {});
        return { kind: "call", request, task: "restless" };
      },
      answered: (turn, key, task, response) => (task === "restless" ? DONE : one.answered(turn, key, task, response)),
    });
    const spec = WORLDS.find(({ controllers }) => controllers[0] === "serviceaccount")!;
    const known = CONTROLLERS.map((one) => (one.name === spec.controllers[0] ? restless(one) : one));
    const world = new World(spec, properties, known);
    isSetUp = true;
    expect(exploreTransitions(world, 0, explorer).paths[0]?.explanation).toMatch(/^the controller keeps writing/);
  });

  it.each([
    ["garbage-collector", 2, "a relist", "workloads/lifecycle/garbage-goes-at-once"],
    ["garbage-collector-adoption", 2, "edits between two requests", "workloads/gc-spares-live-owners"],
    ["replicaset-successor", 1, "a late event", "apiserver/observed-generation-not-ahead"],
    ["statefulset-scale-down", 2, "a restart", "workloads/statefulsets-converge"],
  ])(
    "%s has a counterexample with %i disturbances, and a whole cluster imitates %s",
    (name, disturbances, _, property) => {
      const world = new World(WORLDS.find((spec) => spec.name === name)!, properties);
      const [path] = exploreTransitions(world, disturbances, explorer).paths;
      const [scenario] = imitations(world, path!.steps);
      expect(runScenario(controlPlaneSuite, scenario!).verdict).toMatchObject({ violation: { property } });
    },
  );

  it.each(["job", "daemonset", "volume-binder"])("the imitation of a path of %s that holds holds too", (name) => {
    const world = new World(WORLDS.find((spec) => spec.name === name)!, properties);
    const steps = [...statesAfter(world, world.initial)].map(([step]) => step);
    const [scenario] = imitations(world, steps);
    expect(runScenario(controlPlaneSuite, scenario!).verdict).toEqual({ kind: "holds" });
  });
});
