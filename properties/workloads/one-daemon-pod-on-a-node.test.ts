import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { oneDaemonPodOnANode } from "./one-daemon-pod-on-a-node.ts";
import { ManagerStory } from "./testing.ts";

const labels = { app: "log" };
const set = (rollingUpdate = {}) =>
  objectOf("DaemonSet", "log", { spec: { selector: { matchLabels: labels }, updateStrategy: { rollingUpdate } } });
const pod = (name: string, node: string, more = {}) => {
  const matchFields = [{ key: "metadata.name", operator: "In", values: [node] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] } };
  return podOf(name, { owner: set(), labels, spec: { affinity: { nodeAffinity } }, ...more });
};
const story = (rollingUpdate = {}) => {
  const daemonSet = set(rollingUpdate);
  return new ManagerStory(new ClusterHarness(oneDaemonPodOnANode).put(daemonSet)).sees("daemonsets", daemonSet);
};

test("holds with one pod per node, and with two during a surge", () => {
  expect(story().sees("pods", pod("a", "node-1")).asks(pod("", "node-2")).violated).toBeNull();
  expect(
    story()
      .sees("pods", pod("a", "node-1", { phase: "Failed" }))
      .asks(pod("", "node-1")).violated,
  ).toBeNull();
  expect(story({ maxSurge: 1 }).sees("pods", pod("a", "node-1")).asks(pod("", "node-1")).violated).toBeNull();
});

test("holds when the set still controls a pod that it does not select", () => {
  const relabelled = pod("a", "node-1", { labels: { app: "other" } });
  expect(story().sees("pods", relabelled).asks(pod("", "node-1")).violated).toBeNull();
});

test("violated by a second pod, even if the first is not bound yet", () => {
  expect(
    story()
      .sees("pods", pod("a", "node-1", { phase: "Pending" }))
      .asks(pod("", "node-1")).violated,
  ).toBe("controller-manager-1 creates another pod for DaemonSet log on node-1, though it knows of 1 there");
  expect(story().makes(pod("a", "node-1")).asks(pod("", "node-1")).violated).toMatch(/knows of 1 there/);
});
