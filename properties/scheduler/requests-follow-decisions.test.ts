import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { requestsFollowDecisions } from "./requests-follow-decisions.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const low = pendingPod("low", { node: "n1" });
const pod = pendingPod("a", { priority: 10 });

function after(decision: Loose, request: Loose, stored: Loose = low): string | null {
  const state = decided(schedulerState([nodeOf("n1")], [low]), pod, decision);
  const run = new ClusterHarness(requestsFollowDecisions).put(stored).step("scheduler-1", state);
  run.call("scheduler-1", { resource: "pods", namespace: "default", ...request });
  return run.violated;
}

test("a binding names the chosen node", () => {
  const binding = (name: string) => ({ verb: "create", object: { metadata: pod.metadata, target: { name } } });
  expect(after({ node: "n1" }, binding("n1"))).toBeNull();
  expect(after({ node: "n1" }, binding("n2"))).toBe("scheduler-1 binds default/a to n2 without such a decision");
});

test("only a victim is deleted, and only with its condition", () => {
  const deletion = { verb: "delete", name: "low", options: { preconditions: { uid: "Pod-low" } } };
  const conditions = [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }];
  const marked = { ...low, status: { conditions } };
  expect(after({ nominated: "n1", victims: [low] }, deletion, marked)).toBeNull();
  expect(after({ nominated: "n1", victims: [low] }, deletion)).toContain("without giving it the condition");
  // The patch has removed it from the store.
  expect(after({ nominated: "n1", victims: [low] }, deletion, pod)).toBeNull();
  expect(after({}, deletion, marked)).toContain("which it has not chosen as a victim");
});

test("a victim is marked again only if the first patch has failed", () => {
  const status = { conditions: [{ type: "DisruptionTarget" }] };
  const patch = { metadata: { uid: "Pod-low" }, status };
  const mark: Loose = {
    verb: "patch",
    resource: "pods",
    namespace: "default",
    name: "low",
    subresource: "status",
    patch,
  };
  const markedAfter = (response: Loose) => {
    const state = decided(schedulerState([nodeOf("n1")], [low]), pod, { nominated: "n1", victims: [low] });
    const run = new ClusterHarness(requestsFollowDecisions).put(low).step("scheduler-1", state);
    const message = { kind: "apiAnswer", id: run.call("scheduler-1", mark), response };
    run.step("scheduler-1", {}, { kind: "receive", message } as Loose).call("scheduler-1", mark);
    return run.violated;
  };
  expect(markedAfter({ kind: "status", status: { status: "Failure", code: 500 } })).toBeNull();
  expect(markedAfter({ kind: "object", object: low })).toBe(
    "scheduler-1 marks default/low again instead of deleting it",
  );
});
