import { expect, test } from "vitest";
import { type Loose, withMeta } from "../../cluster/testing.ts";
import { cronsActInTime } from "./crons-act-in-time.ts";
import { activeRun, cronOf, runOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(cronsActInTime, "cronjob");
const idle = (spec: object, job = runOf(1)) =>
  story()
    .sees(cronOf(spec, activeRun(1)), job)
    .idles(130).violated;

test("holds if no run may start", () => {
  expect(idle({ suspend: true })).toBeNull();
  expect(idle({ concurrencyPolicy: "Forbid" })).toBeNull();
  expect(idle({ startingDeadlineSeconds: 1 })).toBeNull();
  expect(idle({ schedule: "@every 5s", concurrencyPolicy: "Forbid" })).toBeNull();
});

test("violated by a run that does not start, or a finished Job that stays active", () => {
  expect(idle({})).toMatch(/without its run of 2026-01-01T00:02:00Z/);
  expect(idle({}, runOf(1, "Failed"))).toMatch(/active Job work-1, which has ended/);
});

test("a retry is an excuse only if the API has refused something", () => {
  const retrying = (code: number, reason: string) =>
    story()
      .sees(cronOf({}, activeRun(1)))
      .sends({ verb: "get", resource: "jobs", name: "work-1" })
      .refused(code, reason, "retries")
      .idles(6).violated;
  expect(retrying(504, "Timeout")).toBeNull();
  expect(retrying(404, "NotFound")).toMatch(/active Job work-1, which has ended/);
});

test("after a jump of the clock, a run is due only when the timer of a run with a free name has fired", () => {
  const jumped = story()
    .sees(cronOf({ schedule: "@every 12s" }, activeRun(0)), runOf(0))
    .idles(20)
    .jumps(900);
  expect(jumped.idles(20).violated).toBeNull();
  expect(jumped.idles(30).violated).toMatch(/without its run of 2026-01-01T00:16:00Z/);
});

test("a deleted Job may stay active if it had no owner, because its deletion wakes no CronJob", () => {
  const afterDeleting = (job: Loose) => {
    const run = story();
    run.harness.put(job).remove(job);
    return run.sees(cronOf({}, activeRun(1))).idles(6).violated;
  };
  expect(afterDeleting(runOf(1))).toMatch(/active Job work-1, which has ended/);
  expect(afterDeleting(withMeta(runOf(1), { ownerReferences: [] }))).toBeNull();
});
