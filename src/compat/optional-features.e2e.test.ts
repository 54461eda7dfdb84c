import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { sampleArbitrary } from "../engine/harness/suite/fast-check.ts";
import { controlPlaneScenario } from "../kubernetes/suites/control-plane/arbitrary.ts";
import { controlPlaneSuite } from "../kubernetes/suites/control-plane/suite.ts";
import { withOptionalFeatures } from "./optional-features.ts";

const profile = controlPlaneSuite.profiles.quick!;

test("some runs have optional features, and are otherwise as they would be without them", () => {
  const plain = Array.from({ length: 60 }, (_, index) => sampleArbitrary(controlPlaneScenario(profile), 1, index));
  const made = plain.map((_, index) =>
    sampleArbitrary(controlPlaneScenario(profile).chain(withOptionalFeatures), 1, index),
  );
  const changed = made.filter((scenario, index) => !isDeepStrictEqual(scenario, plain[index]));
  expect(changed.length).toBeGreaterThan(2);
  expect(changed.length).toBeLessThan(20);
  for (const [index, { faults, phases }] of made.entries())
    expect({ faults, phases }).toEqual({ faults: plain[index]!.faults, phases: plain[index]!.phases });
});
