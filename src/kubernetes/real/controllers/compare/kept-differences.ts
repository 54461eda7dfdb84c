/**
 * The differences between the models and the real controllers that we keep on purpose, and that change the writes of a
 * sync. models/controllers/README.md gives their reasons.
 */
import { note as ofDaemonSets } from "../../../../../models/controllers/daemonset/notes.ts";
import type { DaemonSetState } from "../../../../../models/controllers/daemonset/types.ts";
import { hasSameStatus, withStatus } from "../../../../../models/controllers/job/status.ts";
import type { JobConfig } from "../../../../../models/controllers/job/types.ts";
import { claimOf } from "../../../../../models/controllers/shared/claim.ts";
import {
  claimsOf,
  isInRange,
  isMember,
  ordinalOf,
  podNameOf,
  replicasOf,
  startOf,
} from "../../../../../models/controllers/statefulset/identity.ts";
import { mapGet, type Note } from "../../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../../../models/machinery/api.ts";
import type { View } from "../../../../../models/machinery/client/view.ts";
import type { DaemonSet, Job, KubeObject, Pod, StatefulSet } from "../../../../../models/machinery/kinds/index.ts";
import { controllerOf, isDeleting, keyOf } from "../../../../../models/machinery/meta.ts";
import { matchesLabels, selectorOf } from "../../../../../models/machinery/selectors.ts";
import { isAlreadyExists, isConflict, isSuccess } from "../../../../../models/machinery/status.ts";
import { hasClaims } from "../../../../../properties/workloads/apps/statefulsets.ts";
import { kindOf, nameIn } from "./writes.ts";

export type Caches = <O extends KubeObject>(resource: ResourceName) => View<O>;

/** A request of the real controller. */
export interface Call {
  readonly id: string;
  readonly request: ApiRequest;
  /** Undefined while the controller waits for it. */
  response?: ApiResponse | null;
  /** Whether the model has made a request of the same kind, and has taken this one's answer for it. */
  isTaken: boolean;
}

/** A sync in which the writes of a real controller and its model differ. */
export interface DifferentSync {
  readonly controller: string;
  readonly config: unknown;
  readonly owner: KubeObject;
  /** The caches when the sync began, and when it ended. */
  readonly before: Caches;
  readonly after: Caches;
  readonly calls: readonly Call[];
  /** The rules that the model has applied, each with its state at that time. */
  readonly notes: ReadonlyMap<Note, unknown>;
  /** Whether the model has stopped at a request that the real controller has not made, and that so has no answer. */
  readonly isUnanswered: boolean;
  /** The writes that only the real controller has made, and those that only the model has made. */
  readonly real: readonly ApiRequest[];
  readonly model: readonly ApiRequest[];
}

export interface KeptDifference {
  readonly controller: string;
  /** A clause for the report. */
  readonly name: string;
  /** Set if the model remembers other things than the real controller afterwards, so that later syncs may differ too. */
  readonly isLasting?: true;
  /** Whether a sync has the cause of this difference. */
  explains(sync: DifferentSync): boolean;
}

const CLAIMS = "persistentvolumeclaims";

const KEPT_DIFFERENCES: readonly KeptDifference[] = [
  {
    controller: "statefulset",
    name: "a StatefulSet reads its claims only once in a sync",
    explains: ({ before, after, real, model }) =>
      real.some((write) => isOfOtherClaim(write, before)) ||
      model.some((write) => isOfOtherClaim(write, after) && !real.some((one) => nameIn(one) === nameIn(write))),
  },
  {
    controller: "statefulset",
    name: "a StatefulSet sends no repeated or empty updates",
    explains: failsAtFurtherUpdate,
  },
  {
    controller: "statefulset",
    name: "a StatefulSet goes on past a claim that is being deleted",
    // The model stops at its first unanswered write, so it lacks the real sync's later writes.
    explains: ({ owner, before, real, isUnanswered }) =>
      (isUnanswered ||
        real.every((write) => write.resource === CLAIMS || kindOf(write) === "update statefulsets/status")) &&
      needsDeletedClaim(owner as StatefulSet, before),
  },
  {
    controller: "statefulset",
    name: "a StatefulSet treats a pod whose ordinal has a leading zero like its other pods",
    explains: ({ owner, before }) => hasPaddedOrdinal(owner as StatefulSet, before),
  },
  {
    controller: "statefulset",
    name: "a StatefulSet does not repair the volumes of a pod",
    explains: failsToRepairVolumes,
  },
  {
    controller: "daemonset",
    name: "a DaemonSet adopts and releases pods only once in a sync",
    isLasting: true,
    explains: claimsAtAnotherTime,
  },
  {
    controller: "daemonset",
    name: "a DaemonSet waits for each pod that it has deleted",
    isLasting: true,
    explains({ owner, notes }) {
      const state = notes.get(ofDaemonSets.expectationsUnmet) as DaemonSetState | undefined;
      const { creations = 0, deletions = 0 } = (state && mapGet(state.expectations, keyOf(owner))) ?? {};
      return creations <= 0 && deletions > 0;
    },
  },
  {
    controller: "deployment",
    name: "a new ReplicaSet has another hash in its name",
    explains: ({ calls }) =>
      calls.some(
        ({ request, response = null }) => kindOf(request) === "create replicasets" && isAlreadyExists(response),
      ),
  },
  {
    controller: "job",
    name: "a Job counts many finished pods in the order of their names",
    isLasting: true,
    explains: ({ calls, config }) =>
      calls.some(({ request }) => uncountedIn(request) >= (config as JobConfig).maxUncountedPods),
  },
  {
    controller: "job",
    name: "a Job writes its start time at once",
    // The model may stop at that write, while the real controller goes on to remove finalizers and to finish the Job.
    isLasting: true,
    explains: ({ owner, real, model }) =>
      model.length === 1 &&
      addsOnlyStartTime(model[0]!, owner as Job) &&
      real.every((write) => ["patch pods", "update jobs/status"].includes(kindOf(write))),
  },
];

/** Returns the kept difference that explains a sync, if there is one. */
export function keptDifferenceOf(sync: DifferentSync): KeptDifference | undefined {
  return KEPT_DIFFERENCES.find((one) => one.controller === sync.controller && one.explains(sync));
}

/** Whether a request creates a claim that these caches have, or updates another version of a claim than they have. */
function isOfOtherClaim(request: ApiRequest, caches: Caches): boolean {
  if (request.resource !== CLAIMS || (request.verb !== "create" && request.verb !== "update")) return false;
  const cached = caches(CLAIMS).byKey(keyOf(request.object));
  return cached?.metadata.resourceVersion !== request.object.metadata.resourceVersion;
}

/**
 * Whether the real StatefulSet controller had a conflict, after which it repeats the update, or failed at an update that
 * repeats an earlier one or changes nothing.
 */
function failsAtFurtherUpdate({ calls, real }: DifferentSync): boolean {
  const updates = calls.filter(({ request }) => request.verb === "update" && request.resource !== "statefulsets");
  return updates.some(({ request, response = null, isTaken }, at) => {
    const isRepeated = updates.slice(0, at).some((one) => nameIn(one.request) === nameIn(request));
    return isConflict(response) || (!isSuccess(response) && (isRepeated || (!isTaken && !real.includes(request))));
  });
}

/** Whether a StatefulSet selects a pod that has no other controller. */
function isClaimedBy(set: StatefulSet, pod: Pod): boolean {
  const isOwn = (controllerOf(pod) ?? set.metadata).uid === set.metadata.uid;
  return isOwn && matchesLabels(selectorOf(set.spec.selector), pod.metadata.labels);
}

function podsOf(set: StatefulSet, caches: Caches): readonly Pod[] {
  return caches<Pod>("pods")
    .list(set.metadata.namespace)
    .filter((pod) => isMember(set, pod) && isClaimedBy(set, pod));
}

/** Whether a StatefulSet has a pod such as `web-01`, which it takes for its replica `web-1` (kubernetes-141094). */
function hasPaddedOrdinal(set: StatefulSet, caches: Caches): boolean {
  return podsOf(set, caches).some(({ metadata: { name } }) => name !== podNameOf(set, ordinalOf(name)));
}

/**
 * Whether the real sync has failed at a replica that lacks the volumes of its claims, and has written nothing else that
 * the model would not. It creates the claims of that pod, and then sends an update that the API server refuses
 * (stateful_pod_control.go, UpdateStatefulPod).
 */
function failsToRepairVolumes({ owner, before, calls, real, isUnanswered }: DifferentSync): boolean {
  const set = owner as StatefulSet;
  const pods = podsOf(set, before).filter((pod) => isInRange(set, pod) && !hasClaims(set, pod));
  const claims = pods.flatMap((pod) => claimsOf(set, ordinalOf(pod.metadata.name)));
  const isRepair = (request: ApiRequest) =>
    (request.resource === CLAIMS || kindOf(request) === "update pods") &&
    [...pods, ...claims].some(({ metadata }) => metadata.name === nameIn(request));
  const hasFailed =
    calls.some(({ request, response = null }) => isRepair(request) && !isSuccess(response)) ||
    claims.some((claim) => isDeleting(before(CLAIMS).byKey(keyOf(claim)) ?? claim));
  // The model stops at its first unanswered write, so it lacks the writes with which a failed sync ends.
  const isAtEnd = (write: ApiRequest) =>
    isUnanswered && ["update statefulsets/status", "delete controllerrevisions"].includes(kindOf(write));
  return hasFailed && real.every((write) => isRepair(write) || isAtEnd(write));
}

/** Whether a missing or pending pod of a StatefulSet has a claim that is being deleted, which fails the real sync. */
function needsDeletedClaim(set: StatefulSet, caches: Caches): boolean {
  const ordinals = Array.from({ length: replicasOf(set) }, (_, at) => startOf(set) + at);
  return ordinals.some((ordinal) => {
    const pod = caches<Pod>("pods").get(set.metadata.namespace ?? "", podNameOf(set, ordinal));
    if (pod !== null && isClaimedBy(set, pod) && pod.status?.phase !== "Pending") return false;
    return claimsOf(set, ordinal).some((claim) => isDeleting(caches(CLAIMS).byKey(keyOf(claim)) ?? claim));
  });
}

/**
 * Whether a DaemonSet's sync has to adopt or release a pod, and the two agree on the pods that need it at the start. The
 * real controller does so after it has found its revision and checked its expectations, and again in each later part.
 */
function claimsAtAnotherTime({ owner, before, calls, real, model }: DifferentSync): boolean {
  const selector = selectorOf((owner as DaemonSet).spec.selector);
  const due = claimOf(owner, selector, before("pods").list(owner.metadata.namespace)).left.map(
    ({ object }) => object.metadata.name,
  );
  const isClaim = (request: ApiRequest) =>
    kindOf(request) === "patch pods" && JSON.stringify(request).includes('"ownerReferences"');
  const hasFailed = calls.some(({ response = null }) => !isSuccess(response));
  if (!hasFailed && [...real, ...model].some((write) => isClaim(write) && due.includes(nameIn(write)))) return false;
  return due.length > 0 || real.some(isClaim);
}

/** Returns the number of finished pods that a write of a Job's status has recorded, but not counted yet. */
function uncountedIn(request: ApiRequest): number {
  if (request.verb !== "update" || request.resource !== "jobs") return 0;
  const { succeeded = [], failed = [] } = (request.object as Job).status?.uncountedTerminatedPods ?? {};
  return succeeded.length + failed.length;
}

/** Whether a request gives a Job its missing start time, and changes nothing else in its status. */
function addsOnlyStartTime(request: ApiRequest, job: Job): boolean {
  if (request.verb !== "update" || request.resource !== "jobs" || job.status?.startTime !== undefined) return false;
  const written = request.object as Job;
  const startTime = written.status?.startTime;
  return startTime !== undefined && hasSameStatus(withStatus(job, { startTime }), written);
}
