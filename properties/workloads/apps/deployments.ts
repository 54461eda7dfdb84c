/** The rules for Deployments, written independently from the Kubernetes documentation. */
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Deployment, DeploymentStatus, Pod, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { isAlreadyExists, objectOf } from "../../../models/machinery/status.ts";
import {
  DESIRED_REPLICAS_ANNOTATION,
  LAST_APPLIED_ANNOTATION,
  MAX_REPLICAS_ANNOTATION,
  REVISION_ANNOTATION,
} from "../../../models/machinery/well-known.ts";
import { templateOf } from "../../cluster/desired.ts";
import { isTerminal, same, scaled, uidOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import type { Sync } from "../../controllers/sync.ts";
import { type Counts, sum } from "./counts.ts";
import { sizeOf } from "./replicasets.ts";
import { createdBy, membersIn, updatedBy } from "./workload-syncs.ts";

export function isRecreate({ spec }: Deployment): boolean {
  return spec.strategy?.type === "Recreate";
}

/**
 * Returns the maximum number of replicas across all of a Deployment's ReplicaSets, and the minimum number of available
 * ones. `maxSurge` rounds up and `maxUnavailable` rounds down; if both are 0, `maxUnavailable` is 1 (deployment/util,
 * ResolveFenceposts).
 */
export function boundsOf(deployment: Deployment): { readonly most: number; readonly least: number } {
  const wanted = sizeOf(deployment);
  if (isRecreate(deployment)) return { most: wanted, least: wanted };
  const { maxSurge = "25%", maxUnavailable = "25%" } = deployment.spec.strategy?.rollingUpdate ?? {};
  const surge = scaled(maxSurge, wanted, true);
  const unavailable = Math.max(scaled(maxUnavailable, wanted, false), surge === 0 ? 1 : 0);
  return { most: wanted + surge, least: Math.max(0, wanted - unavailable) };
}

/** Sorts by creation, and then by name. */
export function byAge({ metadata: one }: ReplicaSet, { metadata: two }: ReplicaSet): number {
  return `${one.creationTimestamp} ${one.name}` < `${two.creationTimestamp} ${two.name}` ? -1 : 1;
}

/**
 * Returns the Deployment's new ReplicaSet: the oldest one with the Deployment's pod template, or undefined if there is
 * none.
 */
export function newSetOf({ spec }: Deployment, sets: readonly ReplicaSet[]): ReplicaSet | undefined {
  const template = templateOf(spec.template);
  return sets.toSorted(byAge).find((set) => same(templateOf(set.spec.template), template));
}

/** Returns an object's revision, or 0 if its annotation is missing or malformed. */
export function revisionOf({ metadata }: ReplicaSet | Deployment): number {
  const text = metadata.annotations?.[REVISION_ANNOTATION] ?? "";
  return /^\d+$/.test(text) ? Number(text) : 0;
}

/**
 * Returns the available replicas of a ReplicaSet, but no more than its size. A set that was scaled down may still
 * report pods that are about to be deleted.
 */
export function availableOf(set: ReplicaSet): number {
  return Math.min(set.status?.availableReplicas ?? 0, sizeOf(set));
}

/**
 * Whether a sync only scales the ReplicaSets, and does not advance a rollout: the Deployment is paused, or its size
 * differs from the one for which one of its sets was last scaled.
 */
export function isScaling(deployment: Deployment, sets: readonly ReplicaSet[]): boolean {
  const active = sets.filter((set) => sizeOf(set) > 0);
  // Recreate has no proportions, so its old sets must go whatever they were scaled for.
  return (
    deployment.spec.paused === true || (isResized(deployment, sets) && (active.length === 1 || !isRecreate(deployment)))
  );
}

/** Returns the count in an annotation, or null if it is none (deployment/util, getNonNegativeInt32FromAnnotation). */
function countIn({ metadata }: ReplicaSet, annotation: string): number | null {
  const text = metadata.annotations?.[annotation] ?? "";
  return /^\d+$/.test(text) && Number(text) < 2 ** 31 ? Number(text) : null;
}

/** Whether a Deployment's replicas have changed since one of its non-empty ReplicaSets was last scaled. */
export function isResized(deployment: Deployment, sets: readonly ReplicaSet[]): boolean {
  const wanted = sizeOf(deployment);
  return sets.some((set) => sizeOf(set) > 0 && (countIn(set, DESIRED_REPLICAS_ANNOTATION) ?? wanted) !== wanted);
}

/**
 * Returns the replicas that a Deployment's ReplicaSets should get, by name, when a sync only scales the Deployment
 * instead of advancing a rollout. Sets that are not listed stay as they are (deployment/sync.go, scale).
 */
export function scaledSizes(deployment: Deployment, sets: readonly ReplicaSet[]): ReadonlyMap<string, number> {
  const wanted = sizeOf(deployment);
  const newSet = newSetOf(deployment, sets);
  const active = sets.filter((set) => sizeOf(set) > 0);
  if (active.length <= 1) {
    const only = active[0] ?? newSet ?? sets.toSorted(byAge).at(-1);
    return new Map(only === undefined ? [] : [[only.metadata.name, wanted]]);
  }
  const isSaturated =
    newSet !== undefined &&
    [sizeOf(newSet), newSet.status?.availableReplicas ?? 0].every((number) => number === wanted) &&
    countIn(newSet, DESIRED_REPLICAS_ANNOTATION) === wanted;
  if (isSaturated) return new Map(active.map((set) => [set.metadata.name, set === newSet ? wanted : 0]));
  return isRecreate(deployment) ? new Map() : proportionalSizes(deployment, active);
}

/**
 * Returns the sizes that proportional scaling gives to the active ReplicaSets. Each set keeps its share of the allowed
 * total, starting with the largest, which also gets the remainder from rounding.
 */
function proportionalSizes(deployment: Deployment, active: readonly ReplicaSet[]): ReadonlyMap<string, number> {
  const total = sizeOf(deployment) === 0 ? 0 : boundsOf(deployment).most;
  let left = total - sum(active, sizeOf);
  const grows = left > 0;
  const order = active.toSorted((one, two) => sizeOf(two) - sizeOf(one) || byAge(one, two) * (grows ? -1 : 1));
  const sizes = order.map((set) => {
    const before = countIn(set, MAX_REPLICAS_ANNOTATION) || deployment.status?.replicas;
    const share = total === 0 ? 0 : before ? Math.round((sizeOf(set) * total) / before) : sizeOf(set);
    const change = left === 0 ? 0 : (grows ? Math.min : Math.max)(share - sizeOf(set), left);
    left -= change;
    return sizeOf(set) + change;
  });
  return new Map(order.map(({ metadata }, i) => [metadata.name, i === 0 ? Math.max(0, sizes[0]! + left) : sizes[i]!]));
}

/**
 * Returns the name of an old ReplicaSet that has or reports pods that have not terminated, or null if there is none.
 */
export function oldSetInUse(deployment: Deployment, sets: readonly ReplicaSet[], view: View): string | null {
  const newSet = newSetOf(deployment, sets);
  const hasPods = (set: ReplicaSet) => view.controlledBy<Pod>("pods", uidOf(set)).some((pod) => !isTerminal(pod));
  const used = sets.find(
    (set) => set !== newSet && (sizeOf(set) > 0 || (set.status?.replicas ?? 0) > 0 || hasPods(set)),
  );
  return used?.metadata.name ?? null;
}

/** Whether a set has no replicas, and its status confirms it. */
export function isUnused(set: ReplicaSet): boolean {
  const { replicas = 0, observedGeneration = 0 } = set.status ?? {};
  return sizeOf(set) === 0 && replicas === 0 && observedGeneration >= (set.metadata.generation ?? 0);
}

export function deploymentCounts(deployment: Deployment, sets: readonly ReplicaSet[]): Counts {
  const availableReplicas = sum(sets, ({ status }) => status?.availableReplicas);
  // The field is optional, and "the total number of terminating pods" is unknown if a synced set does not report its own.
  const isUnknown = sets.some(({ status }) => status?.observedGeneration && status.terminatingReplicas === undefined);
  return {
    observedGeneration: deployment.metadata.generation ?? 0,
    replicas: sum(sets, ({ status }) => status?.replicas),
    updatedReplicas: newSetOf(deployment, sets)?.status?.replicas ?? 0,
    readyReplicas: sum(sets, ({ status }) => status?.readyReplicas),
    availableReplicas,
    unavailableReplicas: Math.max(0, sum(sets, sizeOf) - availableReplicas),
    terminatingReplicas: isUnknown ? undefined : sum(sets, ({ status }) => status?.terminatingReplicas),
  };
}

/** Whether a status says that all replicas are updated and available, and that no others exist. */
export function isComplete(deployment: Deployment, status: DeploymentStatus | undefined): boolean {
  const { replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status ?? {};
  return [replicas, updatedReplicas, availableReplicas].every((number) => number === sizeOf(deployment));
}

/**
 * Returns the ReplicaSets of a sync before it scales any, including the one that it has created or found under the
 * wanted name.
 */
export function setsIn(sync: Sync<Deployment>): ReplicaSet[] {
  const sets = membersIn<ReplicaSet>(sync, "replicasets");
  for (const [i, { request, response }] of sync.exchanges.entries()) {
    const { namespace, name } = createdBy(request, "replicasets")?.metadata ?? {};
    if (name === undefined) continue;
    const found = isAlreadyExists(response)
      ? sync.moments[i + 1]!.view.named<ReplicaSet>("replicasets", namespace, name)
      : objectOf<ReplicaSet>(response);
    if (found) return [...sets.filter(({ metadata }) => metadata.name !== name), found];
  }
  return sets;
}

/** A request that creates a set or changes its size. */
export interface Resize {
  /** The Deployment's ReplicaSets just before this request, with the changes of the sync's earlier requests applied. */
  readonly sets: readonly ReplicaSet[];
  /** The ReplicaSet before the request, or undefined if the request creates it. */
  readonly before: ReplicaSet | undefined;
  readonly after: ReplicaSet;
}

export function resizeBy(sync: Sync<Deployment>, request: ApiRequest): Resize | null {
  const after = createdBy<ReplicaSet>(request, "replicasets") ?? updatedBy<ReplicaSet>(request, "replicasets");
  if (after === null) return null;
  const written = sync.exchanges.flatMap(({ request, response }) =>
    updatedBy(request, "replicasets") === null ? [] : (objectOf<ReplicaSet>(response) ?? []),
  );
  const sets = setsIn(sync).map((set) => written.findLast((one) => uidOf(one) === uidOf(set)) ?? set);
  const before = request.verb === "create" ? undefined : sets.find((set) => uidOf(set) === uidOf(after));
  return before !== undefined && sizeOf(before) === sizeOf(after) ? null : { sets, before, after };
}

/**
 * Whether the new ReplicaSet inherits an annotation from its Deployment. It gets all except those of the controller and
 * of `kubectl apply` (deployment/util, annotationsToSkip).
 */
export function isInherited(annotation: string): boolean {
  return annotation !== LAST_APPLIED_ANNOTATION && !/^(deployment\.kubernetes\.io\/|deprecated\.)/.test(annotation);
}

/** Whether a request scales an old set down in a rolling update. */
export function scalesDownInRollout(sync: Sync<Deployment>, request: ApiRequest): boolean {
  const set = updatedBy(request, "replicasets");
  if (set === null || isRecreate(sync.owner) || isScaling(sync.owner, membersIn(sync, "replicasets"))) return false;
  return set.metadata.name !== newSetOf(sync.owner, setsIn(sync))?.metadata.name;
}
