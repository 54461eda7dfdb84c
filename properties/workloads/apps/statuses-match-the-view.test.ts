import { expect, test } from "vitest";
import { type Loose, withMeta } from "../../cluster/testing.ts";
import { statusesMatchTheView } from "./statuses-match-the-view.ts";
import { node, REFUSED, SyncStory, web, webPod, webRevision, webSet } from "./testing.ts";

const available = (status: string) => ({ conditions: [{ type: "Available", status }] });

test.each<[string, Loose[], Loose, Loose, RegExp]>([
  [
    "ReplicaSet",
    [webPod("ReplicaSet", 0), webPod("ReplicaSet", 1, 2, { deleting: true })],
    { replicas: 1, fullyLabeledReplicas: 1, readyReplicas: 1, availableReplicas: 1, terminatingReplicas: 1 },
    { readyReplicas: 2 },
    /status.readyReplicas: expected 1, got 2/,
  ],
  [
    "Deployment",
    [webSet(1, 2), webSet(2, 1, 0)],
    {
      replicas: 3,
      updatedReplicas: 1,
      readyReplicas: 2,
      availableReplicas: 2,
      unavailableReplicas: 1,
      ...available("False"),
    },
    available("True"),
    /Available is true with 2 available replicas/,
  ],
  [
    "StatefulSet",
    [webRevision("StatefulSet", 2), webPod("StatefulSet", 0, 2, { ready: false })],
    { replicas: 1, currentReplicas: 1, updatedReplicas: 1, currentRevision: "v2", updateRevision: "v2" },
    { currentRevision: "v1" },
    /status.currentRevision: expected "v2", got "v1"/,
  ],
  [
    "DaemonSet",
    [webRevision("DaemonSet", 2), node(0), node(1, [{ key: "busy", effect: "NoSchedule" }]), webPod("DaemonSet", 1)],
    { desiredNumberScheduled: 1, numberUnavailable: 1, numberMisscheduled: 1 },
    { numberReady: 1 },
    /status.numberReady: expected 0, got 1/,
  ],
])("the status of a %s", (kind, others, right, wrong, why) => {
  const written = (status: Loose) =>
    new SyncStory(statusesMatchTheView, web(kind), others).updates(
      web(kind, {}, { status: { observedGeneration: 1, ...status } }),
    ).violated;
  expect(written(right)).toBeNull();
  expect(written({ ...right, ...wrong })).toMatch(why);
});

test("ReplicaFailure says which request has failed", () => {
  const written = (reason: string) => {
    const status = { observedGeneration: 1, conditions: [{ type: "ReplicaFailure", status: "True", reason }] };
    const story = new SyncStory(statusesMatchTheView, web("ReplicaSet")).creates(webPod("ReplicaSet", 0), REFUSED);
    return story.updates(web("ReplicaSet", {}, { status })).violated;
  };
  expect(written("FailedCreate")).toBeNull();
  expect(written("FailedDelete")).toMatch('reason of ReplicaFailure: expected "FailedCreate", got "FailedDelete"');
});

test("a DaemonSet's new pod still counts if it is orphaned later in the same sync", () => {
  const pod = webPod("DaemonSet", 0, 2, { ready: false });
  const orphan = { ...pod, metadata: { ...pod.metadata, ownerReferences: [] } };
  const old = webRevision("DaemonSet", 1);
  const counts = { desiredNumberScheduled: 2, currentNumberScheduled: 1, updatedNumberScheduled: 1 };
  const written = (seenFirst: Loose) =>
    new SyncStory(statusesMatchTheView, web("DaemonSet"), [old, webRevision("DaemonSet", 2), node(0), node(1)])
      .creates(pod)
      .sees(seenFirst)
      .deletes(old)
      .sees(orphan)
      .updates(web("DaemonSet", {}, { status: { ...counts, numberUnavailable: 2 } })).violated;
  expect(written(pod)).toBeNull();
  expect(written(orphan)).not.toBeNull();
});

test("a DaemonSet's new pod need not count if it is orphaned before the sync reads its pods again", () => {
  const pod = webPod("DaemonSet", 1, 2, { ready: false });
  const orphan = { ...pod, metadata: { ...pod.metadata, ownerReferences: [] } };
  const old = webRevision("DaemonSet", 1);
  const others = [old, webRevision("DaemonSet", 2), node(0), node(1), webPod("DaemonSet", 0, 2, { ready: false })];
  const counts = { currentNumberScheduled: 1, updatedNumberScheduled: 1, numberReady: 1, numberAvailable: 1 };
  const story = new SyncStory(statusesMatchTheView, web("DaemonSet"), others)
    .creates(pod)
    .sees(pod)
    .deletes(old)
    .sees(orphan, webPod("DaemonSet", 0))
    .updates(web("DaemonSet", {}, { status: { ...counts, desiredNumberScheduled: 2, numberUnavailable: 1 } }));
  expect(story.violated).toBeNull();
});

test("a rollout reports the ReplicaFailure of any of its sets", () => {
  const failure = { type: "ReplicaFailure", status: "True", reason: "FailedCreate" };
  const failing = { ...webSet(1, 0), status: { conditions: [failure] } };
  const written = (...conditions: object[]) => {
    const counts = { observedGeneration: 1, replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3 };
    const status = { ...counts, conditions: [{ type: "Available", status: "True" }, ...conditions] };
    const story = new SyncStory(statusesMatchTheView, web("Deployment"), [webSet(0, 0), failing, webSet(2, 3)]);
    return story.updates(web("Deployment", {}, { status })).violated;
  };
  expect(written(failure)).toBeNull();
  expect(written()).toBe(
    "writes a status that contradicts its view: ReplicaFailure is missing, but its sets report FailedCreate",
  );
});

test("a Deployment sums the terminating pods only if each synced set reports them", () => {
  const reporting = (set: Loose, terminatingReplicas?: number) => ({
    ...set,
    status: { ...set.status, terminatingReplicas },
  });
  const written = (ofNewSet: number | undefined, terminatingReplicas: number | undefined) => {
    const counts = { observedGeneration: 1, replicas: 3, updatedReplicas: 3, readyReplicas: 3, availableReplicas: 3 };
    const sets = [reporting(webSet(1, 0), 1), reporting(webSet(2, 3), ofNewSet)];
    const status = { ...counts, terminatingReplicas, ...available("True") };
    return new SyncStory(statusesMatchTheView, web("Deployment"), sets).updates(web("Deployment", {}, { status }))
      .violated;
  };
  expect(written(0, 1)).toBeNull();
  expect(written(0, undefined)).toMatch("status.terminatingReplicas: expected 1, got 0");
  expect(written(undefined, undefined)).toBeNull();
  expect(written(undefined, 1)).toMatch("status.terminatingReplicas: expected nothing, got 1");
});

test("a DaemonSet that waits for its pods keeps the observed generation of the set that it has read again", () => {
  const counts = { desiredNumberScheduled: 1, numberUnavailable: 1 };
  const set = (status: Loose) => web("DaemonSet", {}, { status });
  const story = () =>
    new SyncStory(statusesMatchTheView, set({ observedGeneration: 1 }), [webRevision("DaemonSet", 2), node(0)]);
  expect(story().gets(set({})).updates(set(counts)).violated).toBeNull();
  expect(story().updates(set(counts)).violated).toMatch("status.observedGeneration: expected 1, got 0");
});

test("a StatefulSet reads its revisions after it has released a pod", () => {
  const status = { observedGeneration: 1, currentRevision: "v2", updateRevision: "v2" };
  const written = (story: SyncStory) =>
    story.sees(webRevision("StatefulSet", 2)).updates(web("StatefulSet", {}, { status })).violated;
  const story = () => new SyncStory(statusesMatchTheView, web("StatefulSet"));
  const released = withMeta(webPod("StatefulSet", 0), { ownerReferences: [] });
  expect(written(story().patches(released, {}))).toBeNull();
  expect(written(story().creates(webPod("StatefulSet", 0)))).toMatch("status.updateRevision: expected nothing");
});
