import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness } from "../cluster/testing.ts";
import { nominationsFollowStatuses } from "./nominations-follow-statuses.ts";
import { pendingPod, schedulerState } from "./testing.ts";

function stateWith(said: string, kept: string) {
  const state = schedulerState([], [pendingPod("a", { status: { nominatedNodeName: said } })]);
  const byPod = orderedMapFrom(kept === "" ? [] : [["Pod-a", { node: kept }]]);
  return { ...state, queue: { ...state.queue, nominator: { byPod } } };
}

const after = (before: object, now: object) =>
  new ClusterHarness(nominationsFollowStatuses, ["scheduler-1"], { "scheduler-1": before }).step("scheduler-1", now)
    .violated;

test("holds if the scheduler follows a change, or is ahead of the status", () => {
  expect(after(stateWith("", ""), stateWith("n1", "n1"))).toBeNull();
  expect(after(stateWith("", "n1"), stateWith("", "n1"))).toBeNull();
});

test("violated if it misses a nomination, or its end", () => {
  expect(after(stateWith("", ""), stateWith("n1", ""))).toContain("on no node, but its status now nominates n1");
  expect(after(stateWith("n1", "n1"), stateWith("", "n1"))).toContain("on n1, but its status now nominates none");
});
