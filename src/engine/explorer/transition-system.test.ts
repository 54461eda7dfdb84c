import { describe, expect, it } from "vitest";
import { explore } from "./explore.ts";
import {
  type Explorer,
  exploreTransitions,
  repeatSteps,
  simplifySteps,
  type TransitionSystem,
} from "./transition-system.ts";

const explorer: Explorer = (options) =>
  explore({ ...options, bytesMax: 2 ** 30, statesMax: 10_000, goesOn: () => true });

/** A reconciler that copies `wanted` to `actual` when an event tells it to. `steps` only grows, and is no part of a state. */
interface Copy {
  readonly wanted: number;
  readonly actual: number;
  readonly hasEvent: boolean;
  readonly steps: number;
}

function reconciler(own: Partial<TransitionSystem<Copy>> = {}): TransitionSystem<Copy> {
  return {
    initial: { wanted: 0, actual: 0, hasEvent: false, steps: 0 },
    disturbances: ["edit", "lose"],
    actions: ({ hasEvent }) => (hasEvent ? ["sync"] : []),
    act: (state) => ({ ...state, actual: state.wanted, hasEvent: false, steps: state.steps + 1 }),
    disturb(state, name) {
      if (name === "edit") return { ...state, wanted: state.wanted + 1, hasEvent: true };
      return state.hasEvent ? { ...state, hasEvent: false } : null;
    },
    identity: ({ wanted, actual, hasEvent }) => `${wanted} ${actual} ${hasEvent}`,
    violation: () => null,
    pending: ({ wanted, actual }) => (wanted === actual ? null : `${actual} is not ${wanted}`),
    ...own,
  };
}

describe("the search of a transition system", () => {
  it("counts no state for a disturbance that is impossible", () => {
    const { explored, paths } = exploreTransitions(reconciler(), 1, explorer);
    expect(explored.search).toMatchObject({ end: "complete", states: 3, unjudged: [] });
    expect(paths).toEqual([]);
  });

  it("goes on after a violation, and returns a shortest path to each failing state of rest", () => {
    expect(exploreTransitions(reconciler(), 3, explorer).paths).toEqual([
      { explanation: "0 is not 1", steps: ["edit", "lose"] },
      { explanation: "0 is not 2", steps: ["edit", "edit", "lose"] },
      { explanation: "1 is not 2", steps: ["edit", "sync", "edit", "lose"] },
    ]);
  });

  it("stops early, with a path, if a fair run reaches ever new states", () => {
    const overshooting = reconciler({ act: (state) => ({ ...state, actual: state.actual + 2 }) });
    const { explored, paths } = exploreTransitions(overshooting, 1, explorer);
    expect(explored.search.end).toBe("size");
    expect(explored.search.states).toBeLessThan(5000);
    expect(paths).toMatchObject([{ explanation: expect.stringMatching(/ is not 1$/) }]);
    expect(paths[0]!.steps.slice(0, 2)).toEqual(["edit", "sync"]);
  });

  it("finds a cycle that never does its work, although the states differ outside their identity", () => {
    const { explored, paths } = exploreTransitions(
      reconciler({ act: (state) => ({ ...state, steps: state.steps + 1 }) }),
      1,
      explorer,
    );
    expect(explored.search.end).toBe("complete");
    expect(paths).toEqual([{ explanation: "0 is not 1", steps: ["edit", "sync"] }]);
  });

  it("accepts a cycle that only an unfair run stays in", () => {
    const retrying = reconciler({
      actions: ({ hasEvent }) => (hasEvent ? ["retry", "sync"] : []),
      act: (state, action) => (action === "retry" ? { ...state } : reconciler().act(state, action)),
    });
    expect(exploreTransitions(retrying, 1, explorer).paths).toEqual([]);
    expect(repeatSteps(retrying, ["edit"])).toBeNull();
  });

  it("ends a path at the violation of a safety property, and reports one in the initial state", () => {
    const violation = ({ actual }: Copy) => (actual === 1 ? "one is forbidden" : null);
    expect(exploreTransitions(reconciler({ violation }), 1, explorer).paths).toEqual([
      { explanation: "one is forbidden", steps: ["edit", "sync"] },
    ]);
    expect(exploreTransitions(reconciler({ pending: () => "never" }), 1, explorer).paths).toEqual([
      { explanation: "never", steps: [] },
    ]);
  });
});

describe("a path of a transition system", () => {
  it("skips the steps that are impossible, and then lets the system come to rest", () => {
    expect(repeatSteps(reconciler(), ["lose", "sync", "edit", "lose"])).toBe("0 is not 1");
    expect(repeatSteps(reconciler(), ["lose", "edit"])).toBeNull();
  });

  it("loses the disturbances that its violation does not need", () => {
    expect(simplifySteps(reconciler(), ["edit", "edit", "lose"], () => true)).toEqual(["edit", "lose"]);
  });
});
