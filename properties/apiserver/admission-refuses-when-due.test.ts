import { expect, test } from "vitest";
import { forbidden, statusResponse } from "../../models/machinery/status.ts";
import { type Loose, withMeta } from "../cluster/testing.ts";
import { admissionRefusesWhenDue } from "./admission-refuses-when-due.ts";
import { creating, pod, quota, range } from "./testing.ts";

test("a quota refuses only beyond its limit, and a limit range always beyond its bounds", () => {
  const answered = (policy: Loose, isAdmitted: boolean) => {
    const { run, id } = creating(admissionRefusesWhenDue, policy);
    return (isAdmitted ? run.done(id, pod()) : run.answer(id, statusResponse(forbidden("pods", "a", "")))).violated;
  };
  expect(answered(quota("201m"), false)).toBeNull();
  expect(answered(quota("200m"), false)).toMatch(/forbids pods default\/a/);
  expect(answered(range({ min: { cpu: "100m" } }), true)).toBeNull();
  expect(answered(range({ min: { cpu: "101m" } }), true)).toMatch(/although a limit range refuses it/);
});

test.each([
  ["3Gi", "4Gi", true],
  ["4Gi", "3Gi", true],
  ["4Gi", "4Gi", false],
])("limit ranges with the defaults and maxima %s and %s may apply in either order", (a, b, mayRefuse) => {
  const ranges = Object.entries({ a, b }).map(([name, memory]) =>
    withMeta(range({ default: { memory }, max: { memory } }), { name, uid: name }),
  );
  const admitted = creating(admissionRefusesWhenDue, ...ranges);
  expect(admitted.run.done(admitted.id, pod()).violated).toBeNull();
  const { run, id } = creating(admissionRefusesWhenDue, ...ranges);
  expect(run.answer(id, statusResponse(forbidden("pods", "a", ""))).violated === null).toBe(mayRefuse);
});
