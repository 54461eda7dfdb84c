import { expect, test } from "vitest";
import { quotasAreCharged } from "./quotas-are-charged.ts";
import { creating, pod, quota } from "./testing.ts";

test("the usage grows by that of the object, within the limit", () => {
  const charged = (before: string, after: string) => {
    const { run, id } = creating(quotasAreCharged, quota(before));
    return run.put(quota(after)).put(pod()).done(id, pod()).violated;
  };
  expect(charged("200m", "300m")).toBeNull();
  expect(charged("200m", "250m")).toMatch(/quota default\/team/);
  expect(charged("250m", "350m")).toMatch(/quota default\/team/);
});
