/**
 * The differences between the models and the real controllers that we keep on purpose, and that change the writes of a
 * sync. models/controllers/README.md gives their reasons.
 */
import {
  awaitingSuccessors,
  failedIndexes,
  limitsEachIndex,
} from "../../../../../models/controllers/job/index-limits.ts";
import { parseIndexes } from "../../../../../models/controllers/job/indexes.ts";
import { trackedIfAdopted } from "../../../../../models/controllers/job/sync.ts";
import type { JobConfig } from "../../../../../models/controllers/job/types.ts";
import { claimOf } from "../../../../../models/controllers/shared/claim.ts";
import { isMember, ordinalOf } from "../../../../../models/controllers/statefulset/identity.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../../../models/machinery/api.ts";
import type { View } from "../../../../../models/machinery/client/view.ts";
import type {
  ControllerRevision,
  Job,
  KubeObject,
  Pod,
  StatefulSet,
} from "../../../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../../../models/machinery/meta.ts";
import { selectorOf } from "../../../../../models/machinery/selectors.ts";
import { isAlreadyExists, isConflict, isSuccess } from "../../../../../models/machinery/status.ts";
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
  /** Whether the real controller has waited for several answers at once. */
  readonly isParallel: boolean;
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

const KEPT_DIFFERENCES: readonly KeptDifference[] = [
  {
    controller: "statefulset",
    name: "a StatefulSet reads the claims of a batch for one pod after the other",
    explains: ({ isParallel, before, after, real, model }) =>
      isParallel && [...real, ...model].some((write) => isOfChangedClaim(write, before, after)),
  },
  {
    controller: "statefulset",
    name: "a StatefulSet repeats no update within a sync",
    explains: repeatsUpdate,
  },
  {
    controller: "statefulset",
    name: "a StatefulSet chooses by name between two pods with one ordinal",
    explains: ({ owner, before }) => sharesOrdinal(owner as StatefulSet, before),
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
    controller: "daemonset",
    name: "a DaemonSet chooses by age between two revisions with one number",
    isLasting: true,
    explains: deletesTiedRevision,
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
    name: "a Job chooses by name between two failed pods of one index",
    isLasting: true,
    explains: ({ owner, before }) => lacksLastFailure(owner as Job, before),
  },
];

/** Returns the kept difference that explains a sync, if there is one. */
export function keptDifferenceOf(sync: DifferentSync): KeptDifference | undefined {
  return KEPT_DIFFERENCES.find((one) => one.controller === sync.controller && one.explains(sync));
}

/** Whether a request writes a claim that has changed in the cache during the sync. */
function isOfChangedClaim(request: ApiRequest, before: Caches, after: Caches): boolean {
  if (request.resource !== "persistentvolumeclaims" || !("object" in request)) return false;
  const [old, now] = [before, after].map((caches) => caches(request.resource).byKey(keyOf(request.object)));
  return old?.metadata.resourceVersion !== now?.metadata.resourceVersion;
}

/** Whether the real StatefulSet controller had a conflict, after which it repeats the update, or failed at a repetition. */
function repeatsUpdate({ calls }: DifferentSync): boolean {
  const updates = calls.filter(({ request }) => request.verb === "update" && request.resource !== "statefulsets");
  return updates.some(({ request, response = null }, at) => {
    const isRepeated = updates.slice(0, at).some((one) => nameIn(one.request) === nameIn(request));
    return isConflict(response) || (isRepeated && !isSuccess(response));
  });
}

/** Whether a StatefulSet has or adopts two pods such as `web-1` and `web-01` (kubernetes-141094). */
function sharesOrdinal(set: StatefulSet, caches: Caches): boolean {
  const members = caches<Pod>("pods")
    .list(set.metadata.namespace)
    .filter((pod) => isMember(set, pod));
  const pods = claimedAmong(set, members).flat();
  return new Set(pods.map(({ metadata }) => ordinalOf(metadata.name))).size < pods.length;
}

/**
 * Whether the real controller and the model delete different revisions that have the same number. A deletion that fails
 * for both may also have ended the model's sync before it came to the other revision.
 */
function deletesTiedRevision({ owner, before, calls, real, model }: DifferentSync): boolean {
  const revisions = before<ControllerRevision>("controllerrevisions").list(owner.metadata.namespace);
  const numbersIn = (writes: readonly ApiRequest[]) => {
    const names = writes.filter((write) => kindOf(write) === "delete controllerrevisions").map(nameIn);
    return new Set(revisions.filter(({ metadata }) => names.includes(metadata.name)).map(({ revision }) => revision));
  };
  const failed = calls.filter(({ request, response = null }) => !isSuccess(response) && !real.includes(request));
  return !numbersIn(real).isDisjointFrom(numbersIn([...model, ...failed.map(({ request }) => request)]));
}

/** Whether it depends on the order of the failed pods of an index which of them counts as the last one. */
function lacksLastFailure(job: Job, caches: Caches): boolean {
  if (!limitsEachIndex(job)) return false;
  const [owned, adopted] = claimedAmong(job, caches<Pod>("pods").list(job.metadata.namespace));
  const pods = [...owned, ...adopted.map(trackedIfAdopted)];
  const succeeded = parseIndexes(job.status?.completedIndexes, job.spec.completions ?? 0);
  const failed = failedIndexes(job, pods);
  const lastAmong = (order: readonly Pod[]) => awaitingSuccessors(job, order, succeeded, failed);
  const byName = lastAmong(pods);
  // A tie goes to the later pod. If one has more failures and the other has ended later, the earlier pod stays.
  const orders = pods.flatMap((pod, at) => [
    [pod, ...pods.toSpliced(at, 1)],
    [...pods.toSpliced(at, 1), pod],
  ]);
  return orders.some((order) => lastAmong(order).some((pod) => !byName.includes(pod)));
}

/** Returns the pods that a workload owns, and those that it adopts. */
function claimedAmong(owner: StatefulSet | Job, pods: readonly Pod[]): readonly [readonly Pod[], readonly Pod[]] {
  const { owned, left } = claimOf(owner, selectorOf(owner.spec.selector), pods);
  return [owned, left.flatMap(({ kind, object }) => (kind === "adopt" ? [object] : []))];
}

/** Returns the number of finished pods that a write of a Job's status has recorded, but not counted yet. */
function uncountedIn(request: ApiRequest): number {
  if (request.verb !== "update" || request.resource !== "jobs") return 0;
  const { succeeded = [], failed = [] } = (request.object as Job).status?.uncountedTerminatedPods ?? {};
  return succeeded.length + failed.length;
}
