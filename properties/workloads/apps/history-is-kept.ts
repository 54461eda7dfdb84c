import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { ControllerRevision, Deployment, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, same } from "../../cluster/objects.ts";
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
  const existing = request.verb === "create" ? updateRevisionOf(owner, revisions) : undefined;
  if (existing !== undefined) return `${does}, but ${existing.metadata.name} has its template already`;
  const next = Math.max(0, ...revisions.filter((one) => !isOfTemplate(one)).map(({ revision }) => revision)) + 1;
  return written.revision === next ? null : `${does} instead of ${next}`;
}
