import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { finishBinding } from "../../models/scheduler/cache.ts";
import { podInfoOf } from "../../models/scheduler/framework/pod-info.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { cacheIsWhatIsBound } from "./cache-is-what-is-bound.ts";
import { nodeOf, pendingPod, schedulerState } from "./testing.ts";

const n1 = nodeOf("n1");
const bound = pendingPod("x", { node: "n1" });
const assumed = pendingPod("y", { node: "n1" });
const waits = pendingPod("y");
const good = schedulerState([n1], [bound, waits], { assumed: [assumed] });
const seen = (state: Loose) =>
  new ClusterHarness(cacheIsWhatIsBound, undefined, { "scheduler-1": schedulerState([], []) }).step(
    "scheduler-1",
    state,
  ).violated;

test("holds for bound pods, and for assumed ones that are being bound", () => {
  expect(seen(good)).toBeNull();
  expect(seen(schedulerState([], []))).toBeNull();
});

test("violated by extra and missing nodes and pods", () => {
  const informersOf = (nodes: Loose[], pods: Loose[]) => ({ api: schedulerState(nodes, pods).api });
  expect(seen({ ...good, ...informersOf([], [bound, waits]) })).toBe(
    "scheduler-1 has n1 in its cache, but the node does not exist",
  );
  expect(seen({ ...good, ...informersOf([n1], [waits]) })).toBe(
    "scheduler-1 has default/x on n1, but the pod does not exist",
  );
  expect(seen({ ...good, ...informersOf([n1, nodeOf("n2")], [bound, waits]) })).toContain(
    "number of nodes in its cache: expected 2, got 1",
  );
  const other = pendingPod("z", { node: "n1" });
  expect(seen({ ...good, ...informersOf([n1], [bound, waits, other]) })).toContain("does not have default/z on n1");
});

test("violated by an assumed pod that is not being bound", () => {
  expect(seen({ ...good, bindings: orderedMapFrom([]) })).toBe(
    "scheduler-1 has assumed default/y on n1, but is not binding it",
  );
});

test("a pod whose binding has finished stays assumed only until its node or its deletion is seen", () => {
  const finished = (...pods: Loose[]) => {
    const cache = finishBinding(good.cache, assumed.metadata.uid);
    return seen({ ...good, cache, bindings: orderedMapFrom([]), api: schedulerState([n1], [bound, ...pods]).api });
  };
  expect(finished(waits)).toBeNull();
  expect(finished()).toBe("scheduler-1 has assumed default/y on n1, but the pod does not exist");
  expect(finished(assumed)).toMatch(/still only assumes default\/y/);
});

test("violated by a nomination of a deleted pod", () => {
  const gone = pendingPod("gone");
  const byPod = orderedMapFrom([[gone.metadata.uid as string, { node: "n1", pod: podInfoOf(gone) }]]);
  expect(seen({ ...good, queue: { ...good.queue, nominator: { byPod, byNode: orderedMapFrom([]) } } })).toBe(
    "scheduler-1 keeps room on n1 for default/gone, which does not exist",
  );
});

test("violated by an assumed claim that is written for no pod", () => {
  const claim = objectOf("PersistentVolumeClaim", "c");
  const storage = { claims: orderedMapFrom([["default/c", claim]]), volumes: orderedMapFrom<Loose>([]) };
  expect(seen({ ...good, storage })).toBe(
    "scheduler-1 takes PersistentVolumeClaim default/c to have changed, but writes it for no pod",
  );
  const waiting = orderedMapFrom([["other", { toWrite: [claim], written: [] }]]);
  expect(seen({ ...good, storage, waiting })).toBeNull();
});

test("a nominated pod counts once, until it is assumed", () => {
  const info = podInfoOf(waits);
  const keeping = (state: Loose, ...nodes: readonly string[]) => {
    const byPod = orderedMapFrom([[info.id, { node: "n1", pod: info }]]);
    const byNode = orderedMapFrom(nodes.map((node) => [node, [info]] as const));
    return seen({ ...state, queue: { ...state.queue, nominator: { byPod, byNode } } });
  };
  const waiting = schedulerState([n1], [waits]);
  expect(keeping(waiting, "n1")).toBeNull();
  expect(keeping(waiting)).toMatch("keeps room for 0 pods, but has nominated 1");
  expect(keeping(waiting, "n1", "n2")).toMatch("keeps room on n2 for default/y, which is not nominated there");
  expect(keeping(good, "n1")).toMatch("keeps room on n1 for default/y, which it has assumed");
});
