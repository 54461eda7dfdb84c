import { expect, test } from "vitest";
import { jobStatusIsTrue } from "./job-status-is-true.ts";
import { at, conditions, jobOf, jobPodOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(jobStatusIsTrue, "job");
const right = { startTime: at(0), active: 1, ready: 1, uncountedTerminatedPods: { succeeded: ["Pod-b"] } };
const writes = (changes: object) =>
  story()
    .sees(jobOf(), jobPodOf("a"), jobPodOf("b", { exitCode: 0 }))
    .writes(jobOf(), { ...right, ...changes });

test("holds for the status that the caches imply", () => {
  expect(writes({}).violated).toBeNull();
});

test.each([
  [{ ready: 0 }, /0 ready pods, but knows of 1/],
  [{ uncountedTerminatedPods: {} }, /0 successes, but knows of 1/],
  [{ failed: 1 }, /1 failures, but knows of 0/],
  [{ startTime: at(1) }, /in place of/],
  [{ conditions: conditions("Suspended") }, /Suspended=true/],
  [{ conditions: [{ type: "Suspended", status: "False" }] }, /has never been true/],
  [{ conditions: [{ type: "FailureTarget", status: "True" }] }, /FailureTarget last changed at/],
  [{ completionTime: at(0) }, /with Complete=false/],
])("violated by %j", (changes, message) => {
  expect(writes(changes).violated).toMatch(message);
});

test("a pod that was gone when its finalizer was to be removed counts once, although the cache still shows it", () => {
  const [failed, counted] = [jobPodOf("a", { exitCode: 1 }), jobOf({}, { failed: 1 })];
  const after = () => story().sees(jobOf(), failed).untracks(failed).refused(404, "NotFound", "forgets").sees(counted);
  expect(after().writes(counted, counted.status).violated).toBeNull();
  expect(after().writes(counted, { ...counted.status, failed: 2 }).violated).toMatch(/2 failures, but knows of 1/);
});

test("a sync that fails to create a pod must still count the others", () => {
  const left = (status: object) =>
    story().sees(jobOf({}, status), jobPodOf("a")).creates(jobPodOf("b")).refused(403, "Forbidden", "retries").violated;
  expect(left({ active: 1, ready: 1 })).toBeNull();
  expect(left({})).toMatch(/fails to create a pod, and then leaves a status with 0 active pods, but knows of 1/);
});

test("three consecutive indexes are written as a range, and two are not", () => {
  const job = jobOf({ completionMode: "Indexed", completions: 9 }, { completedIndexes: "0,1,4,5" });
  const written = (completedIndexes: string) =>
    story()
      .sees(job, jobPodOf("a", { index: 2, exitCode: 0 }))
      .writes(job, { ...job.status, succeeded: 5, completedIndexes }).violated;
  expect(written("0-2,4,5")).toBeNull();
  expect(written("0-2,4-5")).toMatch(/instead of "0-2,4,5"/);
});
