import type { Deployment, ReplicaSet } from "../../machinery/kinds/index.ts";
import { compareByCreation } from "../../machinery/meta.ts";
import {
  activeSets,
  availableCount,
  maxUnavailableOf,
  newReplicas,
  replicaCount,
  type Scale,
  sizeOf,
  wantedOf,
} from "./replicas.ts";

/** How a rolling update scales the old ReplicaSets. */
export interface OldScales {
  /**
   * The scale-downs of old ReplicaSets that remove only unavailable replicas. They are applied before those in
   * `healthy`, which remove available ones.
   */
  readonly unhealthy: readonly Scale[];
  readonly healthy: readonly Scale[];
  /**
   * Whether some old ReplicaSet reports more available replicas than its spec has, because its status is stale. If so,
   * nothing further is scaled.
   */
  readonly isStale: boolean;
}

const NO_SCALES: OldScales = { unhealthy: [], healthy: [], isStale: false };

/**
 * Returns the next size of the new ReplicaSet in a rolling update, or null if its size does not change (rolling.go,
 * reconcileNewReplicaSet).
 */
export function reconcileNew(deployment: Deployment, newSet: ReplicaSet, all: readonly ReplicaSet[]): Scale | null {
  const wanted = wantedOf(deployment);
  const size = sizeOf(newSet);
  if (size === wanted) return null;
  const { name } = newSet.metadata;
  if (size > wanted) return { name, size: wanted };
  const next = newReplicas(deployment, size, all);
  return next === size ? null : { name, size: next };
}

/**
 * Plans how to scale the old ReplicaSets down while keeping enough replicas available. Each unavailable replica of the
 * new set reduces the allowed scale-down by one (kubernetes pkg/controller/deployment/rolling.go,
 * reconcileOldReplicaSets).
 */
export function reconcileOld(deployment: Deployment, newSet: ReplicaSet, old: readonly ReplicaSet[]): OldScales {
  const active = activeSets(old);
  if (replicaCount(active) === 0) return NO_SCALES;
  const minAvailable = wantedOf(deployment) - maxUnavailableOf(deployment);
  const newUnavailable = sizeOf(newSet) - (newSet.status?.availableReplicas ?? 0);
  const mostDown = replicaCount([...old, newSet]) - minAvailable - newUnavailable;
  if (mostDown <= 0) return NO_SCALES;
  const { unhealthy, isStale } = cleanupUnhealthy(active, mostDown);
  if (isStale) return { unhealthy, healthy: [], isStale };
  const rest = active.map((set) => scaled(set, unhealthy));
  return { unhealthy, healthy: scaleDownOld(rest, newSet, minAvailable), isStale };
}

/**
 * Plans the removal of up to `mostDown` unavailable replicas from the old ReplicaSets, oldest set first (rolling.go,
 * cleanupUnhealthyReplicas). Fails at a set that was scaled down but still reports its old number of available replicas
 * ("got invalid request to scale down"). Stops looking at further sets once enough replicas are removed.
 */
function cleanupUnhealthy(old: readonly ReplicaSet[], mostDown: number): Omit<OldScales, "healthy"> {
  const scales: Scale[] = [];
  let down = 0;
  for (const set of old.toSorted(compareByCreation)) {
    if (down >= mostDown) break;
    const size = sizeOf(set);
    const unavailable = size - (set.status?.availableReplicas ?? 0);
    if (size === 0 || unavailable === 0) continue;
    if (unavailable < 0) return { unhealthy: scales, isStale: true };
    const count = Math.min(mostDown - down, unavailable);
    scales.push({ name: set.metadata.name, size: size - count });
    down += count;
  }
  return { unhealthy: scales, isStale: false };
}

/**
 * Scales old sets down, the oldest first, while enough replicas are available (rolling.go,
 * scaleDownOldReplicaSetsForRollingUpdate).
 */
function scaleDownOld(old: readonly ReplicaSet[], newSet: ReplicaSet, minAvailable: number): readonly Scale[] {
  const spare = availableCount([...old, newSet]) - minAvailable;
  const scales: Scale[] = [];
  let down = 0;
  for (const set of old.toSorted(compareByCreation)) {
    if (down >= spare) break;
    const size = sizeOf(set);
    if (size === 0) continue;
    const count = Math.min(size, spare - down);
    scales.push({ name: set.metadata.name, size: size - count });
    down += count;
  }
  return scales;
}

function scaled(set: ReplicaSet, scales: readonly Scale[]): ReplicaSet {
  const scale = scales.find(({ name }) => name === set.metadata.name);
  return scale === undefined ? set : { ...set, spec: { ...set.spec, replicas: scale.size } };
}
