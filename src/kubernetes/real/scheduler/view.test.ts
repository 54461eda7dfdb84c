import { expect, test } from "vitest";
import { mapEntries, mapGet, orderedMapFrom } from "../../../../models/kernel/index.ts";
import { nodesOf } from "../../../../models/scheduler/framework/snapshot.ts";
import { SCHEDULER_DEFAULTS, scheduler } from "../../../../models/scheduler/scheduler.ts";
import { SchedulerTurn } from "../../../../models/scheduler/turn.ts";
import type { Loose } from "../../../../properties/cluster/testing.ts";
import { cacheObject, follow, followAnswer, type SchedulerReport, withCurrentNominees } from "./view.ts";

const podOf = (name: string, nodeName = ""): Loose => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace: "default", uid: name },
  spec: { nodeName, containers: [{ name: "main" }] },
});
const first = podOf("first");
const second = podOf("second");
const running = podOf("running", "n1");
const node = { apiVersion: "v1", kind: "Node", metadata: { name: "n1" } };

const CLOCK = { now: 0, wall: 0, hostBoots: 1 };

function withPods(state: Loose, pods: readonly Loose[]): Loose {
  const objects = orderedMapFrom(pods.map((pod) => [`default/${pod.metadata.name}`, pod]));
  const informers = state.api.informers.map((one: Loose) => (one.spec.resource === "pods" ? { ...one, objects } : one));
  return { ...state, api: { ...state.api, informers } };
}

/** Returns a turn whose informers show one node, a pod on it, and two pods that wait. */
function turnAfter(...reports: SchedulerReport[]): SchedulerTurn {
  const config: Loose = { ...SCHEDULER_DEFAULTS, id: "scheduler-1", api: { id: "scheduler-1", servers: ["api-1"] } };
  const { state } = scheduler.boot(null, config, CLOCK);
  const turn = new SchedulerTurn(CLOCK, withPods(state, [first, running, second]));
  cacheObject(turn, { type: "added", resource: "nodes", old: null, object: node });
  cacheObject(turn, { type: "added", resource: "pods", old: null, object: running });
  for (const report of reports) follow(turn, report);
  return turn;
}

const attempt = (pod: Loose) => ({ kind: "attempt", pod }) as const;
const CHOSEN = { kind: "chosen", node: "n1", scores: [] } as const;
const podsSeenBy = ({ state }: SchedulerTurn) => nodesOf(state.lastDecision!.snapshot)[0]!.pods.map(({ id }) => id);

test("a decision counts the pods that were assumed before its attempt began", () => {
  const forgotten = { kind: "forgotten", uid: "first", node: "n1" } as const;
  expect(podsSeenBy(turnAfter(attempt(first), CHOSEN, attempt(second), forgotten, CHOSEN))).toEqual([
    "running",
    "first",
  ]);
  expect(podsSeenBy(turnAfter(attempt(first), CHOSEN, forgotten, attempt(second), CHOSEN))).toEqual(["running"]);
});

test("a rejection has its victims, and the nominations of the last report of the queue", () => {
  const nominated = [{ key: "default/second", uid: "second", node: "n1", isDropped: false }];
  const { lastDecision } = turnAfter({ kind: "queue", waiting: [], nominated }, attempt(first), {
    kind: "rejected",
    message: "full",
    plugins: ["NodeResourcesFit"],
    nominated: "n1",
    victims: ["running"],
  }).state;
  expect(lastDecision).toMatchObject({ node: "", nominated: "n1", victims: [{ pod: running }] });
  expect(mapGet(lastDecision!.nominations, "n1")).toMatchObject([{ pod: second }]);
});

test("a nominated pod that the queue has dropped counts as an empty pod", () => {
  const nominated = [{ key: "default/second", uid: "second", node: "n1", isDropped: true }];
  const turn = turnAfter({ kind: "queue", waiting: [], nominated });
  withCurrentNominees(turn);
  expect(mapGet(turn.state.queue.nominator.byNode, "n1")).toMatchObject([{ pod: { spec: { containers: [] } } }]);
});

test("a reserved volume counts until its binding fails, unless it has been written", () => {
  const volume: Loose = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "disk" }, spec: {} };
  const turn = turnAfter(attempt(first), CHOSEN, { kind: "reserved", objects: [volume] });
  const keys = () =>
    [...mapEntries(turn.state.bindings), ...mapEntries(turn.state.storage.volumes)].map(([key]) => key);
  expect(keys()).toEqual(["first", "disk"]);
  follow(turn, { kind: "unreserved", uid: "first" });
  expect(keys()).toEqual([]);
  follow(turn, { kind: "reserved", objects: [volume] });
  followAnswer(turn, { kind: "object", object: volume } as Loose);
  follow(turn, { kind: "unreserved", uid: "first" });
  expect(keys()).toEqual(["PersistentVolume disk", "disk"]);
});

test.for(["first", "second"])("a written volume of two pods no longer counts when the binding of %s fails", (uid) => {
  const volume: Loose = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "disk" }, spec: {} };
  const reserved = { kind: "reserved", objects: [volume] } as const;
  const turn = turnAfter(attempt(first), CHOSEN, reserved, attempt(second), CHOSEN, reserved);
  followAnswer(turn, { kind: "object", object: volume } as Loose);
  follow(turn, { kind: "unreserved", uid });
  expect(turn.state.storage.volumes.size).toBe(0);
});

test("a written claim no longer counts after its binding has failed", () => {
  const claim: Loose = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec: {} };
  const turn = turnAfter(attempt(first), CHOSEN, { kind: "reserved", objects: [claim] });
  followAnswer(turn, { kind: "object", object: claim } as Loose);
  expect(turn.state.storage.claims.size).toBe(1);
  follow(turn, { kind: "unreserved", uid: "first" });
  expect([turn.state.bindings.size, turn.state.storage.claims.size]).toEqual([0, 0]);
});

test("a failed binding leaves the later version of its claim that another pod has assumed", () => {
  const reserved = (resourceVersion: string): Loose => ({
    kind: "reserved",
    objects: [
      { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data", resourceVersion }, spec: {} },
    ],
  });
  const turn = turnAfter(attempt(first), CHOSEN, reserved("1"), attempt(second), CHOSEN, reserved("3"));
  follow(turn, { kind: "unreserved", uid: "first" });
  expect(mapGet(turn.state.storage.claims, "data")?.metadata.resourceVersion).toBe("3");
});

test.for([
  ["stays as it was", first, false],
  ["is relabeled", { ...first, metadata: { ...first.metadata, labels: { app: "b" } } }, true],
  ["is replaced", { ...first, metadata: { ...first.metadata, uid: "other" } }, true],
  ["is bound", podOf("first", "n1"), true],
  ["is deleted", null, true],
] as const)("a rejection is a decision if its pod %s during the attempt", ([, latest, isChanged]) => {
  const { state } = turnAfter(attempt(first));
  const turn = new SchedulerTurn(CLOCK, withPods(state, latest === null ? [] : [latest]));
  follow(turn, { kind: "rejected", message: "full", plugins: ["NodeResourcesFit"], nominated: "", victims: [] });
  expect(turn.state.lastDecision).toMatchObject({ pod: { pod: first } });
  expect(turn.state.lastDecision!.changedPod).toBe(isChanged ? latest : undefined);
});
