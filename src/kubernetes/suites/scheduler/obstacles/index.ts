/**
 * Tests the scheduler's queueing hints with obstacles: each pod is rejected by one plugin, and then sees one of the
 * events that remove the reason. Random placements seldom reach a hint, because that takes exactly this sequence.
 */

import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { kubectl, podRef } from "../../shared/episode.ts";
import { DEDICATED, GPU } from "../../shared/features/scheduling/nodes.ts";
import { csiNode } from "../../shared/features/scheduling/volumes.ts";
import { overlay } from "../../shared/overlay.ts";
import { bareNode } from "../bare-nodes.ts";
import { AT_ATTEMPT, podDeleted } from "../episodes/actions.ts";
import { contestOf } from "./contest.ts";
import { CONTESTED, contender, type Obstacle, type ObstacleTable, occupantOf } from "./obstacle.ts";
import { occupiedDomainsOf } from "./occupied-domains.ts";
import { PLACEMENT_OBSTACLES } from "./placement.ts";
import { RESIZE_OBSTACLES } from "./resizes.ts";
import { MIGRATION_OBSTACLES, STORAGE_OBSTACLES } from "./storage.ts";

/**
 * Returns one test case for each pair of a reason to reject a pod (an obstacle) and an operation that removes that
 * reason (a remedy), so that all of the scheduler's queueing hints are reached equally often.
 */
function casesOf(table: ObstacleTable) {
  return Object.entries(table).flatMap(([kind, { draw, remedies }]) =>
    remedies.map((remedy, i) => ({ name: `${kind}-${i + 1}`, draw, remedy })),
  );
}

const CASES = casesOf({ ...PLACEMENT_OBSTACLES, ...STORAGE_OBSTACLES });

/**
 * Generates, in half of the runs, one extra test in which a pod is unschedulable because of an in-place resize or a
 * migrated in-tree volume. These tests are drawn separately, so that they make no other test rarer.
 */
const rareTrials = weighted<ObstacleTable | null>([5, null], [3, RESIZE_OBSTACLES], [2, MIGRATION_OBSTACLES]).chain(
  (table): Arbitrary<readonly Trial[]> =>
    table === null ? fc.constant([]) : fc.tuple(fc.constantFrom(...casesOf(table)).chain(trialOf)),
);

/**
 * The duration of the opening tests of a scheduler run: from creating the objects that make pods unschedulable to the
 * last operation that unblocks one.
 */
export const OBSTACLES_MS = 6000;

const COUNT = { minLength: 9, maxLength: 15, size: "max" } as const;

/**
 * The time between the creations of two pods that are set up to be unschedulable. The pods arrive one by one, so that
 * the operation that unblocks a pod can be triggered by that pod's own scheduling attempt.
 */
const APART_MS = 120;

/**
 * The variants of an obstacle test. The remedy is the operation that removes the obstacle, and the occupant is the pod
 * that causes it.
 *
 * - `plain`: the remedy comes when all pods are waiting, and after a new node has joined.
 * - `prompt`: the remedy comes soon after the first attempt. Some hints accept every event, so their pods are seldom
 *   still waiting in the unschedulable queue later.
 * - `racing`: the remedy comes during the pod's first attempt.
 * - `preempting`: the pod has a higher priority than the occupant, and needs no remedy.
 * - `withdrawn`: the pod has that priority too, and is deleted during its first attempt.
 * - `terminating`: the occupant is being deleted when the pod arrives. Only spread constraints then ignore it.
 * - `gated`: the pod arrives with a scheduling gate, which is soon removed.
 * - `held`: the pod is deleted before a prompt remedy, but a finalizer keeps it.
 */
type Variant = "plain" | "prompt" | "racing" | "preempting" | "withdrawn" | "terminating" | "gated" | "held";
const withOccupant = weighted<Variant>(
  [16, "plain"],
  [4, "prompt"],
  [2, "racing"],
  [3, "preempting"],
  [1, "withdrawn"],
  [3, "terminating"],
  [1, "gated"],
  [1, "held"],
);
const withoutOccupant = weighted<Variant>([8, "plain"], [12, "prompt"], [2, "racing"], [1, "gated"], [1, "held"]);

interface Trial extends Obstacle {
  readonly name: string;
  readonly remedy: ClusterOperation;
  readonly variant: Variant;
  readonly remedyMs: number;
}

function trialOf({ name, draw, remedy }: (typeof CASES)[number]): Arbitrary<Trial> {
  return draw(name).chain((obstacle) =>
    fc
      .record({
        variant: variantsOf(name, obstacle),
        remedyMs: fc.integer({ min: OBSTACLES_MS - 2000, max: OBSTACLES_MS }),
      })
      .map((drawn) => ({ ...obstacle, ...drawn, name, remedy: remedy(name) })),
  );
}

function variantsOf(name: string, { objects = [] }: Obstacle): Arbitrary<Variant> {
  const isOccupant = ({ metadata }: ManifestSpec) => (metadata as { readonly name: string }).name === occupantOf(name);
  if (objects.some(isOccupant)) return withOccupant;
  // Until the volume controller has bound such a claim, the pod does not reach its obstacle.
  const namesVolume = ({ spec }: ManifestSpec) => Object.hasOwn((spec ?? {}) as object, "volumeName");
  return objects.some(namesVolume) ? fc.constant<Variant>("plain") : withoutOccupant;
}

/**
 * Generates a node that joins while the pods are waiting. In most cases the first plugins reject it, because a single
 * queueing hint is enough to retry a pod, and would hide a missing hint of another plugin.
 */
const newNode = fc.record({
  pool: weighted([1, CONTESTED], [5, "elsewhere"]),
  unschedulable: weighted([2, true], [1, false]),
  taints: weighted([2, [{ key: DEDICATED, effect: "NoSchedule" } as const]], [1, []]),
  /**
   * The time from the creation of the node to that of its CSINode, or null if it has none. The time can be negative,
   * because a kubelet creates the two independently.
   */
  csiNodeAfterMs: weighted([4, null], [1, -200], [1, 500]),
});

/**
 * Generates the opening tests of a scheduler run, in which pods are each rejected by one plugin and then unblocked. The
 * operations' times count from 0. The pods need the priority and storage classes of the suite.
 */
export const obstructedPods: Arbitrary<readonly ClusterOperation[]> = fc
  .tuple(
    fc.shuffledSubarray(CASES, COUNT).chain((cases) => fc.tuple(...cases.map(trialOf))),
    newNode,
    fc.oneof(contestOf(OBSTACLES_MS), occupiedDomainsOf(OBSTACLES_MS)),
    rareTrials,
  )
  .map(([usual, { pool, csiNodeAfterMs, ...added }, contest, rare]) => {
    const trials = [...usual, ...rare];
    const labels = Object.assign({}, ...trials.map((trial) => trial.labels));
    const node = { labels, resources: { [GPU]: 1 } };
    const objects = trials.flatMap((trial) => trial.objects ?? []);
    const arrivalMs = (i: number) => 800 + i * APART_MS;
    const joinMs = arrivalMs(trials.length) + 300;
    return [
      kubectl.create(0, 1, [bareNode(CONTESTED, CONTESTED, node), ...objects]),
      ...trials.flatMap(({ preparation }) => (preparation === undefined ? [] : [{ ...preparation, atMs: 600 }])),
      ...trials.flatMap((trial, i) => operationsOf(trial, arrivalMs(i))),
      kubectl.create(joinMs, 1, [bareNode("added", pool, { ...node, ...added })]),
      ...(csiNodeAfterMs === null ? [] : [kubectl.create(joinMs + csiNodeAfterMs, 1, [csiNode("added", 1)])]),
      ...contest,
    ];
  });

function operationsOf(trial: Trial, atMs: number): readonly ClusterOperation[] {
  const { name, wish, remedy, remedyMs, variant } = trial;
  const arrival = (more = {}) => kubectl.create(atMs, 2, [contender(name, name, wish, more)]);
  const important = { priorityClassName: "high" };
  const atAttempt = { atMs, on: AT_ATTEMPT };
  const later = { ...remedy, atMs: remedyMs };
  switch (variant) {
    case "plain":
      return [arrival(), later];
    case "prompt":
      return [arrival(), { ...remedy, atMs: atMs + 2 * APART_MS }];
    case "racing":
      return [arrival(), { ...remedy, ...atAttempt }];
    case "preempting":
      return [arrival(important)];
    case "withdrawn":
      return [arrival(important), podDeleted(name, atMs, atAttempt)];
    case "terminating":
      // No kubelet completes the deletion.
      return [podDeleted(occupantOf(name), atMs - 100, { gracePeriodSeconds: 30 }), arrival(), later];
    case "gated": {
      const ref = podRef(name);
      const opening = kubectl.patch(atMs + APART_MS, 3, ref, { spec: { schedulingGates: null } });
      return [arrival({ schedulingGates: [{ name: "example.com/review" }] }), opening, later];
    }
    case "held": {
      const held = overlay(contender(name, name, wish), { metadata: { finalizers: ["example.com/hold"] } });
      return [
        kubectl.create(atMs, 2, [held]),
        podDeleted(name, atMs + APART_MS),
        { ...remedy, atMs: atMs + 2 * APART_MS },
      ];
    }
  }
}
