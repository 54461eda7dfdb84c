/**
 * Small clusters with any aspects of scheduling, in which pods and nodes arrive, change and leave for several seconds.
 * Later decisions thus depend on earlier bindings, nominations and backoffs.
 */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import { type Component, type Inputs, listOf } from "./component.ts";
import { withConnectionFaults } from "./connection-faults.ts";
import { ASPECTS, clusterShape, clusterWith, FIRST_DECISIONS } from "./scheduler.ts";
import { anyEdit, EDITS, inputsOf, NO_GRACE, type TimedEdit } from "./scheduler-edits.ts";
import { SCHEDULING_QUEUE } from "./scheduling-queue.ts";

const { newWaitingPod, anyPodGone, ownLabels, newNode, emptyNode, nodeGone, nodeReplaced } = EDITS;

const edit = fc.oneof(
  { weight: 5, arbitrary: newWaitingPod },
  { weight: 4, arbitrary: anyPodGone },
  { weight: 1, arbitrary: ownLabels },
  { weight: 3, arbitrary: fc.oneof(newNode, emptyNode, nodeGone, nodeReplaced) },
  { weight: 4, arbitrary: anyEdit },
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

const inputs: Arbitrary<Inputs> = fc
  .tuple(clusterShape, fc.boolean())
  .chain(([[names, nodes], hasGrace]) => {
    // A spread constraint must meet no terminating victim (preemption-counts-terminating-pods).
    const grace = hasGrace && !names.includes("spread") ? [] : [NO_GRACE];
    return fc.tuple(clusterWith([...names.map((name) => ASPECTS[name]!), ...grace], nodes), edits);
  })
  .map(([objects, drawn]) => ({
    ...inputsOf(objects, drawn, true),
    durationMs: drawn.at(-1)![0] + SCHEDULING_QUEUE.durationMs,
  }));

/** The scheduler on the storing API. Its pods stay assumed for longer while their watch lags. */
export const SCHEDULER: Component = withConnectionFaults(
  ["pods", "pods", "pods", "nodes"],
  { ...SCHEDULING_QUEUE, weight: 3, inputs, undisturbed: FIRST_DECISIONS },
  "scheduler-1",
);
