/** The ControllerRevisions of StatefulSets and DaemonSets. */
import type {
  ControllerRevision,
  DaemonSet,
  Pod,
  PodTemplateSpec,
  StatefulSet,
} from "../../../models/machinery/kinds/index.ts";
import { objectOf } from "../../../models/machinery/status.ts";
import { REVISION_HASH_LABEL } from "../../../models/machinery/well-known.ts";
import { isDeleting, same } from "../../cluster/objects.ts";
import type { Sync } from "../../controllers/sync.ts";
import type { Idle } from "./idle.ts";
import { deletedBy, type RequestCheck } from "./workload-syncs.ts";

export type Versioned = StatefulSet | DaemonSet;

export const REVISIONS = "controllerrevisions";

export function templateIn({ data }: ControllerRevision): PodTemplateSpec {
  const { $patch: _, ...template } = (data as unknown as { spec: { template: { $patch?: string } } }).spec.template;
  return template as PodTemplateSpec;
}

/** Sorts by number, then by creation, then by name. */
function oldestFirst(revisions: readonly ControllerRevision[]): ControllerRevision[] {
  const age = ({ metadata }: ControllerRevision) => `${metadata.creationTimestamp} ${metadata.name}`;
  return revisions.toSorted((one, two) => one.revision - two.revision || (age(one) < age(two) ? -1 : 1));
}

/**
 * Returns the update revision of a StatefulSet or DaemonSet: the latest ControllerRevision that has its current pod
 * template.
 */
export function updateRevisionOf(owner: Versioned, revisions: readonly ControllerRevision[]) {
  return oldestFirst(revisions).findLast((revision) => same(templateIn(revision), owner.spec.template));
}

/**
 * Returns the ControllerRevisions that a sync has read from its cache. A DaemonSet reads them at once, and a StatefulSet
 * after its adoptions and releases, which are its only patches (stateful_set_control.go, UpdateStatefulSet). A
 * StatefulSet also uses the orphans that it selects, whether or not it has adopted them (ListControllerRevisions).
 */
export function revisionsIn({ owner, moments, exchanges }: Sync<Versioned>): ControllerRevision[] {
  if (owner.kind === "DaemonSet") return moments[0]!.view.membersOf(REVISIONS, owner);
  const { view } = moments[exchanges.findLastIndex((one) => one.request.verb === "patch") + 1]!;
  return [
    ...view.membersOf<ControllerRevision>(REVISIONS, owner),
    ...view.orphansFor<ControllerRevision>(REVISIONS, owner),
  ];
}

/**
 * Returns the update revision for a sync: the ControllerRevision for the current pod template that the sync has written
 * or read, or else the one in its cache that it has not deleted.
 */
export function updateRevisionIn(sync: Sync<Versioned>): ControllerRevision | undefined {
  const answered = sync.exchanges.flatMap(({ request, response }) =>
    request.resource === REVISIONS && request.verb !== "delete" ? (objectOf<ControllerRevision>(response) ?? []) : [],
  );
  return updateRevisionOf(sync.owner, answered) ?? updateRevisionOf(sync.owner, keptRevisionsIn(sync));
}

/** Returns the cached ControllerRevisions that a sync has not tried to delete so far. */
export function keptRevisionsIn(sync: Sync<Versioned>): ControllerRevision[] {
  const deleted = new Set(sync.exchanges.map(({ request }) => deletedBy(request, REVISIONS)));
  return revisionsIn(sync).filter(({ metadata }) => !deleted.has(metadata.name));
}

/**
 * Whether a pod belongs to a ControllerRevision. Pods of a StatefulSet have the name of their revision as a label, and
 * pods of a DaemonSet have its hash.
 */
export function hasRevision({ kind }: Versioned, pod: Pod, revision: ControllerRevision | undefined): boolean {
  const label = kind === "StatefulSet" ? revision?.metadata.name : revision?.metadata.labels?.[REVISION_HASH_LABEL];
  return label !== undefined && pod.metadata.labels?.[REVISION_HASH_LABEL] === label;
}

/** Whether a sync has adopted or released a revision. */
export function claimsRevisions({ exchanges }: Sync): boolean {
  return exchanges.some(({ request }) => request.verb === "patch" && request.resource === REVISIONS);
}

/**
 * Wraps a check so that it skips the rest of a sync that adopts or releases revisions, because such a sync reads its
 * pods only after that.
 */
export function unlessClaimingRevisions<O extends Versioned>(checkRequest: RequestCheck<O>): RequestCheck<O> {
  return (sync, request, moment) => (claimsRevisions(sync) ? null : checkRequest(sync, request, moment));
}

export interface History {
  /** The old revisions that no pod uses, oldest first. */
  readonly unused: readonly ControllerRevision[];
  /** The number by which the history exceeds `revisionHistoryLimit`. */
  readonly excess: number;
}

/**
 * Returns the old ControllerRevisions of a StatefulSet or DaemonSet.
 *
 * @param update the only revision that is not old. By default, no revision of the current template is.
 */
export function historyOf(
  owner: Versioned,
  revisions: readonly ControllerRevision[],
  pods: readonly Pod[],
  update?: ControllerRevision,
): History {
  const current = owner.kind === "StatefulSet" ? owner.status?.currentRevision : undefined;
  const old = oldestFirst(revisions).filter((one) =>
    update ? one !== update : !same(templateIn(one), owner.spec.template),
  );
  const unused = old.filter(
    (one) => one.metadata.name !== current && !pods.some((pod) => hasRevision(owner, pod, one)),
  );
  // The limit of a DaemonSet includes the old revisions that are in use (daemon/update.go, cleanupHistory).
  const counted = owner.kind === "DaemonSet" ? old : unused;
  // Only a StatefulSet may have a negative limit, which keeps everything.
  const { revisionHistoryLimit = 10 } = owner.spec;
  return { unused, excess: revisionHistoryLimit < 0 ? 0 : Math.max(0, counted.length - revisionHistoryLimit) };
}

/**
 * Describes what is wrong with the revision history of an idle owner, or returns null. Changes of revisions trigger no
 * sync, so the history is checked only if the latest sync saw the current revisions.
 */
export function historyLeft({ owner, view, latest }: Idle<Versioned>, pods: readonly Pod[]): string | null {
  const revisions = view.membersOf<ControllerRevision>(REVISIONS, owner);
  const seen = latest?.moments[0]?.view.membersOf(REVISIONS, owner);
  if (seen?.length !== revisions.length || seen.some((one, i) => one !== revisions[i])) return null;
  const { unused, excess } = historyOf(owner, revisions, pods);
  if (excess > 0 && unused.length > 0) return `revision ${unused[0]!.metadata.name} is beyond its history limit`;
  const update = updateRevisionOf(owner, revisions);
  const twin = revisions.find(
    (one) => one !== update && !isDeleting(one) && same(templateIn(one), owner.spec.template),
  );
  // Only a DaemonSet merges them (daemon/update.go, dedupCurHistories).
  if (twin !== undefined && owner.kind === "DaemonSet") return `revision ${twin.metadata.name} is a duplicate`;
  const isBehind = update !== undefined && revisions.some(({ revision }) => revision > update.revision);
  return isBehind ? `revision ${update.metadata.name} has its template, and not the highest number` : null;
}
