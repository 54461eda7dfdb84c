import type { ApiRequest, ResourceName } from "../../../models/machinery/api.ts";
import type {
  ControllerRevision,
  Deployment,
  KubeObject,
  Pod,
  ReplicaSet,
} from "../../../models/machinery/kinds/index.ts";
import { isNotFound, isSuccess } from "../../../models/machinery/status.ts";
import { REVISION_ANNOTATION, REVISION_HISTORY_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, same, selects, uidOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import { answerOf, type Moment, type Sync } from "../../controllers/sync.ts";
import { count } from "./counts.ts";
import { isComplete, isUnused, newSetOf, revisionOf, setsIn } from "./deployments.ts";
import {
  claimsRevisions,
  type History,
  hasRevision,
  historyOf,
  keptRevisionsIn,
  REVISIONS,
  revisionsIn,
  templateIn,
  updateRevisionIn,
  updateRevisionOf,
  type Versioned,
} from "./revisions.ts";
import {
  checkRequests,
  createdBy,
  deletedBy,
  followSyncs,
  membersIn,
  reportSync,
  updatedBy,
} from "./workload-syncs.ts";

export const historyIsKept: ClusterProperty = {
  id: "workloads/apps/history-is-kept",
  kind: "always",
  components: ["deployment", "statefulset", "daemonset"],
  summary:
    "Each template gets one revision, with the next number. Only the oldest revisions beyond revisionHistoryLimit are deleted, all in one sync, and none that is in use.",
  source:
    "kubernetes pkg/controller: deployment/sync.go, cleanupDeployment; statefulset/stateful_set_control.go, truncateHistory; daemon/update.go, constructHistory and cleanupHistory",
  monitor(context) {
    const report = (sync: Sync, left: string | undefined) => {
      if (left !== undefined) reportSync(context, sync, `stops trimming its history before ${left}`);
    };
    followSyncs(context, "deployment", (sync, request) => {
      if (stopsDeleting(sync, request, "replicasets")) report(sync, setLeft(sync));
    });
    for (const controller of ["statefulset", "daemonset"] as const)
      followSyncs(context, controller, (sync, request) => {
        if (stopsDeleting(sync, request, REVISIONS)) report(sync, revisionLeft(sync));
      });
    return checkRequests(context, {
      deployment: ofDeployment,
      statefulset: ofRevisions,
      daemonset: ofRevisions,
    });
  },
};

/**
 * Whether a sync has just deleted an object of this resource, and does not delete another one next. A NotFound response
 * also counts as a deletion for ReplicaSets, because only a Deployment must continue after one.
 */
function stopsDeleting({ exchanges }: Sync, next: ApiRequest | null, resource: ResourceName): boolean {
  const last = exchanges.at(-1);
  if (last === undefined || deletedBy(last.request, resource) === null) return false;
  const goesOn = isSuccess(last.response) || (resource === "replicasets" && isNotFound(last.response));
  return goesOn && (next === null || deletedBy(next, resource) === null);
}

/** Whether a sync has deleted or written this object. */
function hasChanged({ exchanges }: Sync, resource: ResourceName, { metadata: { name } }: KubeObject): boolean {
  return exchanges.some(
    ({ request }) => deletedBy(request, resource) === name || updatedBy(request, resource)?.metadata.name === name,
  );
}

/**
 * Returns the ReplicaSets that count against a Deployment's `revisionHistoryLimit` in a sync: all except the new one
 * and those that are being deleted.
 */
function oldSetsIn(sync: Sync<Deployment>): ReplicaSet[] {
  const sets = setsIn(sync);
  const newSet = newSetOf(sync.owner, sets);
  return sets.filter((set) => set !== newSet && !isDeleting(set));
}

/**
 * Returns the name of an old, empty ReplicaSet beyond the Deployment's `revisionHistoryLimit` that a sync should have
 * deleted and has not, or undefined.
 */
function setLeft(sync: Sync<Deployment>): string | undefined {
  const old = oldSetsIn(sync);
  const { revisionHistoryLimit = 10 } = sync.owner.spec;
  const isBeyond = (set: ReplicaSet) => count(old, (one) => revisionOf(one) > revisionOf(set)) >= revisionHistoryLimit;
  return old.find((set) => isUnused(set) && isBeyond(set) && !hasChanged(sync, "replicasets", set))?.metadata.name;
}

/**
 * Returns the name of an unused ControllerRevision beyond the history limit that a sync has not deleted, if there is
 * one at every moment of the sync. The deletion of a duplicate does not trigger this check, because a DaemonSet deletes
 * duplicates in an earlier part of its sync.
 */
function revisionLeft(sync: Sync<Versioned>): string | undefined {
  const { owner, moments, exchanges } = sync;
  const revisions = revisionsIn(sync);
  const last = revisions.find(({ metadata }) => metadata.name === deletedBy(exchanges.at(-1)!.request, REVISIONS));
  if (last === undefined || same(templateIn(last), owner.spec.template) || claimsRevisions(sync)) return undefined;
  const left = moments.map(({ view }) => {
    const history = historyOf(owner, revisions, membersIn<Pod>(sync, "pods", view));
    return beyondLimit(sync, history).find((one) => !hasChanged(sync, REVISIONS, one))?.metadata.name;
  });
  return left.includes(undefined) ? undefined : left[0];
}

/**
 * Returns the revisions that a sync must delete. A DaemonSet takes those with the same number in the order of a Go map,
 * so the ones that it has chosen come first, and then the one that it deletes `next`.
 */
function beyondLimit(sync: Sync<Versioned>, { unused, excess }: History, next?: ControllerRevision) {
  if (sync.owner.kind !== "DaemonSet") return unused.slice(0, excess);
  const turnOf = (one: ControllerRevision) => (hasChanged(sync, REVISIONS, one) ? 0 : one === next ? 1 : 2);
  return unused.toSorted((one, two) => one.revision - two.revision || turnOf(one) - turnOf(two)).slice(0, excess);
}

function ofDeployment(sync: Sync<Deployment>, request: ApiRequest): string | null {
  const written = createdBy<ReplicaSet>(request, "replicasets") ?? updatedBy<ReplicaSet>(request, "replicasets");
  if (written !== null) return wrongEarlierRevisions(sync, written);
  const name = deletedBy(request, "replicasets");
  if (name === null) return null;
  const old = oldSetsIn(sync);
  const set = old.find(({ metadata }) => metadata.name === name);
  if (set === undefined) return `deletes ${name}, which is none of its old sets`;
  if (!isUnused(set)) return `deletes ${name}, which may still have pods`;
  const { revisionHistoryLimit = 10, paused } = sync.owner.spec;
  if (!paused && !isComplete(sync.owner, sync.owner.status)) return `deletes ${name} before its rollout is complete`;
  const newer = count(old, (one) => one !== set && revisionOf(one) >= revisionOf(set));
  return newer >= revisionHistoryLimit ? null : `deletes ${name}, one of its last ${revisionHistoryLimit} old sets`;
}

/**
 * Describes an error in the revision history annotation of a ReplicaSet, or returns null. A set to which the Deployment
 * rolls back lists its earlier revisions, up to 2000 characters (SetNewReplicaSetAnnotations).
 */
function wrongEarlierRevisions(sync: Sync<Deployment>, set: ReplicaSet): string | null {
  const before = setsIn(sync).find((one) => uidOf(one) === uidOf(set));
  const [had = "", has = ""] = [before, set].map((one) => one?.metadata.annotations?.[REVISION_HISTORY_ANNOTATION]);
  const left =
    before === undefined || revisionOf(before) === revisionOf(set)
      ? ""
      : before.metadata.annotations?.[REVISION_ANNOTATION];
  let right = [had, left].filter(Boolean).join(",");
  while (left && right.length > 2000) right = right.replace(/^[^,]*,?/, "");
  return has === right
    ? null
    : `gives ${set.metadata.name} the wrong ${describeMismatch("earlier revisions", right, has)}`;
}

/**
 * Whether a DaemonSet has another revision with the same template and number. It may keep either, because it reads them
 * in the order of a Go map (daemon/update.go, dedupCurHistories).
 */
function isTied(sync: Sync<Versioned>, update: ControllerRevision): boolean {
  const others = keptRevisionsIn(sync).filter((one) => uidOf(one) !== uidOf(update));
  return sync.owner.kind === "DaemonSet" && updateRevisionOf(sync.owner, others)?.revision === update.revision;
}

function ofRevisions(sync: Sync<Versioned>, request: ApiRequest, { view }: Moment): string | null {
  if (request.resource !== REVISIONS) return needlessRelabelling(sync, request);
  const revisions = revisionsIn(sync);
  const name = deletedBy(request, REVISIONS);
  if (claimsRevisions(sync)) {
    // A DaemonSet may read its revisions again after the adoptions.
    const reads =
      sync.owner.kind === "StatefulSet"
        ? [revisions]
        : sync.moments.map((read) => membersIn<ControllerRevision>(sync, REVISIONS, read.view));
    const reasons = reads.map((read) =>
      name === null ? wrongRevision(sync.owner, read, request) : whyKept(sync, read, name, view),
    );
    return reasons.includes(null) ? null : reasons[0]!;
  }
  if (name !== null) {
    const update = updateRevisionIn(sync);
    if (name === update?.metadata.name && !isTied(sync, update)) return `deletes ${name}, the revision of its template`;
    return whyKept(sync, revisions, name, view);
  }
  return wrongRevision(sync.owner, revisions, request);
}

/** Describes what is wrong with a revision that a request writes for an owner with these revisions, or returns null. */
function wrongRevision(owner: Versioned, revisions: readonly ControllerRevision[], request: ApiRequest): string | null {
  const isOfTemplate = (revision: ControllerRevision) => same(templateIn(revision), owner.spec.template);
  const written =
    createdBy<ControllerRevision>(request, REVISIONS) ?? updatedBy<ControllerRevision>(request, REVISIONS);
  if (written === null) return null;
  const does = `writes ${written.metadata.name} as revision ${written.revision}`;
  if (!isOfTemplate(written)) return `${does}, which has another template`;
  const { labels, annotations } = written.metadata;
  // A sync that has just adopted a revision still has the cached orphan, whose update then gets a conflict
  // (daemon/update.go, controlledHistories).
  const isCachedOrphan =
    controllerOf(written) === undefined &&
    revisions.some(
      (one) =>
        uidOf(one) === uidOf(written) &&
        one.metadata.resourceVersion === written.metadata.resourceVersion &&
        controllerOf(one) === undefined,
    );
  const isOwned = isCachedOrphan || controllerOf(written)?.uid === uidOf(owner);
  if (!isOwned || !selects(owner.spec.selector, labels))
    return `${does}, without its owner or the labels of its selector`;
  // `kubectl rollout history` reads the cause of a change from them. A patch may leave an empty map, which Go omits.
  if (request.verb === "create" && !same(annotations ?? {}, owner.metadata.annotations ?? {}))
    return `${does}, with the wrong ${describeMismatch("annotations", owner.metadata.annotations, annotations)}`;
  const existing = request.verb === "create" ? updateRevisionOf(owner, revisions) : undefined;
  if (existing !== undefined) return `${does}, but ${existing.metadata.name} has its template already`;
  const next = Math.max(0, ...revisions.filter((one) => !isOfTemplate(one)).map(({ revision }) => revision)) + 1;
  return written.revision === next
    ? null
    : `writes ${written.metadata.name} with the wrong ${describeMismatch("revision", next, written.revision)}`;
}

/** Describes why a sync must not delete one of these revisions, given the pods in `view`, or returns null. */
function whyKept(sync: Sync<Versioned>, revisions: readonly ControllerRevision[], name: string, view: View) {
  const { owner, exchanges } = sync;
  if (exchanges.some(({ request }) => deletedBy(request, REVISIONS) === name)) return `deletes revision ${name} twice`;
  const revision = revisions.find(({ metadata }) => metadata.name === name);
  if (revision !== undefined && same(templateIn(revision), owner.spec.template)) return unlabelledPod(sync, revision);
  // The duplicates of a StatefulSet's update revision count against its limit (truncateHistory).
  const update = owner.kind === "StatefulSet" ? updateRevisionOf(owner, revisions) : undefined;
  const history = historyOf(owner, revisions, membersIn<Pod>(sync, "pods", view), update);
  if (revision === undefined || !history.unused.includes(revision)) return `deletes revision ${name}, which is in use`;
  const isBeyond = beyondLimit(sync, history, revision).includes(revision);
  return isBeyond ? null : `deletes revision ${name}, which is within its history limit`;
}

/** A DaemonSet gives the pods of a duplicate revision the remaining hash first, or it would replace them. */
function unlabelledPod(sync: Sync<Versioned>, duplicate: ControllerRevision): string | null {
  const { owner, exchanges, moments } = sync;
  if (owner.kind !== "DaemonSet" || claimsRevisions(sync)) return null;
  const others = revisionsIn(sync).filter((one) => one !== duplicate && same(templateIn(one), owner.spec.template));
  const patched = exchanges.flatMap((one) => (one.request.resource === "pods" ? (answerOf<Pod>(one) ?? []) : []));
  const leftAt = ({ view }: Moment) =>
    view
      .membersOf<Pod>("pods", owner)
      .map((pod) => patched.findLast(({ metadata }) => metadata.name === pod.metadata.name) ?? pod)
      .some((pod) => hasRevision(owner, pod, duplicate) && !others.some((one) => hasRevision(owner, pod, one)));
  return moments.every(leftAt) ? `deletes the duplicate ${duplicate.metadata.name}, whose hash a pod still has` : null;
}

/** A pod with the current hash is never updated, so only the merging of duplicate revisions may give it that hash. */
function needlessRelabelling(sync: Sync<Versioned>, request: ApiRequest): string | null {
  if (request.verb !== "patch" || request.resource !== "pods" || claimsRevisions(sync)) return null;
  if ((request.patch as Partial<Pod>).metadata?.labels === undefined) return null;
  const equal = count(revisionsIn(sync), (one) => same(templateIn(one), sync.owner.spec.template));
  return equal > 1 ? null : `relabels pod ${request.name}, but has no duplicate revision`;
}
