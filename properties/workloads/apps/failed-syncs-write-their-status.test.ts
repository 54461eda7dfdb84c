import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { failedSyncsWriteTheirStatus } from "./failed-syncs-write-their-status.ts";
import { node, REFUSED, SyncStory, web, webPod, webRevision, webSet } from "./testing.ts";

function refused(kind: string, status: Loose, others: readonly Loose[] = []) {
  const owner = web(
    kind,
    { replicas: 1, progressDeadlineSeconds: 60 },
    { status: { observedGeneration: 1, ...status } },
  );
  const created = kind === "Deployment" ? webSet(2, 1) : webPod(kind, 0);
  return new SyncStory(failedSyncsWriteTheirStatus, owner, others).creates(created, REFUSED);
}

test("a ReplicaSet gets the condition ReplicaFailure, unless it has it", () => {
  expect(refused("ReplicaSet", {}).ends().violated).toBe(
    "fails to create pods, and then leaves a status that is outdated: ReplicaFailure is false, but a request for a pod has failed",
  );
  expect(refused("ReplicaSet", {}).updates(web("ReplicaSet")).ends().violated).toBeNull();
  const conditions = [{ type: "ReplicaFailure", status: "True", reason: "FailedCreate" }];
  expect(refused("ReplicaSet", { conditions }).ends().violated).toBeNull();
});

test("a DaemonSet counts the node that lacks its pod, and observes its generation", () => {
  const left = (status: Loose) => refused("DaemonSet", status, [node(0)]).ends().violated;
  const right = { desiredNumberScheduled: 1, numberUnavailable: 1 };
  expect(left(right)).toBeNull();
  expect(left({})).toMatch("status.desiredNumberScheduled: expected 1, got 0");
  expect(left({ ...right, observedGeneration: 0 })).toMatch("status.observedGeneration: expected 1, got 0");
});

test("a StatefulSet names its revisions", () => {
  const left = (status: Loose) => refused("StatefulSet", status, [webRevision("StatefulSet", 2)]).ends().violated;
  expect(left({ currentRevision: "v2", updateRevision: "v2" })).toBeNull();
  expect(left({})).not.toBeNull();
});

test("a Deployment reports that it could not create its ReplicaSet", () => {
  expect(refused("Deployment", {}).ends().violated).toMatch(/does not have the reason ReplicaSetCreateError$/);
  const conditions = [{ type: "Progressing", status: "False", reason: "ReplicaSetCreateError" }];
  expect(refused("Deployment", { conditions }).ends().violated).toBeNull();
});

test("only a rolling update writes its status after a refused update, and only after that of an old set", () => {
  const story = (version: number, spec: Loose = {}) =>
    new SyncStory(failedSyncsWriteTheirStatus, web("Deployment", spec), [webSet(1, 3), webSet(2, 1)]).updates(
      webSet(version, 2),
      REFUSED,
    );
  expect(story(1).ends().violated).toMatch(/^fails to update replicasets, and then leaves a status/);
  expect(story(1).updates(web("Deployment")).ends().violated).toBeNull();
  for (const ending of [story(2), story(1, { paused: true }), story(1, { strategy: { type: "Recreate" } })])
    expect(ending.ends().violated).toBeNull();
});

test("a DaemonSet writes no status if it then also fails to release a pod", () => {
  const left = (response?: Loose) =>
    refused("DaemonSet", {}, [node(0)])
      .patches(webPod("DaemonSet", 1), {}, response)
      .ends().violated;
  expect(left(REFUSED)).toBeNull();
  expect(left()).toMatch("leaves a status that is outdated");
});
