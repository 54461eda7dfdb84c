import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { retriesAreOnTime } from "./retries-are-on-time.ts";
import { decided, pendingPod, queued, schedulerState } from "./testing.ts";

const pod = pendingPod("a");
const state = schedulerState([], [pod]);
const queueWith = (entry: Loose) => ({ queue: { ...state.queue, pods: orderedMapFrom([queued(pod, entry)]) } });
const at = (seconds: number, name = "tick") => ({ kind: "timer", now: seconds * 1e6, wall: 0, name }) as const;

/** The pod is rejected at 0 s, and gets this place. Then the scheduler takes steps at these times. */
function rejected(entry: Loose, ...seconds: readonly number[]): ClusterHarness {
  const run = new ClusterHarness(retriesAreOnTime, ["scheduler-1"], { "scheduler-1": state });
  run.step("scheduler-1", queueWith({})).step("scheduler-1", { ...decided(state, pod), ...queueWith(entry) });
  for (const second of seconds) run.step("scheduler-1", {}, at(second));
  return run;
}

test("a backoff has its length, and ends", () => {
  const backoff = { place: "backoff", backoffUntil: 1e6 };
  expect(rejected(backoff, 0.5, 9, 9.1).violated).toBeNull();
  expect(rejected({ ...backoff, backoffUntil: 2e6 }).violated).toContain("backoff in seconds: expected 1, got 2");
  expect(rejected(backoff, 2, 3, 4, 5).violated).toContain("leaves default/a in its backoff queue");
});

test("an unschedulable pod is flushed after 5 min, and not before", () => {
  const waiting = { place: "unschedulable" };
  const flushedAt = (second: number) => rejected(waiting).step("scheduler-1", queueWith({}), at(second, "queue"));
  expect(flushedAt(310).violated).toBeNull();
  expect(flushedAt(290).violated).toContain("again too early");
  expect(rejected(waiting, 331, 332, 333, 334).violated).toContain("in its unschedulable queue");
});

test("a pod without gates is not held back", () => {
  expect(rejected({ place: "unschedulable", gatingPlugin: "SchedulingGates" }).violated).toContain("gates are gone");
});

test("a rejected pod waits for an event, unless one has come during its attempt", () => {
  const rejectedAfter = (during: Loose, entry: Loose) =>
    new ClusterHarness(retriesAreOnTime, ["scheduler-1"], { "scheduler-1": state })
      .step("scheduler-1", { attempt: { queued: queued(pod)[1] } })
      .step("scheduler-1", during)
      .step("scheduler-1", { lastDecision: decided(state, pod).lastDecision, attempt: null, ...queueWith(entry) })
      .violated;
  const backoff = { place: "backoff", backoffUntil: 1e6 };
  expect(rejectedAfter({}, { place: "unschedulable" })).toBeNull();
  expect(rejectedAfter({}, backoff)).toContain("again too early");
  expect(rejectedAfter({ api: schedulerState([], [pod]).api }, backoff)).toBeNull();
});

test("a pod must be tried as soon as the informers have listed", () => {
  const idle = (synced: boolean) => {
    const api = { informers: state.api.informers.map((one: Loose) => ({ ...one, synced })) };
    const run = new ClusterHarness(retriesAreOnTime, ["scheduler-1"], { "scheduler-1": { ...state, runsSince: 0 } });
    run.step("scheduler-1", { api, ...queueWith({}) });
    for (const second of [1, 2, 3, 4]) run.step("scheduler-1", {}, at(second));
    return run.violated;
  };
  expect(idle(false)).toBeNull();
  expect(idle(true)).toContain("leaves default/a in its active queue");
});
