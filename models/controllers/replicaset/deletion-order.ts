import type { Micros } from "../../kernel/index.ts";
import { findCondition } from "../../machinery/conditions.ts";
import type { Pod, PodPhase } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { isPodActive, isPodReady } from "../../machinery/pods.ts";
import { wallOf } from "../../machinery/time.ts";
import { DELETION_COST_ANNOTATION as DELETION_COST } from "../../machinery/well-known.ts";

/** A pod with the values that determine its position in the deletion order. */
interface Ranked {
  readonly pod: Pod;
  readonly key: string;
  readonly isUnassigned: boolean;
  readonly phase: number;
  readonly isReady: boolean;
  readonly cost: number;
  /** The number of active pods on the same node that belong to related ReplicaSets (those with the same owner). */
  readonly rank: number;
  readonly readyAt: Micros | null;
  readonly restarts: readonly [regular: number, sidecars: number];
  readonly createdAt: Micros | null;
}

const PHASES: Readonly<Record<PodPhase, number>> = { Pending: 0, Unknown: 1, Running: 2, Succeeded: 2, Failed: 2 };

/**
 * Chooses the `count` pods to delete (kubernetes pkg/controller/replicaset/replica_set.go, getPodsToDelete). If all
 * pods are to be deleted, returns them unsorted.
 *
 * @param related the pods of all ReplicaSets with the same owner, including `pods`
 */
export function podsToDelete(
  pods: readonly Pod[],
  related: readonly Pod[],
  count: number,
  wall: Micros,
): readonly Pod[] {
  if (count >= pods.length) return pods;
  const onNode = new Map<string, number>();
  for (const pod of related)
    if (isPodActive(pod)) {
      const node = pod.spec.nodeName ?? "";
      onNode.set(node, (onNode.get(node) ?? 0) + 1);
    }
  return pods
    .map((pod) => rankedOf(pod, onNode.get(pod.spec.nodeName ?? "") ?? 0))
    .sort((one, two) => compare(one, two, wall))
    .slice(0, count)
    .map(({ pod }) => pod);
}

/**
 * Compares two pods for scale-down. The pod that sorts first is deleted first (kubernetes
 * pkg/controller/controller_utils.go, ActivePodsWithRanks.Less).
 */
function compare(one: Ranked, two: Ranked, wall: Micros): number {
  if (one.isUnassigned !== two.isUnassigned) return one.isUnassigned ? -1 : 1;
  if (one.phase !== two.phase) return one.phase - two.phase;
  if (one.isReady !== two.isReady) return one.isReady ? 1 : -1;
  if (one.cost !== two.cost) return one.cost - two.cost;
  if (one.rank !== two.rank) return two.rank - one.rank;
  if (one.isReady && two.isReady && one.readyAt !== two.readyAt) {
    const byReadiness = compareAges(one.readyAt, two.readyAt, wall);
    return byReadiness !== 0 ? byReadiness : compareKeys(one, two);
  }
  if (one.restarts[0] !== two.restarts[0]) return two.restarts[0] - one.restarts[0];
  if (one.restarts[1] !== two.restarts[1]) return two.restarts[1] - one.restarts[1];
  const byCreation = compareAges(one.createdAt, two.createdAt, wall);
  return byCreation !== 0 ? byCreation : compareKeys(one, two);
}

/**
 * Sorts the least active pods first, without regard to deletion costs and other pods on the node (controller_utils.go,
 * ActivePods.Less).
 */
export function byActivity(pods: readonly Pod[]): readonly Pod[] {
  return pods
    .map((pod) => rankedOf(pod, 0))
    .sort(compareActive)
    .map(({ pod }) => pod);
}

function compareActive(one: Ranked, two: Ranked): number {
  if (one.isUnassigned !== two.isUnassigned) return one.isUnassigned ? -1 : 1;
  if (one.phase !== two.phase) return one.phase - two.phase;
  if (one.isReady !== two.isReady) return one.isReady ? 1 : -1;
  if (one.isReady && two.isReady && one.readyAt !== two.readyAt) return compareTimes(one.readyAt, two.readyAt);
  if (one.restarts[0] !== two.restarts[0]) return two.restarts[0] - one.restarts[0];
  if (one.restarts[1] !== two.restarts[1]) return two.restarts[1] - one.restarts[1];
  return one.createdAt === two.createdAt ? compareKeys(one, two) : compareTimes(one.createdAt, two.createdAt);
}

/**
 * Compares two pods' timestamps for the order of deletion: the later time sorts first, and a missing time before all
 * others (afterOrZero).
 */
function compareTimes(one: Micros | null, two: Micros | null): number {
  return one === null || (two !== null && one > two) ? -1 : 1;
}

/**
 * Breaks a tie between two pods by their keys (namespace and name). The real controller compares UIDs, but keys give an
 * order that does not depend on the UIDs.
 */
function compareKeys(one: Ranked, two: Ranked): number {
  return one.key < two.key ? -1 : 1;
}

/**
 * Compares two pods' timestamps for the order of deletion in a scale-down, so that the younger pod sorts first. Ages
 * within the same power of two count as equal, so that the newest node does not always lose its pods.
 */
function compareAges(one: Micros | null, two: Micros | null, wall: Micros): number {
  if (one === two) return 0;
  // A missing time counts as later than any other (afterOrZero).
  if (one === null) return -1;
  if (two === null) return 1;
  return bucketOf(one, wall) - bucketOf(two, wall);
}

/**
 * Returns the bucket of a pod's age for the order of deletion: the integer part of log2 of the nanoseconds since `at`.
 * Returns -1 if `at` is missing or not in the past (controller_utils.go, logarithmicRankDiff).
 */
function bucketOf(at: Micros | null, wall: Micros): number {
  if (at === null || wall <= at) return -1;
  const age = (wall - at) * 1000;
  let bucket = 0;
  for (let power = 2; power <= age; power *= 2) bucket++;
  return bucket;
}

function rankedOf(pod: Pod, rank: number): Ranked {
  const ready = findCondition(pod.status?.conditions, "Ready");
  const { creationTimestamp } = pod.metadata;
  return {
    pod,
    key: keyOf(pod),
    isUnassigned: (pod.spec.nodeName ?? "") === "",
    phase: PHASES[pod.status?.phase ?? "Pending"],
    isReady: isPodReady(pod),
    cost: costOf(pod),
    rank,
    readyAt:
      ready?.status === "True" && ready.lastTransitionTime !== undefined ? wallOf(ready.lastTransitionTime) : null,
    restarts: restartsOf(pod),
    createdAt: creationTimestamp === undefined ? null : wallOf(creationTimestamp),
  };
}

/**
 * Returns a pod's deletion cost from its annotation. The value must be a 32-bit integer without a leading zero or plus
 * sign; otherwise the cost is 0 (pkg/apis/core/helper, GetDeletionCostFromPodAnnotations).
 */
function costOf(pod: Pod): number {
  const text = pod.metadata.annotations?.[DELETION_COST];
  return text !== undefined && /^(0|-?[1-9]\d{0,9})$/.test(text) ? Number(text) : 0;
}

function restartsOf(pod: Pod): readonly [number, number] {
  let regular = 0;
  for (const { restartCount } of pod.status?.containerStatuses ?? []) regular = Math.max(regular, restartCount);
  const sidecars = new Set<string>();
  for (const { name, restartPolicy } of pod.spec.initContainers ?? [])
    if (restartPolicy === "Always") sidecars.add(name);
  let sidecar = 0;
  for (const { name, restartCount } of pod.status?.initContainerStatuses ?? [])
    if (sidecars.has(name)) sidecar = Math.max(sidecar, restartCount);
  return [regular, sidecar];
}
