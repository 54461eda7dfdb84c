import { describe, expect, test } from "vitest";
import { defineNote, type MachineTypes, Turn } from "../../../models/kernel/index.ts";
import { eventually } from "../../api/properties.ts";
import type { ScriptEvent } from "../simulator/script/schema.ts";
import { type ExploreOptions, explore } from "./explore.ts";
import { baseOf, suiteOf } from "./testdata/search.ts";
import type { Exploration, Fold } from "./types.ts";

interface Counter {
  id: string;
  n: number;
}

interface Counting extends MachineTypes {
  readonly state: Counter;
  readonly config: string;
}

/** The processes a and b count the firings of their timers. Each step writes its count, but a start forgets it. */
const suite = suiteOf<Counting>({
  machine: {
    boot(_, id, clock) {
      const turn = new Turn<Counting>(clock, { id, n: 0 });
      turn.setTimer("tick", 1000, 2000);
      return turn.end();
    },
    step(state, input) {
      const turn = new Turn<Counting>(input, { ...state, n: state.n + 1 });
      turn.setTimer("tick", 1000, 2000);
      turn.note(defineNote(`count/${turn.state.n}`));
      turn.persist(turn.state.n, true);
      return turn.end();
    },
    disk: { empty: null, write: (disk) => disk, pieces: (record) => [record] },
  },
  processes: { a: "a", b: "b" },
  faults: ["crash"],
  properties: [eventually<Counting>("never", () => false)],
});

const upToTwo = (state: unknown) => (state as Counter).n <= 2;

function run(exploration: Partial<Exploration>, crashes = 0, more: Partial<ExploreOptions<unknown>> = {}) {
  const found: { explanation: string; events: readonly ScriptEvent[] }[] = [];
  const { search, rules } = explore({
    system: () => suite.system(baseOf(suite)),
    properties: [],
    exploration: { ...suite.exploration!, symmetric: [], constraint: upToTwo, ...exploration },
    bounds: { requests: 0, timers: "unlimited", crashes, duplicates: 0, messages: "unlimited" },
    mayExceedDuplicates: false,
    bytesMax: 2 ** 30,
    statesMax: 1000,
    collect: ({ explanation }, _, scriptOf) => found.push({ explanation, events: scriptOf()[0].events }),
    confirm: () => false,
    isReached: () => true,
    audit() {},
    goesOn: () => true,
    ...more,
  });
  return { ...search, rules: [...rules.keys()], found };
}

/** Counts the steps of all processes, and allows `max`. */
const stepsUpTo = (max: number): Fold<Counter, number, number> => ({
  initial: 0,
  view: ({ n }) => n,
  next(steps, before, _, violate) {
    if (before !== null && steps === max) violate("few-steps", `more than ${max} steps`);
    return before === null ? steps : steps + 1;
  },
});

describe("a state constraint", () => {
  test("leaves out the steps beyond it, with their rules and their crashes", () => {
    expect(run({})).toMatchObject({ end: "complete", states: 9, rules: ["count/1", "count/2"] });
    expect(run({ fold: stepsUpTo(6) }, 1)).toMatchObject({ end: "complete", found: [] });
  });

  test("leaves liveness unjudged", () => {
    const { unjudged } = run({}, 0, { properties: suite.properties });
    expect(unjudged).toEqual([{ property: "test/never", reason: "the search has a state constraint or a fold" }]);
  });
});

describe("a fold", () => {
  test("remembers what the processes forget", () => {
    expect(run({ fold: stepsUpTo(4) }).found).toEqual([]);
    const [first] = run({ fold: stepsUpTo(4) }, 1).found;
    expect(first!.explanation).toBe("more than 4 steps");
    // The shortest path counts a step that a crash interrupts.
    expect(first!.events.map(({ kind }) => kind).filter((kind) => kind !== "wait")).toHaveLength(6);
    expect(first!.events.filter((event) => "interruptedBy" in event)).toHaveLength(1);
  });

  test("tells apart the orders of independent steps", () => {
    const ordered: Fold<Counter, Counter, string> = {
      initial: "",
      view: (state) => state,
      next(order, before, { id }, violate) {
        if (order === "bab" && id === "a") violate("order", order + id);
        return before === null ? order : order + id;
      },
    };
    expect(run({ fold: ordered }).found.map(({ explanation }) => explanation)).toEqual(["baba"]);
    const symmetric = run({ fold: ordered, symmetric: [["a", "b"]] });
    expect(symmetric.found).toHaveLength(1);
    expect(symmetric.remarks).toContain("symmetry was not used, because a and b are not alike for the fold");
  });

  test("without names keeps the symmetry", () => {
    expect(run({ fold: stepsUpTo(4), symmetric: [["a", "b"]] })).toMatchObject({ end: "complete", states: 6 });
  });
});

test("a search ends once it has collected enough counterexamples", () => {
  const exploration = { fold: stepsUpTo(2) };
  expect(run(exploration)).toMatchObject({ end: "complete", found: { length: 4 } });
  expect(run(exploration, 0, { collectedMax: 3 })).toMatchObject({ end: "violated", found: { length: 3 } });
});

test("with immediate restarts, no two processes are down", () => {
  const crashing = {
    bounds: { requests: 0, timers: "unlimited", crashes: "unlimited", duplicates: 0, messages: 1 },
  } as const;
  // Each process has three counts, or is down.
  expect(run({}, 0, crashing).states).toBe(16);
  expect(run({ restartsAtOnce: true }, 0, crashing).states).toBe(15);
});
