import { expect, test } from "vitest";
import { finishedJobsExpire } from "./finished-jobs-expire.ts";
import { conditions, jobOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(finishedJobsExpire, "ttl-after-finished");
const finished = (ttlSecondsAfterFinished: number) =>
  jobOf({ ttlSecondsAfterFinished }, { conditions: conditions("Complete") });
const options = { propagationPolicy: "Foreground", preconditions: { uid: "Job-work" } };
const read = (live: object) => story().sees(finished(5)).idles(5).sends({ verb: "get", resource: "jobs" }).told(live);

test("holds for a deletion on time", () => {
  expect(read(finished(5)).deletes(finished(5), options).violated).toBeNull();
});

test("violated if the time to live has grown, the UID is missing, or nothing happens", () => {
  expect(read(finished(6)).deletes(finished(5), options).violated).toMatch(/before its time to live is over/);
  expect(read(finished(5)).deletes(finished(5)).violated).toMatch(/UID/);
  expect(story().sees(finished(5)).idles(10).violated).toMatch(/keeps Job default\/work/);
});
