import { expect, test } from "vitest";
import { parseDuration, parseSeconds } from "./duration.ts";

test.each([
  ["0", 0],
  ["-0s", 0],
  ["1m30s", 90],
  ["30s1m", 90],
  ["1.5h", 5400],
  [".5m", 30],
  ["+5.s", 5],
  ["-300ms", -0.3],
  ["1us1\u00b5s1\u03bcs1ns", 0.000003001],
  ["0.9ns", 0],
  ["2562047h", 9_223_369_200],
  ["2562048h", 'time: invalid duration "2562048h"'],
  ["", 'time: invalid duration ""'],
  ["-", 'time: invalid duration "-"'],
  [".s", 'time: invalid duration ".s"'],
  ["90", 'time: missing unit in duration "90"'],
  ["1m30", 'time: missing unit in duration "1m30"'],
  ["1d", 'time: unknown unit "d" in duration "1d"'],
  ["5 m", 'time: unknown unit " m" in duration "5 m"'],
  ["1constructor", 'time: unknown unit "constructor" in duration "1constructor"'],
])("the duration %j is %j, as in Go", (text, result) => {
  expect(parseDuration(text)).toBe(result);
});

test("a flag may also be bare seconds, and is never negative", () => {
  expect(["90", "1.5", "1m30s", "0"].map(parseSeconds)).toEqual([90, 1.5, 90, 0]);
  expect(["-1", "-1s", "1e3", "", "1m30"].map(parseSeconds)).toEqual([null, null, null, null, null]);
});
