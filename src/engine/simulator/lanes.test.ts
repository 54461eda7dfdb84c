import { expect, test } from "vitest";
import { Lanes } from "./lanes.ts";

test("every lane has a number of its own, and none is left out", () => {
  const indexes = [0, 1, 2, 3];
  const lanes = new Lanes(indexes.length);
  const numbers = [
    ...indexes.flatMap((from) => indexes.map((to) => lanes.link(from, to))),
    ...indexes.map((process) => lanes.timers(process)),
    ...indexes.map((process) => lanes.stalls(process)),
    lanes.scenario,
  ];
  expect(numbers).toEqual(numbers.map((_, i) => i));
});
