import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { ControllerRevision, Deployment, Pod, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { REVISION_HISTORY_ANNOTATION } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, same, selects, uidOf } from "../../cluster/objects.ts";
import { count } from "./counts.ts";
import { isUnused, newSetOf, revisionOf, setsIn } from "./deployments.ts";
import {
  historyOf,
  REVISIONS,
  revisionsIn,
  templateIn,
  unlessClaimingRevisions,
  updateRevisionIn,
  updateRevisionOf,
  type Versioned,
} from "./revisions.ts";
import { createdBy, deletedBy, judgeRequests, type Moment, membersIn, type Sync, updatedBy } from "./syncs.ts";

export const historyIsKept: ClusterProperty = {
  id: "workloads/apps/history-is-kept",
  kind: "always",
  summary:
    "Each template gets one revision, with the next number. Only the oldest revisions beyond revisionHistoryLimit are deleted, and none that is in use.",
  source:
    "kubernetes pkg/controller: deployment/sync.go, cleanupDeployment; statefulset/stateful_set_control.go, truncateHistory; daemon/update.go, constructHistory and cleanupHistory",
  monitor: (context) =>
    judgeRequests(context, {
      deployment: ofDeployment,
      statefulset: unlessClaimingRevisions(ofRevisions),
      daemonset: unlessClaimingRevisions(ofRevisions),
    }),
};

function ofDeployment(sync: Sync<Deployment>, request: ApiRequest): string | null {
  const written = createdBy<ReplicaSet>(request, "replicasets") ?? updatedBy<ReplicaSet>(request, "replicasets");
  if (written !== null) return wrongEarlierRevisions(sync, written);
  const name = deletedBy(request, "replicasets");
  if (name === null) return null;
  const sets = setsIn(sync);
  const newSet = newSetOf(sync.owner, sets);
  const old = sets.filter((set) => set !== newSet && !isDeleting(set));
  const set = old.find(({ metadata }) => metadata.name === name);
  if (set === undefined) return `deletes ${name}, which is none of its old sets`;
  if (!isUnused(set)) return `deletes ${name}, which may still have pods`;
  const { revisionHistoryLimit = 10 } = sync.owner.spec;
  const newer = count(old, (one) => one !== set && revisionOf(one) >= revisionOf(set));
  return newer >= revisionHistoryLimit ? null : `deletes ${name}, one of its last ${revisionHistoryLimit} old sets`;
}

/** A set to which the Deployment returns lists its earlier revisions, up to 2000 characters (SetNewReplicaSetAnnotations). */
function wrongEarlierRevisions(sync: Sync<Deployment>, set: ReplicaSet): string | null {
  const before = setsIn(sync).find((one) => uidOf(one) === uidOf(set));
  const [had = "", has = ""] = [before, set].map((one) => one?.metadata.annotations?.[REVISION_HISTORY_ANNOTATION]);
  const left = before === undefined || revisionOf(before) === revisionOf(set) ? 0 : revisionOf(before);
  const right = [had, left].filter(Boolean).join(",");
  const isRight = right.length > 2000 ? right.endsWith(has) : has === right;
  return isRight ? null : `writes "${has}" as the earlier revisions of ${set.metadata.name} instead of "${right}"`;
}

function ofRevisions(sync: Sync<Versioned>, request: ApiRequest, { view }: Moment): string | null {
  if (request.resource !== REVISIONS) return null;
  const { owner } = sync;
  const revisions = revisionsIn(sync);
  const isOfTemplate = (revision: ControllerRevision) => same(templateIn(revision), owner.spec.template);
  const name = deletedBy(request, REVISIONS);
  if (name !== null) {
    const revision = revisions.find(({ metadata }) => metadata.name === name);
    if (name === updateRevisionIn(sync)?.metadata.name) return `deletes ${name}, the revision of its template`;
    if (revision !== undefined && isOfTemplate(revision)) return null;
    const { unused, excess } = historyOf(owner, revisions, membersIn<Pod>(sync, "pods", view));
    if (revision === undefined || !unused.includes(revision)) return `deletes revision ${name}, which is in use`;
    return unused.indexOf(revision) < excess ? null : `deletes revision ${name}, which is within its history limit`;
  }
  const written =
    createdBy<ControllerRevision>(request, REVISIONS) ?? updatedBy<ControllerRevision>(request, REVISIONS);
  if (written === null) return null;
  const does = `writes ${written.metadata.name} as revision ${written.revision}`;
  if (!isOfTemplate(written)) return `${does}, which has another template`;
  const { labels, annotations } = written.metadata;
  if (controllerOf(written)?.uid !== uidOf(owner) || !selects(owner.spec.selector, labels))
    return `${does}, without its owner or the labels of its selector`;
  // `kubectl rollout history` reads the cause of a change from them.
  if (request.verb === "create" && !same(annotations, owner.metadata.annotations))
    return `${does}, without the annotations of its owner`;
  const existing = request.verb === "create" ? updateRevisionOf(owner, revisions) : undefined;
  if (existing !== undefined) return `${does}, but ${existing.metadata.name} has its template already`;
  const next = Math.max(0, ...revisions.filter((one) => !isOfTemplate(one)).map(({ revision }) => revision)) + 1;
  return written.revision === next ? null : `${does} instead of ${next}`;
}
