import { expect, test } from "vitest";
import { findIneffectiveFaults } from "../../src/engine/harness/campaign/fault-trials.ts";
import { runScenario } from "../../src/engine/harness/run/run.ts";
import { shrink } from "../../src/engine/harness/shrinking/shrink.ts";
import { decode } from "../../src/engine/harness/suite/schema.ts";
import type { AnySuite } from "../../src/engine/harness/suite/suite.ts";
import { simulate } from "../../src/index.ts";
import { HAS_GO } from "../go.ts";
import { systemOf } from "./machine.ts";
import { PAIRS } from "./pairs.ts";

const twinOf = (effect: string, hasBug = false) =>
  PAIRS.find((pair) => pair.effect.startsWith(effect))!.simulation({ hasBug, subject: "Go" });

test.each([
  ["that syncs", twinOf("Each sync takes longer"), ["corrupt", "diskError"]],
  ["without writes", systemOf({ a: {} }), ["corrupt", "diskError", "fullDisk", "slowDisk", "hungDisk"]],
])("the disk faults that cannot affect a machine %s are ineffective", (_, simulation, expected) => {
  const faults = ["corrupt", "diskError", "fullDisk", "slowDisk", "hungDisk"];
  const suite: AnySuite = simulate("counts", { ...simulation, faults } as never);
  expect(findIneffectiveFaults(suite, { seed: 1, profile: suite.profiles["smoke"] } as never, faults)).toEqual(
    expected,
  );
});

test.skipIf(!HAS_GO)("a pause counts only if a goroutine reaches it", () => {
  const suite: AnySuite = simulate("counts", twinOf("One goroutine stalls") as never);
  const counts = [1, 1_000_000].map((goroutine) => {
    const faults = [{ kind: "pause", target: "n1", atMs: 1, durationMs: 900, goroutine }];
    return runScenario(
      suite,
      decode(suite.schema, { suite: "counts", phases: { chaosMs: 1000, settleMs: 1000 }, faults }, "a test"),
    ).faultCounts;
  });
  expect(counts).toEqual([{ pause: 1 }, {}]);
});

test.skipIf(!HAS_GO)("pauses at a range of places find a stall, and shrink to one place", () => {
  const [faulty, fixed] = [true, false].map(
    (hasBug): AnySuite => simulate("places", twinOf("One goroutine stalls", hasBug) as never),
  );
  const pausing = (first: number, last: number, at?: string) => {
    const faults = [
      { kind: "pause", target: "n1", durationMs: 900, goroutine: { first, last, eachMs: 70, ...(at && { at }) } },
    ];
    return decode(faulty!.schema, { suite: "places", phases: { chaosMs: 1000, settleMs: 1000 }, faults }, "a test");
  };
  expect(runScenario(fixed!, pausing(0, 4095))).toMatchObject({
    verdict: { kind: "holds" },
    faultCounts: { pause: 1 },
  });
  const { scenario } = shrink(faulty!, pausing(0, 4095), { executionsMax: 200, eventsMax: 1_000_000 });
  const { first, last } = Reflect.get(scenario.faults[0]!, "goroutine");
  expect(first).toBe(last);
  expect(runScenario(faulty!, pausing(first, last, "main.go")).verdict.kind).toBe("violated");
  expect(runScenario(faulty!, pausing(first ^ 1, first ^ 1)).verdict.kind).toBe("holds");
  expect(runScenario(faulty!, pausing(first, last, "other.go")).faultCounts).toEqual({});
  expect(() => pausing(2, 1)).toThrow("at most last");
});
