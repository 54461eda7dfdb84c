import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { failedDaemonsWait } from "./failed-daemons-wait.ts";
import { ManagerStory } from "./testing.ts";

const log = objectOf("DaemonSet", "log");

/** The verdict on a new pod on node-1 where these have failed, and others elsewhere. */
function violationOf(here: number, elsewhere: number): string | null {
  const story = new ManagerStory(new ClusterHarness(failedDaemonsWait));
  for (let i = 0; i < here + elsewhere; i++)
    story.sees("pods", podOf(`log-${i}`, { owner: log, node: i < here ? "node-1" : "node-2", phase: "Failed" }));
  return story.asks(podOf("log-new", { owner: log, node: "node-1" })).violated;
}

test("violated when failed pods pile up on a node", () => {
  expect(violationOf(2, 2)).toBeNull();
  expect(violationOf(3, 0)).toBe(
    "controller-manager-1 creates another pod for DaemonSet log on node-1, where 3 failed pods are left",
  );
});
