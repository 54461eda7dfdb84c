import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Deployment, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import {
  DESIRED_REPLICAS_ANNOTATION,
  LAST_APPLIED_ANNOTATION,
  MAX_REPLICAS_ANNOTATION,
  POD_TEMPLATE_HASH_LABEL,
} from "../../../models/machinery/well-known.ts";
import { describeMismatch, findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, same, uidOf } from "../../cluster/objects.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";
import {
  availableOf,
  boundsOf,
  byAge,
  isInherited,
  isRecreate,
  isScaling,
  newSetOf,
  oldSetInUse,
  type Resize,
  resizeBy,
  revisionOf,
  scaledSizes,
  setsIn,
} from "./deployments.ts";
import { sizeOf } from "./replicasets.ts";
import { checkRequests, membersIn, updatedBy } from "./workload-syncs.ts";

export const deploymentChangesAreJustified: ClusterProperty = {
  id: "workloads/apps/deployment-changes-are-justified",
  kind: "always",
  components: ["deployment"],
  summary:
    "A Deployment creates one ReplicaSet for each template, scales in proportion, removes the oldest replicas first, does not roll out in a pause, and with Recreate waits for all old pods.",
  source: "kubernetes pkg/controller/deployment: sync.go, scale and getNewReplicaSet; recreate.go; rolling.go",
  monitor: (context) => checkRequests(context, { deployment: checkRequest }),
};

function checkRequest(sync: Sync<Deployment>, request: ApiRequest, moment: Moment): string | null {
  const updated = updatedBy<ReplicaSet>(request, "replicasets");
  const part = updated && wrongChange(sync, updated);
  if (part) return `changes ${part} of ${updated.metadata.name}`;
  const resize = resizeBy(sync, request);
  if (resize === null) return null;
  const { before, after } = resize;
  const { name } = after.metadata;
  const why = whyNot(sync, resize, moment);
  const does = before === undefined ? `creates ${name} with` : `scales ${name} from ${sizeOf(before)} to`;
  return why && `${does} ${sizeOf(after)} replicas, but ${why}`;
}

/** Names a part of a ReplicaSet that an update must keep but changes, or "no part" if the update is needless. */
function wrongChange(sync: Sync<Deployment>, after: ReplicaSet): string | null {
  const before = setsIn(sync).find((set) => uidOf(set) === uidOf(after));
  if (before === undefined || before.metadata.resourceVersion !== after.metadata.resourceVersion) return null;
  const fixed = ({ metadata, spec }: ReplicaSet) => [metadata.labels, spec.selector, spec.template];
  if (!same(fixed(before), fixed(after))) return "the labels, selector or template";
  if (same(before, after)) return "no part";
  const [had = {}, has = {}, given = {}] = [before, after, sync.owner].map(({ metadata }) => metadata.annotations);
  const mayChange = (key: string) =>
    key in has && (isInherited(key) ? has[key] === given[key] : key !== LAST_APPLIED_ANNOTATION);
  const key = Object.keys({ ...had, ...has }).find((one) => had[one] !== has[one] && !mayChange(one));
  return key === undefined ? null : `the annotation ${key}`;
}

function whyNot(sync: Sync<Deployment>, { sets, before, after }: Resize, { view }: Moment): string | null {
  const { owner } = sync;
  const wanted = sizeOf(owner);
  const size = sizeOf(after);
  if (isDeleting(owner)) return "the Deployment is being deleted";
  const { [DESIRED_REPLICAS_ANNOTATION]: desired, [MAX_REPLICAS_ANNOTATION]: most } = after.metadata.annotations ?? {};
  if (Number(desired) !== wanted || Number(most) !== boundsOf(owner).most)
    return `records that the Deployment wants ${desired} and allows ${most}`;
  const first = membersIn<ReplicaSet>(sync, "replicasets");
  if (isScaling(owner, first)) {
    if (before === undefined) return "the Deployment is paused or being scaled";
    const right = scaledSizes(owner, first).get(after.metadata.name) ?? sizeOf(before);
    return size === right ? null : `its share of the Deployment is ${right}`;
  }
  if (before !== undefined && before !== newSetOf(owner, sets)) {
    if (isRecreate(owner)) return size === 0 ? null : "Recreate removes all old pods";
    return size < sizeOf(before) ? olderSetLeft(owner, sets, before, size) : "it has an old template";
  }
  if (size > wanted || (size < wanted && (isRecreate(owner) || size < (before ? sizeOf(before) : 0))))
    return `it is the new set, and the Deployment wants ${wanted}`;
  const used = isRecreate(owner) ? oldSetInUse(owner, sets, view) : null;
  if (used !== null) return `pods of ${used} may still run`;
  return before === undefined ? wrongNewSet(owner, sets, after) : null;
}

/**
 * Describes an older ReplicaSet that should have been scaled down before this one, or returns null. A rolling update
 * first removes unavailable replicas and then available ones, each time starting with the oldest set.
 */
function olderSetLeft(owner: Deployment, sets: readonly ReplicaSet[], set: ReplicaSet, size: number): string | null {
  const newSet = newSetOf(owner, sets);
  const takesAvailable = size < availableOf(set);
  const older = sets
    .filter((one) => one !== newSet && one !== set && byAge(one, set) < 0)
    .find((one) => sizeOf(one) > (takesAvailable ? 0 : availableOf(one)));
  return older === undefined ? null : `the older set ${older.metadata.name} goes first`;
}

function wrongNewSet(owner: Deployment, sets: readonly ReplicaSet[], set: ReplicaSet): string | null {
  const existing = newSetOf(owner, sets);
  if (existing !== undefined) return `${existing.metadata.name} has its template already`;
  if (newSetOf(owner, [set]) === undefined || controllerOf(set)?.uid !== uidOf(owner))
    return "with another template or owner";
  if ((set.spec.minReadySeconds ?? 0) !== (owner.spec.minReadySeconds ?? 0))
    return `with the wrong ${describeMismatch("minReadySeconds", owner.spec.minReadySeconds, set.spec.minReadySeconds)}`;
  const hash = set.spec.selector.matchLabels?.[POD_TEMPLATE_HASH_LABEL];
  if (hash === undefined) return "its selector also matches the pods of other templates";
  const { selector, template } = owner.spec;
  const hashed = (labels: object | undefined) => ({ ...labels, [POD_TEMPLATE_HASH_LABEL]: hash });
  const labels = hashed(template.metadata?.labels);
  const wrong =
    findMismatch("selector.matchLabels", hashed(selector.matchLabels), set.spec.selector.matchLabels) ??
    findMismatch(
      "selector.matchExpressions",
      selector.matchExpressions ?? [],
      set.spec.selector.matchExpressions ?? [],
    ) ??
    findMismatch("labels", labels, set.metadata.labels) ??
    findMismatch("template.metadata.labels", labels, set.spec.template.metadata?.labels) ??
    findMismatch("revision", Math.max(0, ...sets.map(revisionOf)) + 1, revisionOf(set));
  return wrong && `with the wrong ${wrong}`;
}
