import { expect, test } from "vitest";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { type Outcome, surplusIn } from "./comparison.ts";
import { contentOf } from "./objects.ts";
import { allowedCountIn } from "./ranges.ts";

const POOL = "pools.example.com a";
const PODS = "pods a-*";
const SPEC = { capacity: { bufferMin: 1, bufferMax: 3, poolMin: 0, poolMax: 5 } };

function outcome(pods: number, status: object = { total: pods }, spec: object = SPEC, images = ["a"]): Outcome {
  const content = (resource: string, fields: object) => contentOf(resource, { metadata: {}, ...fields } as KubeObject);
  const all = Array.from({ length: pods }, (_, i) => content("pods", { spec: { image: images[i] ?? "a" } }));
  return {
    objects: new Map([
      [POOL, [content("pools.example.com", { spec, status })]],
      [PODS, all],
    ]),
    created: new Map([[PODS, pods]]),
    deleted: new Map(),
    recentlyDeleted: new Set(),
  };
}

test.each([1, 3])("a pool that may have one to three pods ends with %i", (pods) => {
  const allowed = allowedCountIn(outcome(pods), [outcome(2)])!;
  expect(allowed.reason).toMatch(/^another number of pods a-\* .* spec.capacity.bufferMax$/);
  expect(surplusIn(allowed.outcome, [outcome(2)])).toBeNull();
});

test("the range applies to the count that lies in it", () => {
  const withIdle = (idle: number) => outcome(2 + idle, { total: 2 + idle, idle });
  expect(allowedCountIn(withIdle(3), [withIdle(2)])).not.toBeNull();
  expect(allowedCountIn(withIdle(0), [withIdle(2)])).toBeNull();
});

test("creations beyond the surplus still count", () => {
  const allowed = allowedCountIn({ ...outcome(3), created: new Map([[PODS, 4]]) }, [outcome(2)])!;
  expect(surplusIn(allowed.outcome, [outcome(2)])).toMatch("is created 3 times");
});

test.each([
  ["the number is outside the narrowest range", outcome(4)],
  ["the operator has not counted the pod", outcome(3, { total: 2 })],
  ["another field differs", outcome(3, { total: 3, phase: "Failed" })],
  ["the further pod differs", outcome(3, { total: 3 }, SPEC, ["a", "a", "b"])],
])("no range explains a run in which %s", (_, found) => {
  expect(allowedCountIn(found, [outcome(2)])).toBeNull();
});

test.each([
  [{ minReplicas: 1, maxReplicas: 3 }, true],
  [{ minReplicas: 2, maxReplicas: 2 }, false],
  [{ replicas: 2, maxRetries: 5 }, false],
])("%j has a range: %s", (spec, isRange) => {
  expect(allowedCountIn(outcome(3, undefined, spec), [outcome(2, undefined, spec)]) !== null).toBe(isRange);
});
