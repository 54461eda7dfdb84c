import { expect, test } from "vitest";
import { web, webSet } from "../apps/testing.ts";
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

test.each(["replicaset", "deployment", "statefulset", "daemonset"])(
  "the controller %s must retry too",
  (controller) => {
    const story = () => new SyncStory(failedSyncsAreRetried, controller).creates(jobPodOf("a"));
    expect(story().refused(403, "Forbidden", "retries").violated).toBeNull();
    expect(story().refused(403, "Forbidden", "forgets").violated).toContain(`does not retry ${controller}`);
  },
);

test("a Deployment may drop a conflict in the scale-down of a rolling update, but no other failure to scale", () => {
  const dropped = (version: number, spec = {}, code = 409, reason = "Conflict") =>
    new SyncStory(failedSyncsAreRetried, "deployment", "default/web")
      .sees(web("Deployment", spec), webSet(1, 2), webSet(2, 2))
      .sends({ verb: "update", resource: "replicasets", object: webSet(version, 1) })
      .refused(code, reason, "forgets").violated;
  expect(dropped(1)).toBeNull();
  expect(dropped(1, {}, 500, "InternalError")).toMatch(/failed to update replicasets/);
  expect(dropped(2)).toMatch(/failed to update replicasets/);
  expect(dropped(1, { paused: true })).toMatch(/failed to update replicasets/);
  expect(dropped(1, { strategy: { type: "Recreate" } })).toMatch(/failed to update replicasets/);
});

test("a StatefulSet may drop a conflict of a pod, but no other failure", () => {
  const update = () =>
    new SyncStory(failedSyncsAreRetried, "statefulset").sends({
      verb: "update",
      resource: "pods",
      object: jobPodOf("a"),
    });
  expect(update().refused(409, "Conflict", "forgets").violated).toBeNull();
  expect(update().refused(403, "Forbidden", "forgets").violated).toMatch(/failed to update pods/);
});
