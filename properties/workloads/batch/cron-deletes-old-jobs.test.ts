import { expect, test } from "vitest";
import { cronDeletesOldJobs } from "./cron-deletes-old-jobs.ts";
import { activeRun, cronOf, runOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(cronDeletesOldJobs, "cronjob");

test("only the oldest Job beyond the limit may go", () => {
  const seen = () =>
    story().sees(cronOf({ successfulJobsHistoryLimit: 1 }), runOf(1, "Complete"), runOf(2, "Complete"));
  expect(seen().deletes(runOf(1)).violated).toBeNull();
  expect(seen().deletes(runOf(2)).violated).toMatch(/deletes Job work-2, which is neither/);
});

test("an active Job is replaced only when the next run is due", () => {
  const seen = () => story().sees(cronOf({ concurrencyPolicy: "Replace" }, activeRun(1)), runOf(1));
  expect(seen().idles(120).deletes(runOf(1)).violated).toBeNull();
  expect(seen().idles(119).deletes(runOf(1)).violated).toMatch(/deletes Job work-1/);
});
