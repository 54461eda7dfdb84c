import { describe, expect, test } from "vitest";
import type { Fault } from "./faults.ts";
import { put, putSync, runToys, send, setTimer, type ToyConfig } from "./testing.ts";

const IDS = ["a", "b", "c", "d", "e"] as const;

/** Each process greets all others each 10 ms. */
const GREETING = Object.fromEntries(
  IDS.map((id): [string, ToyConfig] => {
    const greet = IDS.filter((other) => other !== id).map((other) => send(other, "hello"));
    return [id, { onBoot: [setTimer("tick", 10_000)], onTimer: { tick: [setTimer("tick", 10_000), ...greet] } }];
  }),
);

/** The senders that each process hears between two times, in milliseconds. */
function heard(faults: readonly Fault[], fromMs: number, toMs: number): string[] {
  const { journal } = runToys(GREETING, faults, toMs);
  return IDS.map((id) => {
    const lines = journal.of(id).filter((line) => line.includes("receive") && Number.parseFloat(line) >= fromMs);
    return `${id}: ${[...new Set(lines.map((line) => line.at(-1)!))].sort().join("")}`;
  });
}

const ALL = ["a: bcde", "b: acde", "c: abde", "d: abce", "e: abcd"];

describe("partial", () => {
  const partial = (...groups: string[][]): Fault => ({ kind: "partial", atMs: 5, durationMs: 50, groups });

  test("a bridge joins two halves that do not hear each other", () => {
    const bridge = partial(["a", "b", "c"], ["c", "d", "e"]);
    expect(heard([bridge], 10, 50)).toEqual(["a: bc", "b: ac", "c: abde", "d: ce", "e: cd"]);
    expect(heard([bridge], 60, 100)).toEqual(ALL);
  });

  test("in a ring, each process hears a majority, and no two hear the same one", () => {
    const ring = partial(["a", "b"], ["b", "c"], ["c", "d"], ["d", "e"], ["e", "a"]);
    expect(heard([ring], 10, 50)).toEqual(["a: be", "b: ac", "c: bd", "d: ce", "e: ad"]);
  });

  test("leaves processes alone that are in no group", () => {
    expect(heard([partial(["a"], ["b"])], 10, 50)).toEqual(["a: cde", "b: cde", "c: abde", "d: abce", "e: abcd"]);
  });

  test("finds no target if all processes share a group", () => {
    expect(runToys(GREETING, [partial([...IDS])], 20).world.faultTally.begun.size).toBe(0);
  });
});

describe("refuse", () => {
  const REFUSE: Fault = { kind: "refuse", atMs: 5, durationMs: 20, from: "a", to: "b" };
  const ASKING = { a: { onBoot: [setTimer("ask", 10_000)], onTimer: { ask: [send("b", "ask", 1)] } }, b: {} };

  test("the sender hears of it after a round trip, and the message does not arrive", () => {
    const { journal, world } = runToys(ASKING, [REFUSE], 40, { connected: true });
    expect(journal.of("a")).toContain("12 receive refused1 from b");
    expect(journal.texts("b", /receive/)).toEqual([]);
    expect([...world.faultTally.begun]).toEqual([["refuse", 1]]);
  });

  test("ends", () => {
    const { journal } = runToys(ASKING, [{ ...REFUSE, durationMs: 4 }], 40, { connected: true });
    expect(journal.texts("b", /receive/)).toEqual(["receive ask1 from a"]);
  });

  test("finds no target without connections", () => {
    expect(runToys(ASKING, [REFUSE], 40).world.faultTally.begun.size).toBe(0);
  });
});

describe("hungDisk", () => {
  const WRITING: ToyConfig = { onBoot: [setTimer("w", 10_000)], onTimer: { w: [putSync(1), send("b", "written")] } };
  const HUNG: Fault = { kind: "hungDisk", atMs: 5, durationMs: 50, target: "a" };
  const SLOW = { disk: { syncMinUs: 2000 } };

  test("the effects after an fsync wait until the fault ends, and then for the usual time", () => {
    const { journal } = runToys({ a: WRITING, b: {} }, [HUNG], 100, SLOW);
    expect(journal.of("b")).toEqual(["0 boot", "58 receive written0 from a"]);
  });

  test("two that overlap end with the last one", () => {
    const { journal } = runToys({ a: WRITING, b: {} }, [HUNG, { ...HUNG, atMs: 20 }], 100, SLOW);
    expect(journal.of("b")).toEqual(["0 boot", "73 receive written0 from a"]);
  });

  test("ends at the heal", () => {
    const { world, journal, faults } = runToys({ a: WRITING, b: {} }, [HUNG], 20, SLOW);
    faults.heal([]);
    world.run(100_000);
    expect(journal.of("b")).toEqual(["0 boot", "23 receive written0 from a"]);
  });

  describe("of a process that goes on with some messages", () => {
    const answer = [send("b", "news", 2), send("b", "served", 3)];
    const asking = {
      onBoot: [setTimer("ask", 20_000)],
      onTimer: { ask: [send("a", "work", 1), send("a", "served", 1, answer)] },
    };
    const serving = {
      onBoot: [setTimer("w", 10_000)],
      onTimer: { w: [putSync(1), send("b", "news", 1), send("b", "served", 2)] },
    };
    const toys = (faults: readonly Fault[]) =>
      runToys({ a: serving, b: asking }, faults, 100, { ...SLOW, passesDisk: "served" }).journal;

    test("these messages pass the write in order, and everything else waits in order", () => {
      const journal = toys([HUNG]);
      expect(journal.of("b")).toEqual([
        "0 boot",
        "11 receive served2 from a",
        "20 timer ask",
        "22 receive served3 from a",
        "58 receive news1 from a",
        "58 receive news2 from a",
      ]);
      expect(journal.of("a")).toEqual(["0 boot", "10 timer w", "21 receive served1 from b", "57 receive work1 from b"]);
    });

    test("no message passes while the process is paused as well", () => {
      const journal = toys([HUNG, { kind: "pause", atMs: 15, durationMs: 10, target: "a" }]);
      expect(journal.of("a")).toEqual(["0 boot", "10 timer w", "25 receive served1 from b", "57 receive work1 from b"]);
    });

    test("a fault may be injected when such a message is sent", () => {
      const on = { effect: "send", detail: "served", nth: 2, edge: "before" } as const;
      const journal = toys([HUNG, { kind: "kill", atMs: 5, on, target: "self", downMs: 200 }]);
      expect(journal.texts("b", /receive/)).toEqual(["receive served2 from a"]);
    });
  });

  test("a crash loses the write, and the process writes again", () => {
    const crash: Fault = { kind: "crash", atMs: 20, target: "a", downMs: 10, torn: false };
    const { journal } = runToys({ a: WRITING, b: {} }, [HUNG, crash], 100, { ...SLOW, seed: 2 });
    expect(journal.texts("a", /boot|crash/)[1]).toMatch(/^crash/);
    expect(journal.of("b")).toEqual(["0 boot", "58 receive written0 from a"]);
  });
});

test("crashByFile: the host restarts with all synced writes", () => {
  const config: ToyConfig = { onBoot: [setTimer("w", 2000)], onTimer: { w: [putSync(1), put(2)] } };
  const crash: Fault = { kind: "crashByFile", atMs: 5, target: "a", downMs: 10 };
  const { journal, world } = runToys({ a: config }, [crash], 16);
  expect(journal.of("a").filter((line) => line.includes("boot"))).toEqual([
    "0 boot",
    expect.stringMatching(/^15 boot 1/),
  ]);
  expect([...world.faultTally.begun]).toEqual([["crashByFile", 1]]);
});
