import { expect, test } from "vitest";
import { jobsActInTime } from "./jobs-act-in-time.ts";
import { jobOf, jobPodOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(jobsActInTime, "job");
const running = () =>
  story().sees(jobOf({ parallelism: 1, activeDeadlineSeconds: 10 }, { active: 1, ready: 1 }), jobPodOf("a"));

test("violated some seconds after the deadline, and not before", () => {
  expect(running().idles(12).violated).toBeNull();
  expect(running().idles(15).violated).toMatch(/with active pods although it must end with DeadlineExceeded/);
});

test("holds while the controller waits to retry, or its timer has missed a jump of the clock", () => {
  expect(running().ends({ failed: true }).idles(30).violated).toBeNull();
  expect(running().jumps(60).idles(9).violated).toBeNull();
});

test("violated by a missing pod, unless the cache is behind the store", () => {
  expect(story().sees(jobOf()).idles(6).violated).toMatch(/0 active pods, but it wants 2/);
  const lagging = story().ends({ failed: true }).sees(jobOf());
  lagging.harness.put(jobPodOf("a"));
  expect(lagging.ends().idles(30).violated).toBeNull();
});

test("violated by a finalizer on a pod without a controller", () => {
  const idle = (pod: object) => story().sees(pod).idles(6).violated;
  expect(idle(jobPodOf("a", { owner: undefined }))).toMatch(/leaves its finalizer on pod default\/a/);
  expect(idle(jobPodOf("a"))).toBeNull();
});

test("violated by a finalizer on a deleted pod whose Job is gone", () => {
  const pod = jobPodOf("a");
  const deleted = { ...pod, metadata: { ...pod.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
  expect(story().sees(deleted).idles(6).violated).toMatch(/leaves its finalizer on pod default\/a/);
});

test("an index may wait while all indexes that one sync can pick are in their backoff", () => {
  const idle = (failures: number) => {
    const spec = { completionMode: "Indexed", completions: 5, parallelism: 5, backoffLimitPerIndex: 1 };
    const failed = Array.from({ length: failures }, (_, index) => jobPodOf(`p${index}`, { index, exitCode: 1 }));
    return story()
      .sees(jobOf(spec), ...failed)
      .idles(6).violated;
  };
  expect(idle(4)).toBeNull();
  expect(idle(3)).toMatch(/no backoff is left/);
});

test("violated by an orphan that the Job selects, or by a pod that stays uncounted", () => {
  const idle = (status: object, ...pods: object[]) =>
    story()
      .sees(jobOf({ parallelism: 0 }, status), ...pods)
      .idles(6).violated;
  expect(idle({})).toBeNull();
  expect(idle({}, jobPodOf("a", { owner: undefined, metadata: {} }))).toMatch(/has not adopted a/);
  expect(idle({ uncountedTerminatedPods: { failed: ["gone"] } })).toMatch(/uncountedTerminatedPods/);
});

test("a pod that a terminating namespace has refused may count as active, but no further one", () => {
  const idle = (active: number) =>
    story()
      .sees(jobOf({ parallelism: 1 }, { active }))
      .creates(jobPodOf("a"))
      .refused(403, "NamespaceTerminating", "forgets")
      .idles(6).violated;
  expect([idle(0), idle(1)]).toEqual([null, null]);
  expect(idle(2)).toMatch("status.active: expected 0, got 2");
});

test("the first sync of a new Job waits for no timer, but that of a Job with a status may", () => {
  const postponed = (job: object) => story().postpones(1).sees(job).violated;
  expect(postponed({ ...jobOf(), status: {} })).toMatch("delays the first sync of the new Job default/work");
  expect(postponed(jobOf())).toBeNull();
});
