import { expect, test } from "vitest";
import { CausalPast } from "./causal-past.ts";
import { WEIGHT } from "./narrator.ts";
import type { TracedLine } from "./story.ts";

test("a short run folds many steps that only run the same code", () => {
  const eventsOf = (length: number, role?: "code") => {
    const line = { who: "a", what: "polls", weight: WEIGHT.detail, role };
    const lines = Array.from({ length }, (_, i) => ({ ...line, event: i + 1, step: { process: { id: "a" } } }));
    return new CausalPast(lines as unknown as TracedLine[]).linesBefore([], []).map(({ event }) => event);
  };
  expect(eventsOf(30, "code")).toEqual([1, 30]);
  expect(eventsOf(4, "code")).toHaveLength(4);
  expect(eventsOf(30)).toHaveLength(30);
});
