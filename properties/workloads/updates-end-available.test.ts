import { expect, test } from "vitest";
import { type Loose, withMeta } from "../cluster/testing.ts";
import { SyncStory, web, webRevision } from "./apps/testing.ts";
import { updatesEndAvailable } from "./updates-end-available.ts";

const set = (currentRevision: string, availableReplicas: number) => {
  const status = { replicas: 2, readyReplicas: 2, availableReplicas, currentRevision, updateRevision: "v2" };
  return web("StatefulSet", { replicas: 2, minReadySeconds: 5 }, { status });
};
const first = webRevision("StatefulSet", 1);
const story = (current: string, ...revisions: Loose[]) =>
  new SyncStory(updatesEndAvailable, set(current, 1), [...revisions, webRevision("StatefulSet", 2)]);

test("holds when all pods are available as the revision becomes current, or it was current before", () => {
  expect(story("v1", first).updates(set("v2", 2)).violated).toBeNull();
  expect(story("v2").updates(set("v2", 0)).violated).toBeNull();
});

test("holds when the cache lacks the former revision, or the set does not select it any more", () => {
  expect(story("v1").updates(set("v2", 1)).violated).toBeNull();
  expect(story("v1", withMeta(first, { labels: { app: "other" } })).updates(set("v2", 1)).violated).toBeNull();
});

test("violated when some pods are only ready", () => {
  expect(story("v1", first).updates(set("v2", 1)).violated).toBe(
    "writes that its update is done, but only 1 of 2 pods are available",
  );
});

test("violated when all pods are updated and available, and the old revision stays current", () => {
  const updated = (availableReplicas: number) => {
    const object = set("v1", availableReplicas);
    return { ...object, status: { ...(object["status"] as Loose), updatedReplicas: 2 } };
  };
  expect(story("v1", first).updates(updated(1)).violated).toBeNull();
  expect(story("v1", first).updates(updated(2)).violated).toBe(
    "writes that its update is not done, but all pods are updated and available: the current revision is still v1",
  );
});
