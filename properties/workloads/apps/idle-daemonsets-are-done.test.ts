import { expect, test } from "vitest";
import { type Loose, withMeta } from "../../cluster/testing.ts";
import { idleDaemonSetsAreDone } from "./idle-daemonsets-are-done.ts";
import { node, SyncStory, web, webPod, webRevision } from "./testing.ts";

/** The set has one old pod. */
function left(updateStrategy: Loose, ...others: Loose[]): string | null {
  const status = {
    observedGeneration: 1,
    desiredNumberScheduled: 1,
    currentNumberScheduled: 1,
    numberReady: 1,
    numberAvailable: 1,
  };
  const seen = [webRevision("DaemonSet", 2), node(0), webPod("DaemonSet", 0, 1), ...others];
  return new SyncStory(idleDaemonSetsAreDone, web("DaemonSet", { updateStrategy }, { status }), seen).ends().violated;
}

test("each eligible node has a pod", () => {
  expect(left({ type: "OnDelete" }, node(1, [{ key: "busy", effect: "NoSchedule" }]))).toBeNull();
  expect(left({ type: "OnDelete" }, node(1))).toBe("node-1 has no pod");
});

test("a rolling update goes on while it has room", () => {
  expect(left({})).toBe("pod web-0 is due for its update");
  expect(left({ rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } })).toBe("pod web-0 is due for its update");
});

test("the status may count a node that went during or after the last sync", () => {
  const status = { observedGeneration: 1, desiredNumberScheduled: 1, numberUnavailable: 1 };
  const set = web("DaemonSet", {}, { status });
  const story = (...nodes: Loose[]) =>
    new SyncStory(idleDaemonSetsAreDone, set, [webRevision("DaemonSet", 2), ...nodes]);
  expect(story().ends().violated).toBe(
    "it has the wrong status.desiredNumberScheduled: expected 0, got 1; the field must count the nodes that should run the pod",
  );
  expect(story(node(0)).enqueues().ends().after(1).loses(node(0)).dequeues().ends().violated).toBeNull();
  const writing = story(node(0)).enqueues().updates(set);
  expect(writing.loses(node(0)).after(1).dequeues().ends().violated).toBeNull();
});

test("during a surge, only an old pod that is ready waits for its successor", () => {
  const beside = (ready: boolean) => {
    const numbers = ready ? { numberReady: 1, numberAvailable: 1 } : { numberUnavailable: 1 };
    const status = { observedGeneration: 1, desiredNumberScheduled: 1, currentNumberScheduled: 1, ...numbers };
    const set = web("DaemonSet", { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } }, { status });
    const pods = [webPod("DaemonSet", 0, 1, { ready }), webPod("DaemonSet", 1, 2, { node: "node-0", ready: false })];
    return new SyncStory(idleDaemonSetsAreDone, set, [webRevision("DaemonSet", 2), node(0), ...pods]).ends().violated;
  };
  expect(beside(true)).toBeNull();
  expect(beside(false)).toBe("pod web-0 is due for its update");
});

test("expectations hold back a successor only if the sync has changed a pod after the replacement", () => {
  const set = web("DaemonSet");
  const successor = withMeta(set, { uid: "successor" });
  const creating = () =>
    new SyncStory(idleDaemonSetsAreDone, set, [node(0), node(1)]).creates(webPod("DaemonSet", 0)).sees(successor);
  const idle = (story: SyncStory) => story.expectsPod().after(1).ends().violated;
  expect(idle(creating())).toBe("node-0 has no pod");
  expect(idle(creating().creates(webPod("DaemonSet", 1)))).toBeNull();
});

test("the status need not count a node that has joined after its pod", () => {
  const set = web("DaemonSet", {}, { status: { observedGeneration: 1 } });
  const story = (...others: Loose[]) =>
    new SyncStory(idleDaemonSetsAreDone, set, [webRevision("DaemonSet", 2), webPod("DaemonSet", 0), ...others]);
  expect(story(node(0)).ends().violated).toMatch("status.desiredNumberScheduled: expected 1, got 0");
  expect(story().ends().after(1).sees(node(0)).ends().violated).toBeNull();
});
