import { expect, test } from "vitest";
import { emptyOrderedMap, orderedMapFrom } from "../../models/kernel/index.ts";
import { EMPTY_QUEUE, queueAdd, queueAddAfter, queueTake } from "../../models/machinery/client/workqueue.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { noLostWakeUps } from "./no-lost-wake-ups.ts";

const SECOND = 1_000_000;
const NONE = emptyOrderedMap();

/** The violation after a step at time 0 that leaves a process in this state. */
function violationAfter(id: string, state: Loose): string | null {
  return new ClusterHarness(noLostWakeUps, [id], { [id]: { slots: [] } }).step(id, state).violated;
}

function manager(queue: Loose, wakeAt: number, more: Loose = {}) {
  const slots = [{ name: "job", state: null, started: true, queue, ...more }];
  return violationAfter("controller-manager-1", { phase: "leading", slots, wakeAt });
}

function scheduler(place: string, wakeAt: number, more: Loose = {}) {
  const pod = { key: "default/web", since: 0, backoffUntil: SECOND, gatingPlugin: "" };
  const pods = orderedMapFrom([[pod.key, pod]]);
  const queue = { pods, active: NONE, backoff: NONE, unschedulable: NONE, [place]: orderedMapFrom([["1", pod.key]]) };
  const config = { bindingsMax: 1, unschedulableFlushUs: 300 * SECOND, flushEveryUs: 30 * SECOND };
  const idle = { phase: "leading", runsSince: 1, attempt: null, bindings: NONE, waiting: NONE };
  return violationAfter("scheduler-1", { ...idle, queue, config, wakeAt, ...more });
}

function proxy(syncAt: number, more: Loose = {}) {
  const config = { minSyncUs: SECOND, maxSyncUs: 30 * SECOND };
  const idle = { api: { informers: [{ synced: true }] }, syncs: 1, syncedAt: 0, pending: NONE, isFullDue: false };
  return violationAfter("proxy-1", { ...idle, config, syncAt, ...more });
}

test("a controller that has started takes a waiting key, unless it is syncing", () => {
  const waiting = queueAdd(queueAdd(EMPTY_QUEUE, "a"), "b");
  expect(manager(queueTake(waiting)![0], 0)).toBeNull();
  expect(manager(waiting, 0, { started: false })).toBeNull();
  expect(manager(waiting, SECOND)).toMatch("is due to sync a key of job, but waits until something else wakes it");
});

test("a manager has a timer for a delayed key, unless the controller is a real one", () => {
  const delayed = queueAddAfter(EMPTY_QUEUE, "a", 0, SECOND);
  expect(manager(delayed, SECOND)).toBeNull();
  expect(manager(delayed, 0, { state: undefined })).toBeNull();
  expect(manager(delayed, 0)).toMatch("is due to sync a delayed key of job in 1000 ms, but has no timer for that");
  expect(manager(delayed, 2 * SECOND)).toMatch("has no timer");
});

test("a scheduler tries an active pod, unless it is busy", () => {
  expect(scheduler("active", 0, { attempt: {} })).toBeNull();
  expect(scheduler("active", 0, { bindings: orderedMapFrom([["other", {}]]) })).toBeNull();
  expect(scheduler("active", 0)).toMatch("is due to try default/web, but waits");
});

test("a scheduler has a timer for a backoff, a flush and the deadline of a wait for claims", () => {
  expect(scheduler("backoff", SECOND)).toBeNull();
  expect(scheduler("backoff", 300 * SECOND)).toMatch("is due to try default/web again in 1000 ms");
  expect(scheduler("unschedulable", 320 * SECOND)).toBeNull();
  expect(scheduler("unschedulable", 0)).toMatch("is due to flush default/web");
  const waiting = orderedMapFrom([["other", { deadline: SECOND }]]);
  expect(scheduler("unschedulable", 320 * SECOND, { waiting })).toMatch("give up waiting for claims in 1000 ms");
});

test("a proxy with complete lists has a timer for its next sync", () => {
  expect(proxy(30 * SECOND)).toBeNull();
  expect(proxy(SECOND, { isFullDue: true })).toBeNull();
  expect(proxy(0, { syncs: 0, api: { informers: [{ synced: false }] } })).toBeNull();
  expect(proxy(0, { syncs: 0 })).toMatch("is due to write its first rules");
  expect(proxy(0)).toMatch("is due to sync its rules in 30000 ms");
  expect(proxy(30 * SECOND, { isFullDue: true })).toMatch("is due to write changed rules in 1000 ms");
});
