/**
 * Small clusters with any aspects of scheduling, in which pods and nodes arrive, change and leave for several seconds.
 * Later decisions thus depend on earlier bindings, nominations and backoffs.
 */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { overlay } from "../shared/overlay.ts";
import { type Component, type Inputs, oneOf, withProbability } from "./component.ts";
import { fromApi, toApi, withConnectionFaults } from "./connection-faults.ts";
import { ASPECTS, clusterShape, clusterWith, FIRST_DECISIONS } from "./scheduler.ts";
import { anyEdit, EDITS, inputsOf, NO_GRACE, type TimedEdit } from "./scheduler-edits.ts";
import { SCHEDULING_QUEUE } from "./scheduling-queue.ts";

const { newWaitingPod, anyPodGone, ownLabels, newNode, emptyNode, nodeGone, nodeReplaced, cordon, zone, allocatable } =
  EDITS;

const edit = mixture(
  [5, newWaitingPod],
  [4, anyPodGone],
  [1, ownLabels],
  [3, fc.oneof(newNode, emptyNode, nodeGone, nodeReplaced)],
  [3, fc.oneof(cordon, zone, allocatable)],
  [4, anyEdit],
);

/** Generates the time since the last edit: within the attempts that it has caused, within a backoff, or after one. */
const pauseMs = weighted([2, 3], [1, 8], [3, 300], [3, 1100], [1, 2100]);

/** Generates edits in the order of their times. */
const edits: Arbitrary<readonly TimedEdit[]> = listOf(fc.tuple(pauseMs, edit, fc.nat(11)), 1, 6).map((drawn) => {
  let atMs = 0;
  return drawn.map(([afterMs, one, position]) => {
    atMs += afterMs;
    return [atMs, one, position];
  });
});

const PROCESS = "scheduler-1";

/** Generates a delay of the first bindings or of their events, so that edits meet pods that are only assumed. */
const slowBindings = fc
  .tuple(
    weighted([3, 0], [1, 400], [2, 1300]),
    fc.constantFrom(
      { ...toApi(PROCESS), messages: ["apiCall create pods/binding"] },
      { ...fromApi(PROCESS), messages: ["apiWatchEvents pods"] },
    ),
  )
  .map(([durationMs, link]): Fault[] => (durationMs === 0 ? [] : [{ kind: "clog", atMs: 0, durationMs, ...link }]));

/** With these settings, a backoff reaches its maximum, the queue is flushed and a binding times out within a run. */
const SHORT_WAITS = {
  podInitialBackoffMs: 100,
  podMaxBackoffMs: 700,
  unschedulableFlushMs: 4000,
  flushEveryMs: 1000,
  bindTimeoutMs: 3000,
};

const inputs: Arbitrary<Inputs> = fc
  .tuple(clusterShape, fc.boolean())
  .chain(([[names, nodes], hasGrace]) => {
    // A spread constraint must meet no terminating victim (preemption-counts-terminating-pods).
    const grace = hasGrace && !names.includes("spread") ? [] : [NO_GRACE];
    const cluster = clusterWith([...names.map((name) => ASPECTS[name]!), ...grace], nodes);
    return fc.tuple(cluster, edits, slowBindings, withProbability(0.3, oneOf({ scheduler: SHORT_WAITS })));
  })
  .map(([objects, drawn, faults, waits]) => {
    const own = inputsOf(objects, drawn, true);
    const durationMs = drawn.at(-1)![0] + SCHEDULING_QUEUE.durationMs;
    return { ...own, config: overlay(own.config ?? {}, waits), faults, durationMs };
  })
  // A few edits apply to no object.
  .filter(({ workload = [] }) => workload.length > 0);

/** The scheduler on the storing API, with the properties of its decisions, its queue and its cache. */
export const SCHEDULER: Component = withConnectionFaults(
  ["pods", "nodes", "persistentvolumeclaims"],
  { ...SCHEDULING_QUEUE, weight: 2, inputs, undisturbed: FIRST_DECISIONS },
  PROCESS,
);
