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
  [{ ready: 0 }, /status.ready: expected 1, got 0/],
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
  const failed = jobPodOf("a", { exitCode: 1 });
  const counted = jobOf({}, { failed: 1 });
  const after = () => story().sees(jobOf(), failed).untracks(failed).refused(404, "NotFound", "forgets").sees(counted);
  expect(after().writes(counted, counted.status).violated).toBeNull();
  expect(after().writes(counted, { ...counted.status, failed: 2 }).violated).toMatch(/2 failures, but knows of 1/);
});

test("a sync that fails to create a pod must still count the others", () => {
  const left = (status: object) =>
    story().sees(jobOf({}, status), jobPodOf("a")).creates(jobPodOf("b")).refused(403, "Forbidden", "retries").violated;
  expect(left({ active: 1, ready: 1 })).toBeNull();
  expect(left({})).toMatch(
    "Job default/work: controller-manager-1 fails to create a pod, and then leaves a status with the wrong status.active: expected 1, got 0",
  );
});

test("three consecutive indexes are written as a range, and two are not", () => {
  const job = jobOf({ completionMode: "Indexed", completions: 9 }, { completedIndexes: "0,1,4,5" });
  const written = (completedIndexes: string) =>
    story()
      .sees(job, jobPodOf("a", { index: 2, exitCode: 0 }))
      .writes(job, { ...job.status, succeeded: 5, completedIndexes }).violated;
  expect(written("0-2,4,5")).toBeNull();
  expect(written("0-2,4-5")).toMatch('notation of completedIndexes: expected "0-2,4,5", got "0-2,4-5"');
});

test("a status lists no more uncounted pods than the limit", () => {
  const pods = Array.from({ length: 11 }, (_, i) => jobPodOf(`p${i}`, { exitCode: i % 2 }));
  const listing = (count: number) => {
    const [succeeded, failed] = [0, 1].map((exitCode) =>
      pods.filter((_, i) => i < count && i % 2 === exitCode).map(({ metadata }) => metadata.uid),
    );
    return story()
      .sees(jobOf(), ...pods)
      .writes(jobOf(), { startTime: at(0), uncountedTerminatedPods: { succeeded, failed } }).violated;
  };
  expect(listing(10)).toBeNull();
  expect(listing(11)).toMatch(/11 uncounted pods, but the limit is 10/);
});

test("a condition that stays the same keeps its time", () => {
  const [condition] = conditions("Suspended");
  const job = jobOf({ suspend: true }, { conditions: [condition] });
  const written = (lastTransitionTime: string) =>
    story()
      .sees(job)
      .writes(job, { ...job.status, conditions: [{ ...condition, lastTransitionTime }] }).violated;
  expect(written(at(0))).toBeNull();
  expect(written(at(1))).toMatch(/a new time for its unchanged condition Suspended/);
});
