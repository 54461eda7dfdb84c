import { expect, test } from "vitest";
import { failedSyncsAreRetried } from "./failed-syncs-are-retried.ts";
import { jobOf, jobPodOf, SyncStory } from "./testing.ts";

const creation = () => new SyncStory(failedSyncsAreRetried, "job").sees(jobOf()).creates(jobPodOf("a"));

test("holds if the key waits for a retry, or if a retry cannot help", () => {
  expect(creation().refused(403, "Forbidden", "retries").violated).toBeNull();
  expect(creation().refused(404, "NotFound", "forgets").violated).toBeNull();
});

test("violated if the sync ends as if it had succeeded", () => {
  expect(creation().refused(403, "Forbidden", "forgets").violated).toMatch(
    /does not retry job default\/work after it failed to create pods/,
  );
});

test.each(["replicaset", "daemonset"])("the controller %s must retry too", (controller) => {
  const story = () => new SyncStory(failedSyncsAreRetried, controller).creates(jobPodOf("a"));
  expect(story().refused(403, "Forbidden", "retries").violated).toBeNull();
  expect(story().refused(403, "Forbidden", "forgets").violated).toContain(`does not retry ${controller}`);
});
