import { scaledValue } from "../../machinery/int-or-string.ts";
import type { Deployment, IntOrString, ReplicaSet } from "../../machinery/kinds/index.ts";
import { compareByCreation } from "../../machinery/meta.ts";
import {
  DESIRED_REPLICAS_ANNOTATION as DESIRED_REPLICAS,
  MAX_REPLICAS_ANNOTATION as MAX_REPLICAS,
} from "../../machinery/well-known.ts";

export interface Scale {
  readonly name: string;
  readonly size: number;
}

export function wantedOf({ spec }: Deployment): number {
  return spec.replicas ?? 1;
}

export function sizeOf({ spec }: ReplicaSet): number {
  return spec.replicas ?? 1;
}

export function isRollingUpdate({ spec }: Deployment): boolean {
  return (spec.strategy?.type ?? "RollingUpdate") === "RollingUpdate";
}

/**
 * Resolves maxSurge and maxUnavailable to numbers of pods. maxSurge rounds up, and maxUnavailable rounds down. If both
 * are 0, one pod may be unavailable, because the update could not proceed otherwise (kubernetes
 * pkg/controller/deployment/util/deployment_util.go, ResolveFenceposts).
 */
export function resolveFenceposts(
  maxSurge: IntOrString,
  maxUnavailable: IntOrString,
  wanted: number,
): readonly [surge: number, unavailable: number] {
  const surge = scaledValue(maxSurge, wanted, true);
  const unavailable = scaledValue(maxUnavailable, wanted, false);
  return surge === 0 && unavailable === 0 ? [0, 1] : [surge, unavailable];
}

function fenceposts(deployment: Deployment): readonly [number, number] {
  if (!isRollingUpdate(deployment)) return [0, 0];
  const { maxSurge = "25%", maxUnavailable = "25%" } = deployment.spec.strategy?.rollingUpdate ?? {};
  return resolveFenceposts(maxSurge, maxUnavailable, wantedOf(deployment));
}

export function maxSurgeOf(deployment: Deployment): number {
  return fenceposts(deployment)[0];
}

/**
 * Returns the number of pods that may be unavailable during a rolling update, capped at the Deployment's replicas
 * (deployment_util.go, MaxUnavailable).
 */
export function maxUnavailableOf(deployment: Deployment): number {
  const wanted = wantedOf(deployment);
  if (!isRollingUpdate(deployment) || wanted === 0) return 0;
  return Math.min(fenceposts(deployment)[1], wanted);
}

export function replicaCount(sets: readonly ReplicaSet[]): number {
  return sets.reduce((sum, set) => sum + sizeOf(set), 0);
}

/** Returns the sum of `status.replicas` over the ReplicaSets. */
export function actualCount(sets: readonly ReplicaSet[]): number {
  return sets.reduce((sum, { status }) => sum + (status?.replicas ?? 0), 0);
}

export function availableCount(sets: readonly ReplicaSet[]): number {
  return sets.reduce((sum, { status }) => sum + (status?.availableReplicas ?? 0), 0);
}

export function readyCount(sets: readonly ReplicaSet[]): number {
  return sets.reduce((sum, { status }) => sum + (status?.readyReplicas ?? 0), 0);
}

export function terminatingCount(sets: readonly ReplicaSet[]): number {
  return sets.reduce((sum, { status }) => sum + (status?.terminatingReplicas ?? 0), 0);
}

/**
 * Whether the number of terminating pods is known. A ReplicaSet that was never synced has none. If a synced one does
 * not report the number, there is no sum (deployment_util.go, GetTerminatingReplicaCountForReplicaSets).
 */
export function isTerminatingCountKnown(sets: readonly ReplicaSet[]): boolean {
  return sets.every(({ status }) => status?.terminatingReplicas !== undefined || !status?.observedGeneration);
}

/** The ReplicaSets with more than 0 wanted replicas (controller_utils.go, FilterActiveReplicaSets). */
export function activeSets(sets: readonly ReplicaSet[]): readonly ReplicaSet[] {
  return sets.filter((set) => sizeOf(set) > 0);
}

/**
 * How many replicas the new ReplicaSet may have, so that the total does not exceed size plus surge (deployment_util.go,
 * NewRSNewReplicas).
 */
export function newReplicas(deployment: Deployment, size: number, all: readonly ReplicaSet[]): number {
  const wanted = wantedOf(deployment);
  if (!isRollingUpdate(deployment)) return wanted;
  const most = wanted + maxSurgeOf(deployment);
  const current = replicaCount(all);
  if (current >= most) return size;
  return size + Math.min(most - current, wanted - size);
}

// ---- Annotations of ReplicaSets: the size of the Deployment for which they were scaled

export function desiredAnnotation(set: ReplicaSet): number | null {
  return integerOf(set.metadata.annotations?.[DESIRED_REPLICAS]);
}

/** Parses a count of replicas (deployment_util.go, getNonNegativeInt32FromAnnotation). */
function integerOf(text: string | undefined): number | null {
  return text !== undefined && /^\d+$/.test(text) && Number(text) < 2 ** 31 ? Number(text) : null;
}

export function replicasAnnotations(deployment: Deployment): Readonly<Record<string, string>> {
  const wanted = wantedOf(deployment);
  return { [DESIRED_REPLICAS]: String(wanted), [MAX_REPLICAS]: String(wanted + maxSurgeOf(deployment)) };
}

export function needsReplicasAnnotations(set: ReplicaSet, deployment: Deployment): boolean {
  const annotations = set.metadata.annotations ?? {};
  const wanted = replicasAnnotations(deployment);
  return [DESIRED_REPLICAS, MAX_REPLICAS].some((name) => annotations[name] !== wanted[name]);
}

// ---- Scaling during a rollout

/**
 * Whether the new ReplicaSet has all replicas of the Deployment, and they are available (deployment_util.go,
 * IsSaturated).
 */
export function isSaturated(deployment: Deployment, set: ReplicaSet | null): boolean {
  if (set === null) return false;
  const wanted = wantedOf(deployment);
  return sizeOf(set) === wanted && desiredAnnotation(set) === wanted && (set.status?.availableReplicas ?? 0) === wanted;
}

/**
 * The only active ReplicaSet, or the newest one if none is active; null if several are active (deployment_util.go,
 * FindActiveOrLatest).
 */
export function activeOrLatest(newSet: ReplicaSet | null, old: readonly ReplicaSet[]): ReplicaSet | null {
  const active = activeSets(newSet === null ? old : [...old, newSet]);
  if (active.length === 1) return active[0]!;
  if (active.length > 1) return null;
  return newSet ?? old.toSorted(compareByCreation).at(-1) ?? null;
}

/**
 * Distributes a change of size over all active ReplicaSets in proportion to their sizes. The largest one gets what
 * rounding leaves over (kubernetes pkg/controller/deployment/sync.go, scale).
 */
export function proportionalScales(deployment: Deployment, active: readonly ReplicaSet[]): readonly Scale[] {
  const wanted = wantedOf(deployment);
  const allowed = wanted > 0 ? wanted + maxSurgeOf(deployment) : 0;
  const toAdd = allowed - replicaCount(active);
  // Larger sets come first. Among equal ones, the newer comes first to scale up, the older to scale down.
  const bySize = (one: ReplicaSet, two: ReplicaSet) =>
    sizeOf(two) - sizeOf(one) || (toAdd > 0 ? compareByCreation(two, one) : compareByCreation(one, two));
  const order = toAdd === 0 ? active : active.toSorted(bySize);
  let added = 0;
  const sizes: number[] = [];
  for (const set of order) {
    const share = toAdd === 0 ? 0 : proportionOf(set, deployment, toAdd, added);
    sizes.push(sizeOf(set) + share);
    added += share;
  }
  if (toAdd !== 0 && sizes.length > 0) sizes[0] = Math.max(0, sizes[0]! + toAdd - added);
  return order.map(({ metadata }, at) => ({ name: metadata.name, size: sizes[at]! }));
}

function proportionOf(set: ReplicaSet, deployment: Deployment, toAdd: number, added: number): number {
  if (sizeOf(set) === 0 || toAdd === 0 || toAdd === added) return 0;
  const fraction = fractionOf(set, deployment);
  const allowed = toAdd - added;
  return toAdd > 0 ? Math.min(fraction, allowed) : Math.max(fraction, allowed);
}

/**
 * Returns the change in a ReplicaSet's size under proportional scaling. The set keeps its share of the maximum allowed
 * total, which is replicas plus maxSurge (deployment_util.go, getReplicaSetFraction).
 */
function fractionOf(set: ReplicaSet, deployment: Deployment): number {
  const wanted = wantedOf(deployment);
  const size = sizeOf(set);
  if (wanted === 0) return -size;
  const most = wanted + maxSurgeOf(deployment);
  const before = integerOf(set.metadata.annotations?.[MAX_REPLICAS]) || (deployment.status?.replicas ?? 0);
  if (before === 0) return 0;
  return Math.floor((2 * size * most + before) / (2 * before)) - size;
}
