import { expect, test } from "vitest";
import { waitsForSeatrial } from "./parent.ts";

test.each([
  ["seatrial", true],
  ['"seatrial"', true],
  ["tsc && CI=1 seatrial run >log 2>&1", true],
  ["seatrial serve &", false],
  ["seatrial serve & sleep 1", false],
  ["./start-seatrial.sh", false],
  ["vitest", false],
])("the script %s waits for seatrial: %s", (script, expected) => {
  expect(waitsForSeatrial(script)).toBe(expected);
});
