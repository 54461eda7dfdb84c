import { expect, test } from "vitest";
import { cronStartsDueJobs } from "./cron-starts-due-jobs.ts";
import { activeRun, cronOf, runOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(cronStartsDueJobs, "cronjob");
const starts = (spec: object, minute: number) =>
  story()
    .sees(cronOf(spec, activeRun(1)), runOf(1))
    .idles(190)
    .creates(runOf(minute)).violated;

test("holds for the latest due time", () => {
  expect(starts({}, 3)).toBeNull();
  expect(starts({ schedule: "2 0 15 jan thu" }, 2)).toBeNull();
});

test.each([
  [{}, 2, /not the run that is due/],
  [{}, 4, /not the run that is due/],
  [{ startingDeadlineSeconds: 9 }, 3, /not the run that is due/],
  [{ suspend: true }, 3, /suspended/],
  [{ concurrencyPolicy: "Forbid" }, 3, /beside work-1/],
  [{ concurrencyPolicy: "Replace" }, 3, /beside work-1/],
])("violated with %j for minute %i", (spec, minute, message) => {
  expect(starts(spec, minute)).toMatch(message);
});
