import { expect, test } from "vitest";
import type { RecordedWrite } from "./recorder.ts";
import { hotLoopIn } from "./rest.ts";

const updates = (key: string, length: number, fromUs: number, gapUs = 1000) =>
  Array.from(
    { length },
    (_, i) => ({ verb: "update", resource: "pods", key, nth: i + 1, atUs: fromUs + i * gapUs }) as RecordedWrite,
  );
const HEAL_US = 1_000_000;
const LOOP = 'the operator repeats "update pods a" 100 times within 10 s';

test.each([
  ["a burst after the faults", updates("a", 100, HEAL_US), LOOP],
  ["a shorter burst", updates("a", 99, HEAL_US), null],
  ["slower writes", updates("a", 200, HEAL_US, 110_000), null],
  ["a burst that ends with the faults", updates("a", 150, HEAL_US - 140_000), null],
  [
    "a burst for a stale owner",
    updates("a", 100, HEAL_US).map((one) => ({ ...one, isForStaleOwner: true as const })),
    null,
  ],
])("another write follows %s", (_, writes, loop) => {
  expect(hotLoopIn([...writes, ...updates("b", 1, 60_000_000)], HEAL_US)).toBe(loop);
});

test("a burst up to the latest write is a hot loop, whenever it began", () => {
  expect(hotLoopIn(updates("a", 100, 0), HEAL_US)).toBe(LOOP);
});
