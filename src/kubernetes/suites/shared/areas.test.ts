import { expect, test } from "vitest";
import { sampleArbitrary } from "../../../engine/harness/suite/fast-check.ts";
import { COMMON_AREAS, emphasisedAreas, firstAreas } from "./areas.ts";

test("the first runs have every area once, in an order that depends on the seed", () => {
  const areas = Object.values(COMMON_AREAS);
  const all = new Set(Array.from({ length: 200 }, (_, run) => sampleArbitrary(emphasisedAreas(areas), 1, run)).flat());
  const one = firstAreas(areas, 1).flat();
  const two = firstAreas(areas, 2).flat();
  expect(one).toHaveLength(all.size);
  expect([...all].every((area) => one.includes(area))).toBe(true);
  expect(one.some((area, i) => area !== two[i])).toBe(true);
});
