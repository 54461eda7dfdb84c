import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { replicaSetNoOvershoot } from "./replicaset-no-overshoot.ts";
import { ManagerStory } from "./testing.ts";

const labels = { app: "web" };
const set = (replicas: number, metadata = {}) =>
  objectOf("ReplicaSet", "web", { spec: { replicas, selector: { matchLabels: labels } }, metadata });
const pod = (name: string, more = {}) => podOf(name, { owner: set(0), labels, ...more });
const story = (replicas: number) =>
  new ManagerStory(new ClusterHarness(replicaSetNoOvershoot).put(set(replicas))).sees("replicasets", set(replicas));

test("holds up to the wanted replicas, without counting pods that have ended", () => {
  expect(story(2).sees("pods", pod("a")).asks(pod("")).violated).toBeNull();
  expect(
    story(1)
      .sees("pods", pod("a", { phase: "Failed" }))
      .asks(pod("")).violated,
  ).toBeNull();
});

test("holds when the set still controls a pod that it does not select", () => {
  const relabelled = pod("a", { labels: { app: "other" } });
  expect(story(1).sees("pods", relabelled).asks(pod("")).violated).toBeNull();
});

test("holds when a sync goes on after a smaller set has taken the name of its own", () => {
  const successor = withMeta(set(1), { uid: "another" });
  expect(story(3).sees("pods", pod("a")).sees("replicasets", successor).asks(pod("")).violated).toBeNull();
});

test("holds when a call got no answer, or the controller has restarted", () => {
  const run = story(1).asks(pod(""));
  expect(run.givesUp().asks(pod("")).violated).toBeNull();
  expect(story(1).makes(pod("a")).restarts().sees("replicasets", set(1)).asks(pod("")).violated).toBeNull();
});

test("holds when the manager has lost its lease, and its new cache lacks the pod", () => {
  expect(story(1).makes(pod("a")).leadsAgain().sees("replicasets", set(1)).asks(pod("")).violated).toBeNull();
});

test("violated by one pod more than wanted, whether the others are seen, created or only requested", () => {
  expect(story(1).sees("pods", pod("a")).asks(pod("")).violated).toBe(
    "controller-manager-1 creates another pod for ReplicaSet web, though it has seen 1, and the set wants only 1",
  );
  expect(story(1).makes(pod("a")).asks(pod("")).violated).toMatch(/has seen 0 and has just created 1,/);
  expect(story(1).asks(pod("")).asks(pod("")).violated).toMatch(/has seen 0 and has just created 1,/);
});

test("violated by a new pod for a set that is being deleted", () => {
  const deletionTimestamp = "2026-01-01T00:00:00Z";
  const deleted = withMeta(set(1), { deletionTimestamp });
  expect(story(1).sees("replicasets", deleted).asks(pod("")).violated).toMatch(/which it knows is being deleted/);
});
