import { expect, test } from "vitest";
import type { MachineTypes } from "../../../models/kernel/index.ts";
import { ObserverDispatch } from "./dispatch.ts";
import type { Concerns, ProcessView, System } from "./system.ts";

const CONCERNS: Record<string, Concerns> = {
  vote: { changes: [], received: ["vote"] },
  all: {},
  term: { changes: ["term"] },
  logOrVote: { changes: ["log"], received: ["vote"] },
  unknown: { changes: ["other"] },
};

test("a step reaches the observers of its changes and its message, once each and in their order", () => {
  // A state is the bits of its changes.
  const system = { fields: ["term", "log"], changed: (_: number, after: number) => after };
  const heard: string[] = [];
  const observers = Object.entries(CONCERNS).map(([name, concerns]) => ({
    name,
    concerns,
    onStep() {
      heard.push(this.name);
    },
  }));
  const dispatch = new ObserverDispatch(system as unknown as System<MachineTypes>, observers);
  const step = (state: number, received: string | null) => {
    dispatch.step({ state } as ProcessView<MachineTypes>, 0, { kind: "timer", name: "", now: 0, wall: 0 }, received);
    return heard.splice(0).join(" ");
  };
  expect(step(0, null)).toBe("all unknown");
  expect(step(0, "vote")).toBe("vote all logOrVote unknown");
  expect(step(0, "ping")).toBe("all unknown");
  expect(step(1, "ping")).toBe("all term unknown");
  expect(step(2, null)).toBe("all logOrVote unknown");
  expect(step(3, "vote")).toBe("vote all term logOrVote unknown");
});
