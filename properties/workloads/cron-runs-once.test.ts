import { expect, test } from "vitest";
import { ClusterHarness, objectOf, ownedBy } from "../cluster/testing.ts";
import { runOf, SyncStory } from "./batch/testing.ts";
import { cronRunsOnce } from "./cron-runs-once.ts";

const hourly = objectOf("CronJob", "hourly");
const job = (name: string, at: string) =>
  objectOf("Job", name, {
    metadata: { ...ownedBy(hourly), annotations: { "batch.kubernetes.io/cronjob-scheduled-timestamp": at } },
  });
const one = "2026-01-01T01:00:00Z";
const two = "2026-01-01T02:00:00Z";
const harness = () => new ClusterHarness(cronRunsOnce).put(job("a", one));

test("holds for one Job at each time, and when a deleted one is created again", () => {
  expect(harness().put(job("a", one)).put(job("b", two)).violated).toBeNull();
  expect(harness().remove(job("a", one)).put(job("b", one)).violated).toBeNull();
});

test("violated by a second Job for the same time", () => {
  expect(harness().put(job("b", one)).violated).toBe(
    "CronJob hourly has two Jobs for 2026-01-01T01:00:00Z: default/b and default/a",
  );
});

test("a Job is named after the minute of its run", () => {
  const creates = (name: string) =>
    new SyncStory(cronRunsOnce, "cronjob").creates({ ...runOf(1), metadata: { ...runOf(1).metadata, name } }).violated;
  expect(creates("work-29453761")).toBeNull();
  expect(creates("work-61")).toMatch(/not after the minute 29453761/);
});
