import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { daemonPodsDeletedOnce } from "./daemon-pods-deleted-once.ts";
import { ManagerStory } from "./testing.ts";

const set = objectOf("DaemonSet", "agent");
const pod = podOf("agent-a", { owner: set, node: "node-1" });
const deleted = { ...pod, metadata: { ...pod.metadata, deletionTimestamp: "2026-01-01T00:00:30Z" } };
const deletion = { verb: "delete", resource: "pods", namespace: "default", name: "agent-a", options: {} };

function story(): ManagerStory {
  const made = new ManagerStory(new ClusterHarness(daemonPodsDeletedOnce).put(pod));
  made.harness.step("controller-manager-1", { slots: [{ name: "daemonset" }], election: { identity: "one" } });
  return made.sees("pods", pod);
}

test("holds when the first deletion was not answered, or another leader requests the second", () => {
  expect(story().sends(deletion, 0).givesUp().sees("pods", deleted).sends(deletion, 0).violated).toBeNull();
  const run = story().sends(deletion, 0).told(pod).sees("pods", deleted);
  run.harness.step("controller-manager-1", { election: { identity: "two" } });
  expect(run.sends(deletion, 0).violated).toBeNull();
});

test("violated by a second deletion after the first was confirmed and seen", () => {
  expect(story().sends(deletion, 0).told(pod).sends(deletion, 0).violated).toBeNull();
  expect(story().sends(deletion, 0).told(pod).sees("pods", deleted).sends(deletion, 0).violated).toMatch(
    /^controller-manager-1 deletes pod agent-a again, though it was told/,
  );
});
