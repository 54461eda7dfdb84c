import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { nominatedRoomIsKept } from "./nominated-room-is-kept.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const nodes = [nodeOf("n1")];
const first = pendingPod("first", { cpu: "1500m", priority: 10 });
const later = (cpu: string, priority: number) => pendingPod("later", { cpu, priority });
const begin = (pods: readonly object[] = [first]) => {
  const state = schedulerState(nodes, pods);
  const run = new ClusterHarness(nominatedRoomIsKept);
  return { run: run.step("scheduler-1", decided(state, first, { nominated: "n1" })), state };
};
const takes = ({ run, state }: ReturnType<typeof begin>, pod: object, more: object = {}) =>
  run.step("scheduler-1", decided({ ...state, lastDecision: { number: 1 }, ...more }, pod, { node: "n1" })).violated;

test("violated by a less important pod that takes the room", () => {
  expect(takes(begin(), later("1", 5))).toBe(
    "default/later of priority 5 takes the room on n1 from the nominated pod first of priority 10",
  );
});

test("violated even if the scheduler knows of the nomination", () => {
  const { run, state } = begin();
  const known = decided({ ...state, lastDecision: { number: 1 } }, later("1", 5), {
    node: "n1",
    nominations: [["n1", [first]]],
  });
  expect(run.step("scheduler-1", known).violated).toContain("takes the room on n1");
});

test("counts the nominated pod once if the scheduler knows of the nomination", () => {
  const { run, state } = begin();
  const known = decided({ ...state, lastDecision: { number: 1 } }, later("500m", 5), {
    node: "n1",
    nominations: [["n1", [first]]],
  });
  expect(run.step("scheduler-1", known).violated).toBeNull();
});

test("holds if both pods fit, if the second one is more important, or if the nomination has ended", () => {
  expect(takes(begin(), later("500m", 5))).toBeNull();
  expect(takes(begin(), later("1", 11))).toBeNull();
  expect(takes(begin(), later("1", 5), schedulerState(nodes, []))).toBeNull();
  const noted = begin();
  noted.run.note("scheduler-1", "scheduler/preemption-failed");
  expect(takes(noted, later("1", 5))).toBeNull();
});

test("a nominated pod counts in its latest version, even before its status shows the nomination", () => {
  const { metadata, ...shrunk } = pendingPod("first", { cpu: "500m", priority: 10 });
  const latest = { ...shrunk, metadata: { ...metadata, resourceVersion: "99" } };
  expect(takes(begin(), later("1", 5), schedulerState(nodes, [latest]))).toBeNull();
  expect(takes(begin(), later("2", 5), schedulerState(nodes, [latest]))).toContain("takes the room on n1");
});
