import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { refusedTaintsAreTriedAgain } from "./refused-taints-are-tried-again.ts";

const MANAGER = "controller-manager-1";
const node = { resource: "nodes", namespace: "", name: "node-1", subresource: "" };
const patch = { ...node, verb: "patch", type: "merge", patch: { spec: { taints: [] } } };
const answer = (id: string, reason: string): Loose => {
  const status = { kind: "Status", apiVersion: "v1", status: "Failure", message: "", reason, code: 409 };
  const message = { kind: "apiAnswer", id, response: { kind: "status", status } };
  return { kind: "receive", now: 0, wall: 0, from: "api-1", message };
};

/** The manager asks for a taint and is told this. */
function refused(run: ClusterHarness, reason = "Conflict", key = "health"): ClusterHarness {
  const id = run.call(MANAGER, patch);
  const tag = { slot: 0, key, continuesSync: "slots" in run.process(MANAGER).state };
  const calls = mapSet(emptyOrderedMap<Loose>(), id, { tag });
  return run
    .step(MANAGER, { api: { bootedAt: 1, calls }, slots: [{ name: "node-lifecycle" }] })
    .step(MANAGER, {}, answer(id, reason));
}

const harness = () => new ClusterHarness(refusedTaintsAreTriedAgain);

test("holds when the manager reads the node again at once, or there was no conflict", () => {
  const run = refused(harness());
  run.call(MANAGER, { ...node, verb: "get" });
  expect(run.after(10).step(MANAGER, {}).violated).toBeNull();
  expect(refused(harness(), "NotFound").after(10).step(MANAGER, {}).violated).toBeNull();
});

test("violated when the manager goes on without trying again", () => {
  const run = refused(harness());
  expect(run.after(1).step(MANAGER, {}).violated).toBeNull();
  expect(run.after(9).step(MANAGER, {}).violated).toBe(
    "controller-manager-1 met a conflict when it changed the taints of node-1, and does not try again at once",
  );
});

test("holds after a restart of the manager, and after five conflicts", () => {
  expect(refused(harness()).after(10).restart(MANAGER, {}).step(MANAGER, {}).violated).toBeNull();
  const run = harness();
  for (let i = 0; i < 5; i++) refused(run);
  expect(run.after(10).step(MANAGER, {}).violated).toBeNull();
});

test("the answers to another sync for the same node do not count", () => {
  const run = harness();
  for (let i = 0; i < 5; i++) refused(refused(run, "NotFound", "conditions"));
  expect(run.after(10).step(MANAGER, {}).violated).toBeNull();
});
