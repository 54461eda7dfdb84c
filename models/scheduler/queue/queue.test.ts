import { describe, expect, test } from "vitest";
import { mapEntries, mapGet, mapSet } from "../../kernel/index.ts";
import type { KubeObject, Node, Pod } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { scheduler } from "../scheduler.ts";
import { nodeOf, podOf, SchedulerHarness } from "../testing/harness.ts";
import { SchedulerTurn } from "../turn.ts";
import type { ClusterEvent, QueuedPod, SchedulerState, SchedulingQueue } from "../types.ts";
import { eventsSince } from "./in-flight.ts";
import { podBackoffUs, queuedPodOf } from "./places.ts";
import {
  activatePod,
  addPod,
  finishPod,
  flushBackoff,
  flushUnschedulable,
  popPod,
  queueDue,
  retryPods,
  returnPod,
  updatePod,
} from "./queue.ts";

const S = 1_000_000;
const CONFIG = new SchedulerHarness().state.config;
const NODE_ADDED: ClusterEvent = { resource: "node", action: "add" };
const TAINT_CHANGED: ClusterEvent = { resource: "node", action: "updateTaint" };
const POD_DELETED: ClusterEvent = { resource: "assignedPod", action: "delete" };

const LARGE = nodeOf("large");
const SMALL = nodeOf("small", "100m");
const TAINTED = nodeOf("large", "1", { taints: [{ key: "t", effect: "NoSchedule" }] });

/** A pod that fits into a large node, and not into a small one. */
function aPod(name: string, spec: Partial<Pod["spec"]> = {}): Pod {
  const pod = podOf(name, spec, "500m");
  return { ...pod, metadata: { ...pod.metadata, uid: `uid-${name}` } };
}

const GATED = { schedulingGates: [{ name: "g" }] };
const RUNNING = aPod("running", { nodeName: "large" });

/** The queue of a scheduler that has run for 7 s, with its rules one by one. */
class Queue {
  state: SchedulerState;
  readonly notes: string[] = [];
  now = 100 * S;

  constructor() {
    const { state } = scheduler.boot(null, CONFIG, { now: 0, wall: 0, hostBoots: 1 });
    this.state = { ...state, runsSince: 93 * S };
  }

  get queue(): SchedulingQueue {
    return this.state.queue;
  }

  act<R>(rule: (turn: SchedulerTurn) => R): R {
    const turn = new SchedulerTurn({ now: this.now, wall: this.now }, this.state);
    const result = rule(turn);
    const { state, effects } = turn.end();
    this.state = state;
    for (const effect of effects) if (effect.kind === "note") this.notes.push(effect.name);
    return result;
  }

  /** The informer has this version of the pod. */
  show(pod: Pod): void {
    const informers = this.state.api.informers.map((informer) =>
      informer.spec.resource === "pods"
        ? { ...informer, objects: mapSet<KubeObject>(informer.objects, keyOf(pod), pod) }
        : informer,
    );
    this.state = { ...this.state, api: { ...this.state.api, informers } };
  }

  add(...pods: readonly Pod[]): this {
    for (const pod of pods) {
      this.show(pod);
      this.act((turn) => addPod(turn, pod));
    }
    return this;
  }

  update(old: Pod, pod: Pod): void {
    this.show(pod);
    this.act((turn) => updatePod(turn, old, pod));
  }

  pop(): QueuedPod {
    return this.act(popPod)!;
  }

  back(pod: QueuedPod, ...unschedulablePlugins: readonly string[]): this {
    this.act((turn) => returnPod(turn, { ...pod, unschedulablePlugins }));
    return this;
  }

  finish({ uid }: QueuedPod): void {
    this.act((turn) => finishPod(turn, uid));
  }

  activate({ key, uid }: Pick<QueuedPod, "key" | "uid">): void {
    this.act((turn) => activatePod(turn, key, uid));
  }

  on(event: ClusterEvent, old: KubeObject | null = null, object: KubeObject | null = null): this {
    this.act((turn) => retryPods(turn, event, old, object));
    return this;
  }

  addNode(node: Node): this {
    return this.on(NODE_ADDED, null, node);
  }

  placeOf(name: string): string {
    return mapGet(this.queue.pods, `a/${name}`)?.place ?? "nowhere";
  }
}

describe("pods are popped", () => {
  test("the highest priority first, then who came first", () => {
    const queue = new Queue().add(aPod("b", { priority: 1 }));
    queue.now += 1;
    queue.add(aPod("a", { priority: 1 }), aPod("high", { priority: 10 }), aPod("low", { priority: -5 }));
    expect([queue.pop().key, queue.pop().key, queue.pop().key, queue.pop().key]).toEqual([
      "a/high",
      "a/b",
      "a/a",
      "a/low",
    ]);
    expect(queue.act(popPod)).toBeNull();
  });

  test("with their attempts counted, and without the plugins that rejected them last time", () => {
    const queue = new Queue().add(aPod("p"));
    queue.back(queue.pop(), "NodeAffinity");
    queue.activate({ key: "a/p", uid: "uid-p" });
    expect(queue.pop()).toMatchObject({ attempts: 2, unschedulableCount: 1, unschedulablePlugins: [] });
  });
});

describe("a pod that was tried comes back", () => {
  // scheduling_queue_test.go, TestBackoffQueue: 1, 2, 4, 8, 10 s.
  test.each([
    [0, 0, 0],
    [1, 0, 1],
    [2, 0, 2],
    [3, 0, 4],
    [4, 0, 8],
    [5, 0, 10],
    [60, 0, 10],
    [1, 3, 4],
    [0, 1, 1],
  ])("rejected %i times, and %i errors in a row: %i s", (unschedulableCount, consecutiveErrors, seconds) => {
    const pod = { ...queuedPodOf(aPod("p"), 0), unschedulableCount, consecutiveErrors };
    expect(podBackoffUs(CONFIG, pod)).toBe(seconds * S);
  });

  test("and waits until something changes that may help, if it was rejected", () => {
    const queue = new Queue().add(aPod("p"));
    queue.back(queue.pop(), "NodeResourcesFit");
    expect(queue.placeOf("p")).toBe("unschedulable");
    queue.addNode(SMALL);
    expect(queue.placeOf("p")).toBe("unschedulable");
    expect(queue.notes).toContain("scheduler/queue/not-worth-a-try");
    queue.on(POD_DELETED, RUNNING);
    expect(queue.placeOf("p")).toBe("backoff");
  });

  test("and is active at once when something helps after its backoff", () => {
    const queue = new Queue().add(aPod("p"));
    queue.back(queue.pop(), "TaintToleration");
    queue.now += S;
    expect(queue.on(TAINT_CHANGED, TAINTED, LARGE).placeOf("p")).toBe("active");
  });

  test("and waits only for its backoff after an error", () => {
    const queue = new Queue().add(aPod("p"));
    queue.back(queue.pop());
    expect(queue.placeOf("p")).toBe("backoff");
    expect(queue.act(queueDue)).toBe(101 * S);
    queue.now += S - 1;
    const before = queue.queue;
    queue.act(flushBackoff);
    expect(queue.queue).toBe(before);
    queue.now++;
    queue.act(flushBackoff);
    expect(queue.pop()).toMatchObject({ attempts: 2, consecutiveErrors: 1, unschedulableCount: 0 });
  });

  test("and a rejection ends a row of errors", () => {
    const queue = new Queue().add(aPod("p"));
    const tried = { ...queue.pop(), consecutiveErrors: 3 };
    queue.back(tried, "NodeAffinity");
    expect(mapGet(queue.queue.pods, "a/p")).toMatchObject({ consecutiveErrors: 0, unschedulableCount: 1 });
  });

  test("but stays where it is if it is waiting already", () => {
    const queue = new Queue().add(aPod("p"));
    const tried = queue.pop();
    queue.finish(tried);
    queue.add(aPod("p"));
    expect(queue.back(tried, "NodeAffinity").placeOf("p")).toBe("active");
  });
});

describe("an event while a pod is being tried", () => {
  test("may be what the pod lacked", () => {
    const queue = new Queue().add(aPod("p"));
    const tried = queue.pop();
    queue.addNode(LARGE).back(tried, "NodeResourcesFit");
    expect(queue.placeOf("p")).toBe("backoff");
    expect(queue.notes).toContain("scheduler/queue/requeued-by-event-during-its-attempt");
  });

  test("may be of no help", () => {
    const queue = new Queue().add(aPod("p"));
    const tried = queue.pop();
    queue.addNode(SMALL).back(tried, "NodeResourcesFit");
    expect(queue.placeOf("p")).toBe("unschedulable");
  });

  test("does not count for a pod that is popped after it", () => {
    const queue = new Queue().add(aPod("first"), aPod("second"));
    const first = queue.pop();
    queue.addNode(LARGE);
    const second = queue.pop();
    queue.back(second, "NodeResourcesFit").back(first, "NodeResourcesFit");
    expect([queue.placeOf("first"), queue.placeOf("second")]).toEqual(["backoff", "unschedulable"]);
  });

  test("is kept until all pods that were being tried are finished", () => {
    const queue = new Queue().add(aPod("first"), aPod("second"));
    const first = queue.pop();
    const second = queue.pop();
    queue.addNode(LARGE).on(POD_DELETED, RUNNING);
    expect(eventsSince(queue.queue, second.uid)).toHaveLength(2);
    queue.finish(first);
    expect(queue.queue.inFlight.size).toBe(3);
    queue.finish(second);
    expect([queue.queue.inFlight.size, queue.queue.inFlightPods.size]).toEqual([0, 0]);
    expect(queue.addNode(LARGE).queue.inFlight.size).toBe(0);
  });

  test("may be a change of the pod itself, or the request to try it at once", () => {
    const queue = new Queue().add(aPod("p"), aPod("q"));
    const p = queue.pop();
    const q = queue.pop();
    queue.update(aPod("p"), aPod("p", { tolerations: [{ operator: "Exists" }] }));
    queue.back(p, "TaintToleration");
    queue.activate(q);
    queue.back(q, "NodeName");
    expect([queue.placeOf("p"), queue.placeOf("q")]).toEqual(["backoff", "backoff"]);
  });
});

describe("a pod with scheduling gates", () => {
  test("is held back until they are removed", () => {
    const queue = new Queue().add(aPod("p", GATED));
    expect(mapGet(queue.queue.pods, "a/p")).toMatchObject({
      place: "unschedulable",
      gatingPlugin: "SchedulingGates",
      unschedulablePlugins: ["SchedulingGates"],
    });
    queue.update(aPod("p", GATED), aPod("p"));
    expect([queue.placeOf("p"), queue.pop().gatingPlugin]).toEqual(["active", ""]);
    expect(queue.notes).toContain("scheduler/queue/gate-lifted");
  });

  test("is not flushed after 5 min", () => {
    const queue = new Queue().add(aPod("p", GATED));
    queue.now += 10_000 * S;
    const before = queue.queue;
    queue.act(flushUnschedulable);
    expect(queue.queue).toBe(before);
    expect(queue.act(queueDue)).toBe(Number.POSITIVE_INFINITY);
  });

  test("is freed only by events for which the gating plugin has registered", () => {
    const queue = new Queue().add(aPod("p"));
    queue.back(queue.pop(), "NodeResourcesFit");
    queue.show(aPod("p", GATED));
    queue.activate({ key: "a/p", uid: "uid-p" });
    queue.show(aPod("p"));
    // It would help against the other plugin that has rejected the pod.
    queue.on(POD_DELETED, RUNNING);
    expect(mapGet(queue.queue.pods, "a/p")).toMatchObject({
      place: "unschedulable",
      unschedulablePlugins: ["NodeResourcesFit", "SchedulingGates"],
    });
    queue.now += S;
    queue.on({ resource: "unscheduledPod", action: "updateGatesEliminated" }, aPod("p", GATED), aPod("p"));
    expect(queue.placeOf("p")).toBe("active");
  });
});

test("a pod that is unschedulable for 5 min is tried again; the queue looks for such pods every 30 s", () => {
  const queue = new Queue().add(aPod("p"));
  queue.back(queue.pop(), "NodeAffinity");
  expect(queue.act(queueDue)).toBe(423 * S);
  queue.now = 422 * S;
  const before = queue.queue;
  queue.act(flushUnschedulable);
  expect(queue.queue).toBe(before);
  queue.now += S;
  queue.act(flushUnschedulable);
  expect(queue.placeOf("p")).toBe("active");
});

test("an event in which no plugin is interested changes nothing", () => {
  const queue = new Queue().add(aPod("p"), aPod("q"));
  queue.back(queue.pop(), "NodeAffinity");
  queue.pop();
  const before = queue.queue;
  expect(queue.on({ resource: "assignedPod", action: "updateOther" }).queue).toBe(before);
  expect(queue.on({ resource: "node", action: "updateCondition" }).queue).toBe(before);
});

test("a pod is in one place", () => {
  const queue = new Queue().add(aPod("p"), aPod("q"), aPod("r"));
  queue.back(queue.pop(), "NodeAffinity").back(queue.pop());
  const { pods, active, backoff, unschedulable } = queue.queue;
  expect([active, backoff, unschedulable].map((place) => mapEntries(place).map(([, key]) => key))).toEqual([
    ["a/r"],
    ["a/q"],
    ["a/p"],
  ]);
  expect(pods.size).toBe(3);
});
