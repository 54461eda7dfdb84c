import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { replicaSetChangesAreJustified } from "./replicaset-changes-are-justified.ts";
import { REFUSED, SyncStory, web, webPod } from "./testing.ts";

const pod = (index: number) => webPod("ReplicaSet", index);
const story = (replicas: number, config: Loose = {}) =>
  new SyncStory(replicaSetChangesAreJustified, web("ReplicaSet", { replicas }), [pod(0), pod(1)], config);

test("a sync closes the gap that it saw when it began, and no more", () => {
  expect(story(4).creates(pod(2)).sees(pod(2), pod(9)).creates(pod(3)).violated).toBeNull();
  expect(story(3).creates(pod(2)).creates(pod(3)).violated).toMatch(
    /after 1 others, but it saw 2 active pods and wants 3/,
  );
  expect(story(1).deletes(pod(0)).violated).toBeNull();
  expect(story(1).deletes(pod(0)).deletes(pod(1)).violated).toMatch(/deletes pod web-1 after 1 others/);
});

test("a burst and a failed batch end a sync, and the next one starts again", () => {
  expect(story(9, { burstReplicas: 1 }).creates(pod(2)).creates(pod(3)).violated).toMatch(/beyond its burst/);
  expect(story(9).creates(pod(2), REFUSED).creates(pod(3)).violated).toMatch(/last batch had a failure/);
  expect(story(9).creates(pod(2)).creates(pod(3), REFUSED).creates(pod(4)).violated).toBeNull();
  expect(story(9).creates(pod(2), REFUSED).ends().creates(pod(3)).violated).toBeNull();
});

test("an adopted pod counts as the cache had it, even if it has failed since", () => {
  const orphan = webPod("ReplicaSet", 2, 2, { owner: undefined });
  const failed = webPod("ReplicaSet", 2, 2, { phase: "Failed" });
  const adopting = () => story(2).sees(orphan).patches(failed, {});
  expect(adopting().deletes(orphan).violated).toBeNull();
  expect(adopting().deletes(orphan).deletes(pod(0)).violated).toMatch(/it saw 3 active pods/);
});
