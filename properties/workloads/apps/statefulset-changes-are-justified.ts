import { canonical } from "../../../models/apiserver/kinds/stored/forms.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { KubeObject, PersistentVolumeClaim, Pod, StatefulSet } from "../../../models/machinery/kinds/index.ts";
import { isSuccess } from "../../../models/machinery/status.ts";
import { POD_NAME_LABEL } from "../../../models/machinery/well-known.ts";
import { findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, isTerminal, phaseOf, same, selects, uidOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";
import { hasRevision, unlessClaimingRevisions, updateRevisionIn } from "./revisions.ts";
import {
  claimNames,
  claimsIn,
  hasClaims,
  isOrdered,
  isRolledOut,
  isStaleClaim,
  ordinalOf,
  ordinalsOf,
  podsIn,
  whyUnavailable,
} from "./statefulsets.ts";
import { checkRequests, createdBy, deletedBy, updatedBy } from "./workload-syncs.ts";

export const statefulSetChangesAreJustified: ClusterProperty = {
  id: "workloads/apps/statefulset-changes-are-justified",
  kind: "always",
  components: ["statefulset"],
  summary:
    "A StatefulSet creates only missing ordinals, after their claims, and replaces the missing claims of pending pods. It deletes only pods that have ended, are surplus or are due for an update, and gives claims the owner that their retention policy names.",
  source:
    "kubernetes pkg/controller/statefulset: stateful_set_control.go, updateStatefulSet; stateful_pod_control.go, CreateStatefulPod; stateful_set_utils.go, updateClaimOwnerRefForSetAndPod",
  monitor: (context) => checkRequests(context, { statefulset: unlessClaimingRevisions(checkRequest) }),
};

const CLAIMS = "persistentvolumeclaims";

function checkRequest(sync: Sync<StatefulSet>, request: ApiRequest, moment: Moment): string | null {
  if (updatedBy(request, "statefulsets") !== null) return ofStatus(sync, moment);
  if ((request.resource !== "pods" && request.resource !== CLAIMS) || request.verb === "patch") return null;
  if (isDeleting(sync.owner)) return `changes ${request.resource}, but the set is being deleted`;
  const created = createdBy(request, "pods");
  if (created !== null) return ofCreation(sync, created.metadata.name, moment);
  const deleted = deletedBy(request, "pods");
  if (deleted !== null) return ofDeletion(sync, deleted, moment);
  const repaired = updatedBy<Pod>(request, "pods");
  if (repaired !== null) return ofRepair(repaired, moment);
  const updated = updatedBy(request, CLAIMS);
  const why = updated && ofNewOwners(sync, updated, moment);
  if (why !== null) return why;
  const claim = createdBy<PersistentVolumeClaim>(request, CLAIMS) ?? updatedBy<PersistentVolumeClaim>(request, CLAIMS);
  return claim && ofClaim(sync, claim, request.verb === "create", moment.view);
}

function ofCreation(sync: Sync<StatefulSet>, name: string, { view }: Moment): string | null {
  const { owner: set } = sync;
  const ordinal = ordinalOf(set, name);
  if (!ordinalsOf(set).includes(ordinal)) return `creates pod ${name}, which is outside of its ordinals`;
  if (podsIn(sync).has(ordinal)) return `creates pod ${name}, which exists`;
  for (const claim of claimNames(set, name)) {
    const isCreated = sync.exchanges.some(
      ({ request, response }) => createdBy(request, CLAIMS)?.metadata.name === claim && isSuccess(response),
    );
    const seen = view.named(CLAIMS, set.metadata.namespace, claim);
    if (seen === undefined && !isCreated) return `creates pod ${name} before its claim ${claim}`;
    if (seen !== undefined && goes(set, name, seen)) {
      const fate = isDeleting(seen) ? "is being deleted" : "will be deleted with the earlier pod of that name";
      return `creates pod ${name}, but its claim ${claim} ${fate}`;
    }
  }
  return null;
}

/** An update of a pod restores its name label, and removes no label (stateful_set_utils.go, updateIdentity). */
function ofRepair({ metadata: { namespace, name, resourceVersion, labels = {} } }: Pod, { view }: Moment) {
  const seen = view.named("pods", namespace, name)?.metadata;
  const had = seen?.resourceVersion === resourceVersion ? seen?.labels : {};
  const isRight = labels[POD_NAME_LABEL] === name && Object.keys(had ?? {}).every((key) => key in labels);
  return isRight ? null : `updates pod ${name} without its name label, or removes another label`;
}

function ofDeletion(sync: Sync<StatefulSet>, name: string, { view }: Moment): string | null {
  const { owner: set } = sync;
  const ordinal = ordinalOf(set, name);
  const pod = podsIn(sync).get(ordinal);
  if (pod === undefined || isDeleting(pod)) return `deletes pod ${name}, which is being deleted or is not its own`;
  if (ordinalsOf(set).includes(ordinal)) {
    if (isTerminal(pod)) return null;
    if (hasRevision(set, pod, updateRevisionIn(sync))) return `deletes pod ${name}, which is wanted and up to date`;
    return isRolledOut(set, ordinal) ? null : `updates pod ${name}, which OnDelete or the partition holds back`;
  }
  // The owner of a claim decides whether it goes with the pod, so it must be right before the pod goes.
  const wrong = neglectedClaim(sync, name, view);
  return wrong === undefined ? null : `scales pod ${name} down before its claim ${wrong} has the right owner`;
}

/**
 * Checks that a StatefulSet's sync has finished its work when it writes the status. A sync without a failure must have
 * corrected the owners of the claims of all pods that it reached, and created the missing claims of the pending ones.
 */
function ofStatus(sync: Sync<StatefulSet>, { view, wall }: Moment): string | null {
  const { owner: set } = sync;
  if (isDeleting(set) || sync.exchanges.some(({ response }) => !isSuccess(response))) return null;
  const pods = podsIn(sync);
  for (const ordinal of ordinalsOf(set)) {
    const pod = pods.get(ordinal);
    // The sync fails at a claim that is being deleted (stateful_pod_control.go, createPersistentVolumeClaims).
    const claims = claimsIn(view, set, `${set.metadata.name}-${ordinal}`);
    const createsClaims = pod === undefined || phaseOf(pod) === "Pending" || (!isTerminal(pod) && !hasClaims(set, pod));
    if (createsClaims && claims.some(isDeleting)) return null;
    const isAwaited = isOrdered(set) && whyUnavailable(set, pod, wall) !== null;
    const isReached = pod !== undefined && !isTerminal(pod) && (!isAwaited || phaseOf(pod) === "Pending");
    const wrong = isReached ? neglectedClaim(sync, pod.metadata.name, view) : undefined;
    if (wrong !== undefined) return `leaves claim ${wrong} with an owner against its policy`;
    const missing = pod !== undefined && phaseOf(pod) === "Pending" ? missingClaim(sync, pod.metadata.name) : undefined;
    if (missing !== undefined) return `does not create the missing claim ${missing} of a pending pod`;
    if (isAwaited) break;
  }
  return isOrdered(set) ? null : leftForLater(sync, view);
}

/**
 * Describes a pod that a StatefulSet with the Parallel policy has left to a later sync, or returns null. Such a set
 * creates and deletes all pods in one sync; a new pod may only wait for a claim that goes.
 */
function leftForLater(sync: Sync<StatefulSet>, view: View): string | null {
  const { owner: set, exchanges } = sync;
  const pods = podsIn(sync);
  const wanted = ordinalsOf(set);
  const changed = exchanges.map(
    ({ request }) => createdBy(request, "pods")?.metadata.name ?? deletedBy(request, "pods"),
  );
  const nameOf = (ordinal: number) => `${set.metadata.name}-${ordinal}`;
  const isDue = (ordinal: number) => {
    const pod = pods.get(ordinal);
    if (pod !== undefined) return !isDeleting(pod) && (isTerminal(pod) || !wanted.includes(ordinal));
    return !claimsIn(view, set, nameOf(ordinal)).some((claim) => goes(set, nameOf(ordinal), claim));
  };
  const left = [...wanted, ...pods.keys()].find((ordinal) => !changed.includes(nameOf(ordinal)) && isDue(ordinal));
  return left === undefined ? null : `leaves pod ${nameOf(left)} to a later sync, but its policy is Parallel`;
}

/** Whether a claim is being deleted, or will be deleted together with an earlier pod of this name. */
function goes(set: StatefulSet, pod: string, claim: KubeObject): boolean {
  return isDeleting(claim) || isStaleClaim(set, pod, claim);
}

/**
 * Returns the name of a claim of the pod that has the wrong owner in `view`, and that the sync has not written. Returns
 * undefined if there is none.
 */
function neglectedClaim(sync: Sync<StatefulSet>, pod: string, view: View): string | undefined {
  const { owner: set } = sync;
  return claimNames(set, pod).find((claim) => {
    const isWritten = sync.exchanges.some(({ request }) => updatedBy(request, CLAIMS)?.metadata.name === claim);
    const seen = isWritten ? undefined : view.named<PersistentVolumeClaim>(CLAIMS, set.metadata.namespace, claim);
    return seen !== undefined && hasWrongOwner(sync, seen, ordinalOf(set, pod));
  });
}

/** Returns the name of a claim of the pod that the sync has neither seen at any time nor created, if there is one. */
function missingClaim({ owner: set, moments, exchanges }: Sync<StatefulSet>, pod: string): string | undefined {
  return claimNames(set, pod).find(
    (claim) =>
      moments.every(({ view }) => view.named(CLAIMS, set.metadata.namespace, claim) === undefined) &&
      !exchanges.some(({ request }) => createdBy(request, CLAIMS)?.metadata.name === claim),
  );
}

/**
 * An update of a claim changes its references to the set or the pod. It keeps all others, including those to an
 * earlier set or pod of the same name, and adds no second controller (isClaimOwnerUpToDate).
 */
function ofNewOwners(sync: Sync<StatefulSet>, { metadata }: KubeObject, { view }: Moment): string | null {
  const { name, namespace, ownerReferences: after = [] } = metadata;
  const seen = view.named(CLAIMS, namespace, name);
  if (seen === undefined) return null;
  const before = seen.metadata.ownerReferences ?? [];
  if (seen.metadata.resourceVersion === metadata.resourceVersion && same(before, after))
    return `updates claim ${name} without changing its owners`;
  const own = [sync.owner, ...podsIn(sync).values()].map(uidOf);
  const lost = before.find((one) => !own.includes(one.uid) && !after.some((other) => same(one, other)));
  if (lost !== undefined) return `takes claim ${name} from its owner ${lost.kind} ${lost.name}`;
  const added = after.filter((one) => !before.some((other) => same(one, other)));
  // A claim that blocks the deletion of its pod is the known finding surplus-pod-and-its-claim-wait.
  if (added.some((one) => !one.controller || (one.kind !== "Pod" && !one.blockOwnerDeletion)))
    return `gives claim ${name} an owner that does not control it, or does not wait for its deletion`;
  return after.filter(({ controller }) => controller).length > 1 ? `gives claim ${name} a second controller` : null;
}

function ofClaim(sync: Sync<StatefulSet>, claim: PersistentVolumeClaim, isNew: boolean, view: View): string | null {
  const { owner: set } = sync;
  const { name, labels = {} } = claim.metadata;
  const ordinal = Number(name.slice(name.lastIndexOf("-") + 1));
  if (!isNew) return hasWrongOwner(sync, claim, ordinal) ? `gives claim ${name} an owner against its policy` : null;
  if (!ordinalsOf(set).includes(ordinal) || !claimNames(set, `${set.metadata.name}-${ordinal}`).includes(name))
    return `creates claim ${name}, which none of its pods needs`;
  if (view.named(CLAIMS, set.metadata.namespace, name) !== undefined) return `creates claim ${name}, which exists`;
  const pod = podsIn(sync).get(ordinal);
  // The real controller also creates the claims of a pod that lacks their volumes (storageMatches).
  if (pod !== undefined && phaseOf(pod) !== "Pending" && hasClaims(set, pod))
    return `creates claim ${name} for a pod that has already started`;
  const { matchLabels = {} } = set.spec.selector;
  if (!selects({ matchLabels }, labels)) return `creates claim ${name} without the labels of its selector`;
  const template = set.spec.volumeClaimTemplates![claimNames(set, `${set.metadata.name}-${ordinal}`).indexOf(name)]!;
  const specOf = ({ spec }: Pick<PersistentVolumeClaim, "spec">) =>
    (canonical({ ...claim, spec } as KubeObject).object as PersistentVolumeClaim).spec;
  const wrong =
    findMismatch("spec", specOf(template), specOf(claim)) ??
    findMismatch("labels", { ...template.metadata.labels, ...matchLabels }, labels);
  return wrong && `creates claim ${name} with the wrong ${wrong}`;
}

/**
 * Whether a claim's owner contradicts the StatefulSet's retention policy. A claim with another controller, such as an
 * earlier set or pod of the same name, is left to that controller.
 */
function hasWrongOwner(sync: Sync<StatefulSet>, claim: PersistentVolumeClaim, ordinal: number): boolean {
  const { owner: set } = sync;
  const pod = podsIn(sync).get(ordinal);
  const controller = controllerOf(claim)?.uid;
  // A reference to an earlier pod of that name need not be a controller's.
  const isStale = claim.metadata.ownerReferences?.some(
    ({ kind, name, uid }) => kind === "Pod" && name === `${set.metadata.name}-${ordinal}` && uid !== pod?.metadata.uid,
  );
  if (isStale) return false;
  if (controller !== undefined && controller !== uidOf(set) && controller !== pod?.metadata.uid) return false;
  const { whenDeleted, whenScaled } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
  if (whenScaled === "Delete" && !ordinalsOf(set).includes(ordinal)) return controller !== pod?.metadata.uid;
  return controller !== (whenDeleted === "Delete" ? uidOf(set) : undefined);
}
