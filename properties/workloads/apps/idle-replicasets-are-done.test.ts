import { expect, test } from "vitest";
import { type Loose, podOf } from "../../cluster/testing.ts";
import { idleReplicaSetsAreDone } from "./idle-replicasets-are-done.ts";
import { READY_AT_START, REFUSED, SyncStory, web, webPod } from "./testing.ts";

const status = { observedGeneration: 1, replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 1, availableReplicas: 1 };
const story = (replicas: number, more: Loose = {}) =>
  new SyncStory(idleReplicaSetsAreDone, web("ReplicaSet", { replicas }, { status: { ...status, ...more } }), [
    webPod("ReplicaSet", 0),
  ]);

test("missing pods and orphans need a place in the queue", () => {
  expect(story(1).ends().violated).toBeNull();
  expect(story(2).enqueues().ends().violated).toBeNull();
  expect(story(2).ends().violated).toBe("it has 1 of 2 pods");
  expect(story(1).sees(podOf("stray")).ends().violated).toBe("it has not adopted stray");
});

test("a ready pod that is not available needs a timer", () => {
  expect(story(1, { availableReplicas: 0 }).ends(5).violated).toBeNull();
  expect(story(1, { availableReplicas: 0 }).ends().violated).toBe(
    "it has the wrong status.availableReplicas: expected 1, got 0; the field must count the pods that have been ready for minReadySeconds",
  );
});

test("the timer comes when the next pod is available", () => {
  const set = web("ReplicaSet", { replicas: 1, minReadySeconds: 5 }, { status: { ...status, availableReplicas: 0 } });
  const waiting = () =>
    new SyncStory(idleReplicaSetsAreDone, set, [webPod("ReplicaSet", 0, 2, READY_AT_START)]).after(3);
  expect(waiting().ends(2).violated).toBeNull();
  expect(waiting().ends(5).violated).toBe("its timer comes 3000 ms after its next pod is available");
});

test("unmet expectations excuse a controller only if an event may never come", () => {
  const after = (act: (sync: SyncStory) => SyncStory) =>
    act(story(2).enqueues()).dequeues().expectsPod().after(1).ends().violated;
  expect(after((sync) => sync)).toBe("it has 1 of 2 pods");
  expect(after((sync) => sync.creates(webPod("ReplicaSet", 1), REFUSED))).toBe("it has 1 of 2 pods");
  expect(after((sync) => sync.deletes(webPod("ReplicaSet", 0)))).toBe("it has 1 of 2 pods");
  expect(after((sync) => sync.deletes(podOf("released")))).toBeNull();
});
