import { expect, test } from "vitest";
import { cronStatusIsTrue } from "./cron-status-is-true.ts";
import { activeRun, at, cronOf, runOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(cronStatusIsTrue, "cronjob");

test("a new Job must be listed", () => {
  const started = () => story().sees(cronOf()).creates(runOf(1)).told(runOf(1));
  expect(started().writes(cronOf(), activeRun(1)).violated).toBeNull();
  expect(started().writes(cronOf(), {}).violated).toMatch(/does not list/);
});

test("a Job leaves the list when it has finished, and leaves the time of its success", () => {
  const cron = cronOf({}, activeRun(1));
  const writes = (job: object, more = {}) =>
    story()
      .sees(cron, job)
      .writes(cron, { lastScheduleTime: at(60), ...more });
  expect(writes(runOf(1, "Complete"), { lastSuccessfulTime: at(60) }).violated).toBeNull();
  expect(writes(runOf(1, "Complete")).violated).toMatch(/last success/);
  expect(writes(runOf(1)).violated).toMatch(/forgets Job work-1/);
});

test("a Job of its own that has the name of the run must be listed, and a foreign one need not", () => {
  const taken = (job: object) => story().sees(cronOf(), job).creates(runOf(1)).refused(409, "AlreadyExists", "retries");
  expect(taken(runOf(1)).violated).toMatch(/does not write its run work-1 into the status/);
  expect(taken({ ...runOf(1), metadata: { ...runOf(1).metadata, ownerReferences: [] } }).violated).toBeNull();
});

test("a sync that fails to create a Job must still record a finished one", () => {
  const left = (job: object) =>
    story()
      .sees(cronOf({}, activeRun(1)), job)
      .creates(runOf(2))
      .refused(403, "Forbidden", "retries").violated;
  expect(left(runOf(1))).toBeNull();
  expect(left(runOf(1, "Complete"))).toMatch(/leaves the finished Job work-1 in the status/);
});
