import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { deploymentProgressIsReported } from "./deployment-progress-is-reported.ts";
import { SyncStory, web, webSet } from "./testing.ts";

const timeOf = (second: number) => `2026-01-01T00:00:0${second}Z`;

function status(reason: string, second: number, readyReplicas = 0, changes: Loose = {}): Loose {
  const [value, since] = reason === "ProgressDeadlineExceeded" ? ["False", second] : ["True", 0];
  const times = { lastUpdateTime: timeOf(second), lastTransitionTime: timeOf(since) };
  return {
    replicas: 3,
    readyReplicas,
    conditions: [{ type: "Progressing", status: value, reason, ...times, ...changes }],
  };
}

function reported(second: number, next: Loose, spec: Loose = {}): string | null {
  const owner = web("Deployment", { progressDeadlineSeconds: 5, ...spec }, { status: status("ReplicaSetUpdated", 0) });
  return new SyncStory(deploymentProgressIsReported, owner).after(second).updates({ ...owner, status: next }).violated;
}

test("a timeout comes after the deadline, and not in a pause", () => {
  expect(reported(6, status("ProgressDeadlineExceeded", 6))).toBeNull();
  expect(reported(4, status("ProgressDeadlineExceeded", 4))).toMatch(/1000 ms early/);
  expect(reported(6, status("ProgressDeadlineExceeded", 6), { paused: true })).toMatch(/pause/);
});

test("progress extends the deadline, and nothing else does", () => {
  expect(reported(3, status("ReplicaSetUpdated", 3, 1))).toBeNull();
  expect(reported(3, status("ReplicaSetUpdated", 0, 1))).toMatch(/does not report the progress/);
  expect(reported(3, status("ReplicaSetUpdated", 3))).toMatch(/nothing has progressed/);
  expect(reported(3, status("NewReplicaSetAvailable", 3, 3))).toMatch(/not all replicas/);
});

test("the condition has the status of its reason, and the time of its last change", () => {
  const updated = (changes: Loose) => reported(3, status("ReplicaSetUpdated", 3, 1, changes));
  expect(updated({ lastTransitionTime: timeOf(3) })).toMatch(/Progressing last changed at/);
  expect(updated({ status: "False", lastTransitionTime: timeOf(3) })).toMatch(/with the status False/);
});

test("the creation of a set is reported, and only then", () => {
  const owner = web("Deployment", { progressDeadlineSeconds: 5 });
  const created = () => new SyncStory(deploymentProgressIsReported, owner).creates(webSet(2, 1));
  expect(created().updates({ ...owner, status: status("NewReplicaSetCreated", 0) }).violated).toBeNull();
  expect(created().updates({ ...owner, status: {} }).violated).toBe("does not report NewReplicaSetCreated");
  expect(reported(3, status("NewReplicaSetCreated", 3))).toMatch(/has not tried to create a set/);
});

test("a status with new counts reports a deadline that has passed", () => {
  const stuck = { ...status("ReplicaSetUpdated", 0), replicas: 0 };
  const owner = web("Deployment", { progressDeadlineSeconds: 5 }, { status: stuck });
  const counted = (second: number) =>
    new SyncStory(deploymentProgressIsReported, owner)
      .after(second)
      .updates({ ...owner, status: { ...stuck, observedGeneration: 1 } }).violated;
  expect(counted(4)).toBeNull();
  expect(counted(7)).toBe("does not report that its deadline has passed");
});

test("a Deployment without a deadline may keep or remove the condition, but reports nothing new", () => {
  const spec = { progressDeadlineSeconds: 2 ** 31 - 1 };
  expect(reported(3, {}, spec)).toBeNull();
  expect(reported(3, status("ReplicaSetUpdated", 0), spec)).toBeNull();
  expect(reported(3, status("FoundNewReplicaSet", 3), spec)).toBe("reports FoundNewReplicaSet, but has no deadline");
});
