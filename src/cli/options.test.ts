import { expect, test } from "vitest";
import { durationOption } from "./options.ts";

test("a flag such as --max-outage takes a duration with several units", () => {
  expect(["1m30s", "1h0.5m", "90"].map(durationOption)).toEqual([90, 3630, 90]);
  expect(() => durationOption("1m30")).toThrow("Expected a duration");
});
