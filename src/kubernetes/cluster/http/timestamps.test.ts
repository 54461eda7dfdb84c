import { expect, test } from "vitest";
import { shiftTimestamps } from "./timestamps.ts";

test("all times of an answer move, and nothing else does", () => {
  const answer = (time: string) => `{"a":"${time}Z","b":["${time}.000123Z"],"c":"at ${"2026-12-31T23:59:30"}Z","d":5}`;
  expect(shiftTimestamps(answer("2026-12-31T23:59:30"), 90_400_000)).toBe(answer("2027-01-01T00:01:00"));
});
