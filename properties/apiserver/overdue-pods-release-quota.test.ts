import { expect, test } from "vitest";
import { timeOf } from "../../models/machinery/time.ts";
import { withMeta } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { overduePodsReleaseQuota } from "./overdue-pods-release-quota.ts";
import { pod, quota } from "./testing.ts";

/** The pod stops counting 10 s after the start, and the controller counts again every 20 s. */
const story = () =>
  new TermStory(overduePodsReleaseQuota, "resourcequota", { resyncUs: 20_000_000 }).put(
    quota("100m"),
    withMeta(pod(), { deletionTimestamp: timeOf(5_000_000), deletionGracePeriodSeconds: 5 }),
  );

test("an overdue pod may count until the next periodic recount, and no longer", () => {
  expect(story().after(30).violated).toBeNull();
  expect(story().after(40).violated).toMatch("used.cpu: expected 0, got 0.1");
  expect(story().after(30).put(quota("0")).after(60).violated).toBeNull();
});
