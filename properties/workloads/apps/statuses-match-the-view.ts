import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { DaemonSet, Deployment, Pod, ReplicaSet, StatefulSet } from "../../../models/machinery/kinds/index.ts";
import { isNamespaceTerminating, isNotFound, isSuccess, objectOf } from "../../../models/machinery/status.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, isDeleting, isTrue, same } from "../../cluster/objects.ts";
import { type Moment, resourceOf, type Sync } from "../../controllers/sync.ts";
import { count, wrongCount } from "./counts.ts";
import { byPlacements, daemonSetCounts, type Placements } from "./daemonsets.ts";
import { boundsOf, byAge, deploymentCounts, isResized, newSetOf, setsIn } from "./deployments.ts";
import { replicaSetCounts, sizeOf } from "./replicasets.ts";
import { hasRevision, revisionsIn, unlessClaimingRevisions, updateRevisionIn } from "./revisions.ts";
import { podsIn, statefulSetCounts } from "./statefulsets.ts";
import { checkRequests, membersIn, updatedBy } from "./workload-syncs.ts";

export const statusesMatchTheView: ClusterProperty = {
  id: "workloads/apps/statuses-match-the-view",
  kind: "always",
  components: ["replicaset", "deployment", "statefulset", "daemonset"],
  summary:
    "Each status of a ReplicaSet, Deployment, StatefulSet or DaemonSet has the counts, revisions and conditions that its sync saw.",
  source: "kubernetes API, apps/v1: ReplicaSetStatus, DeploymentStatus, StatefulSetStatus, DaemonSetStatus",
  monitor: (context) =>
    checkRequests(context, {
      replicaset: (...all) => written(STATUS_CHECKS.replicaset(...all)) ?? wrongWrite(all[0], all[1]),
      deployment: (sync, request) => written(ofDeployment(sync, request)) ?? wrongWrite(sync, request),
      statefulset: (...all) => written(STATUS_CHECKS.statefulset(...all)) ?? wrongWrite(all[0], all[1]),
      daemonset: (...all) => written(STATUS_CHECKS.daemonset(...all)) ?? wrongWrite(all[0], all[1]),
    }),
};

/** For each controller of pods, describes what is wrong with a status that a request writes. */
export const STATUS_CHECKS = {
  replicaset: ofReplicaSet,
  statefulset: unlessClaimingRevisions(ofStatefulSet),
  daemonset: unlessClaimingRevisions(byPlacements((request) => updatedBy(request, "daemonsets") !== null, ofDaemonSet)),
};

function written(wrong: string | null): string | null {
  return wrong && `writes a status that contradicts its view: ${wrong}`;
}

type Workload = ReplicaSet | Deployment | StatefulSet | DaemonSet;

/** Describes a status write that loses a condition or an annotation, or that is a sync's first request and changes nothing. */
function wrongWrite({ owner, controller, exchanges }: Sync<Workload>, request: ApiRequest): string | null {
  if (request.verb !== "update" || request.subresource !== "status") return null;
  const after = updatedBy<Workload>(request, resourceOf(controller));
  if (after === null || after.metadata.resourceVersion !== owner.metadata.resourceVersion) return null;
  // The real controller of StatefulSets builds each status from scratch (stateful_set_control.go, updateStatefulSet).
  const conditions = owner.kind === "StatefulSet" ? [] : (owner.status?.conditions ?? []);
  const lost = conditions.find(
    ({ type }) => type !== "Progressing" && type !== "ReplicaFailure" && !conditionOf(after.status?.conditions, type),
  );
  if (lost !== undefined) return `removes the condition ${lost.type}`;
  const key = Object.keys(owner.metadata.annotations ?? {}).find(
    (one) => after.metadata.annotations?.[one] === undefined,
  );
  if (key !== undefined) return `removes the annotation ${key}`;
  const isObserved = owner.status?.observedGeneration === owner.metadata.generation;
  return isObserved && exchanges.length === 0 && same(after, owner) ? "writes the status that it already has" : null;
}

function ofReplicaSet(sync: Sync<ReplicaSet>, request: ApiRequest, { wall }: Moment): string | null {
  const status = updatedBy<ReplicaSet>(request, "replicasets")?.status;
  if (status === undefined) return null;
  const hasFailed = sync.exchanges.some(({ request: { verb, resource }, response }) => {
    if (resource !== "pods" || isSuccess(response)) return false;
    return verb === "create" ? !isNamespaceTerminating(response) : verb === "delete" && !isNotFound(response);
  });
  if (isTrue(status.conditions, "ReplicaFailure") !== hasFailed)
    return `ReplicaFailure is ${!hasFailed}, but ${hasFailed ? "a" : "no"} request for a pod has failed`;
  const { reason } = conditionOf(status.conditions, "ReplicaFailure") ?? {};
  const creates = sync.exchanges.some((one) => one.request.verb === "create");
  // The condition keeps its first reason.
  const first = conditionOf(sync.owner.status?.conditions, "ReplicaFailure")?.reason;
  const right = first ?? (creates ? "FailedCreate" : "FailedDelete");
  if (hasFailed && reason !== right)
    return `it has the wrong ${describeMismatch("reason of ReplicaFailure", right, reason)}; the reason must name the kind of request that failed first`;
  return wrongCount(status, replicaSetCounts(sync.owner, membersIn(sync, "pods"), wall));
}

/**
 * Checks the counts in a status that a Deployment's sync writes. Writes that only record a condition, a revision or a
 * collision leave the counts unchanged.
 */
function ofDeployment(sync: Sync<Deployment>, request: ApiRequest): string | null {
  const { owner } = sync;
  const status = updatedBy<Deployment>(request, "deployments")?.status;
  if (status === undefined) return null;
  const counted = ({ conditions, collisionCount: _, ...counts }: NonNullable<Deployment["status"]> = {}) => [
    // Go omits a count of 0.
    Object.fromEntries(Object.entries(counts).filter(([, number]) => number !== 0)),
    conditionOf(conditions, "Available"),
  ];
  if (same(counted(status), counted(owner.status))) return null;
  const sets = setsIn(sync);
  return (
    wrongCount(status, deploymentCounts(owner, sets)) ??
    wrongAvailability(owner, status) ??
    wrongFailure(owner, sets, status)
  );
}

/**
 * Describes a wrong ReplicaFailure condition in a Deployment's status, or returns null. A rollout copies it from the
 * new ReplicaSet, or else from the oldest one that has it (progress.go, getReplicaFailures). A sync that only scales
 * leaves it unchanged.
 */
function wrongFailure(owner: Deployment, sets: readonly ReplicaSet[], status: Deployment["status"]): string | null {
  if (isDeleting(owner) || owner.spec.paused === true || isResized(owner, sets)) return null;
  const reasons = [newSetOf(owner, sets), ...sets.toSorted(byAge)].map((set) => failureIn(set?.status));
  const told = failureIn(status);
  const right = reasons.find((reason) => reason !== undefined);
  return told === right ? null : `ReplicaFailure is ${told ?? "missing"}, but its sets report ${right ?? "none"}`;
}

function failureIn(status: Deployment["status"] | ReplicaSet["status"]): string | undefined {
  return conditionOf(status?.conditions, "ReplicaFailure")?.reason;
}

/** Describes how a Deployment's Available condition contradicts the counts in its status, or returns null. */
export function wrongAvailability(deployment: Deployment, status: Deployment["status"]): string | null {
  const available = status?.availableReplicas ?? 0;
  const { least } = boundsOf(deployment);
  if (isTrue(status?.conditions, "Available") === available >= least) return null;
  return `Available is ${available < least} with ${available} available replicas, where ${least} are the minimum`;
}

function ofStatefulSet(sync: Sync<StatefulSet>, request: ApiRequest, { wall }: Moment): string | null {
  const { owner: set } = sync;
  const status = updatedBy<StatefulSet>(request, "statefulsets")?.status;
  if (status === undefined) return null;
  const pods = [...podsIn(sync).values()];
  const update = updateRevisionIn(sync);
  const having = (revision: typeof update) =>
    count(pods, (pod: Pod) => !isDeleting(pod) && hasRevision(set, pod, revision));
  const wrong = wrongCount(status, { ...statefulSetCounts(set, pods, wall), updatedReplicas: having(update) });
  if (wrong !== null) return wrong;
  if (status.updateRevision !== update?.metadata.name)
    return `it has the wrong ${describeMismatch("status.updateRevision", update?.metadata.name, status.updateRevision)}; the field must name the revision of the set's template`;
  const before = revisionsIn(sync).find(({ metadata }) => metadata.name === set.status?.currentRevision) ?? update;
  const isAll = (number = 0) => number === sizeOf(set);
  const mayBeDone = [status.replicas, status.updatedReplicas, status.readyReplicas].every(isAll);
  // `workloads/updates-end-available` judges the two cases in which Kubernetes 1.36 reports the end at the wrong time.
  const mustBeDone = isAll(status.availableReplicas) && set.spec.updateStrategy?.type !== "OnDelete";
  const isDone = mayBeDone && (mustBeDone || status.currentRevision === status.updateRevision);
  const current = isDone ? update : before;
  if (status.currentRevision !== current?.metadata.name) {
    const rule = isDone
      ? "an update is done when all pods are updated and available"
      : "the current revision stays until all pods are updated and ready";
    return `it has the wrong ${describeMismatch("status.currentRevision", current?.metadata.name, status.currentRevision)}; ${rule}`;
  }
  // Pods that this sync replaces are subtracted (stateful_set_control.go, updateStatefulSet).
  const { currentReplicas = 0 } = status;
  const mayUpdate = pods.some((pod) => !hasRevision(set, pod, update)) && currentReplicas < having(current);
  const deletes = sync.exchanges.some(({ request, response }) => request.verb === "delete" || !isSuccess(response));
  return mayUpdate && deletes ? null : wrongCount(status, { currentReplicas: having(current) });
}

/**
 * Checks the counts in a status that a DaemonSet's sync writes. A write that counts a collision leaves the rest
 * unchanged. While expectations are unmet, `observedGeneration` stays as it was.
 */
function ofDaemonSet(placements: Placements, sync: Sync<DaemonSet>, request: ApiRequest, { wall }: Moment) {
  const { owner: set } = sync;
  const { status } = updatedBy<DaemonSet>(request, "daemonsets")!;
  // A write that has failed is repeated on the live object.
  const read = sync.exchanges.findLast((one) => one.request.verb === "get" && one.request.resource === "daemonsets");
  const bases = [set, objectOf<DaemonSet>(read?.response ?? null) ?? set];
  if ((status?.collisionCount ?? 0) > (set.status?.collisionCount ?? 0)) return null;
  const isWaiting = bases.some((base) => status?.observedGeneration === base.status?.observedGeneration);
  return wrongCount(status, {
    ...daemonSetCounts(set, placements, updateRevisionIn(sync), wall),
    ...(isWaiting ? {} : { observedGeneration: set.metadata.generation ?? 0 }),
  });
}
