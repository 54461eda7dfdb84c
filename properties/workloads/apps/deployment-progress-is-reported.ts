import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Condition, Deployment, DeploymentStatus, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { isAlreadyExists, isSuccess } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, isDeleting, microsOf, same } from "../../cluster/objects.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";
import { wrongCount } from "./counts.ts";
import { deploymentCounts, isComplete, isResized, isScaling, setsIn } from "./deployments.ts";
import { checkRequests, createdBy, updatedBy } from "./workload-syncs.ts";

export const deploymentProgressIsReported: ClusterProperty = {
  id: "workloads/apps/deployment-progress-is-reported",
  kind: "always",
  components: ["deployment"],
  summary:
    "The condition Progressing reports each progress and nothing else, completion only when complete, and a timeout only after the deadline and never in a pause.",
  source: "kubernetes pkg/controller/deployment/progress.go, syncRolloutStatus; sync.go, checkPausedConditions",
  monitor: (context) => checkRequests(context, { deployment: checkRequest }),
};

const SECOND_US: Micros = 1_000_000;

export const COMPLETE = "NewReplicaSetAvailable";
export const TIMED_OUT = "ProgressDeadlineExceeded";
export const PAUSED = "DeploymentPaused";
export const CREATE_ERROR = "ReplicaSetCreateError";

/** The status of the Progressing condition for each reason whose status is not True. */
const STATUSES: Readonly<Record<string, string>> = {
  [PAUSED]: "Unknown",
  DeploymentResumed: "Unknown",
  [TIMED_OUT]: "False",
  [CREATE_ERROR]: "False",
};

/**
 * Whether a Deployment has a progress deadline. The largest 32-bit integer stands for no deadline (deployment/util,
 * HasProgressDeadline).
 */
export function hasDeadline({ spec }: Deployment): boolean {
  return (spec.progressDeadlineSeconds ?? 2 ** 31 - 1) < 2 ** 31 - 1;
}

/** Returns the wall-clock time at which a rollout fails if it makes no progress after this Progressing condition. */
export function deadlineOf({ spec }: Deployment, { lastUpdateTime = "" }: Condition): Micros {
  return microsOf(lastUpdateTime) + (spec.progressDeadlineSeconds ?? 0) * SECOND_US;
}

/**
 * Checks the conditions in the first write of a Deployment by a sync. Later writes of the sync are ignored, because
 * they have a stale resourceVersion and are refused.
 */
function checkRequest(sync: Sync<Deployment>, request: ApiRequest, { wall }: Moment): string | null {
  const status = updatedBy<Deployment>(request, "deployments")?.status;
  if (status === undefined || sync.exchanges.some((one) => updatedBy(one.request, "deployments") !== null)) return null;
  return wrongTransition(sync, status, wall) ?? wrongProgress(sync, status, wall);
}

/**
 * Describes a condition with a wrong `lastTransitionTime`, or returns null. That time must change exactly when the
 * condition's status changes. ReplicaFailure is copied from a ReplicaSet, with its time.
 */
function wrongTransition(sync: Sync<Deployment>, { conditions = [] }: DeploymentStatus, wall: Micros): string | null {
  const wrong = conditions.find(({ type, status, lastTransitionTime }) => {
    const old = conditionOf(sync.owner.status?.conditions, type);
    if (old?.status === status) return old.lastTransitionTime !== lastTransitionTime;
    const isCopied = (set: ReplicaSet) =>
      type === "ReplicaFailure" &&
      conditionOf(set.status?.conditions, type)?.lastTransitionTime === (lastTransitionTime ?? null);
    return !isNow(lastTransitionTime, wall) && !setsIn(sync).some(isCopied);
  });
  return wrong === undefined ? null : `reports that ${wrong.type} last changed at ${wrong.lastTransitionTime}`;
}

/**
 * Returns the Progressing reason that reports the result of creating a ReplicaSet, or null if the sync has not tried to
 * create a new one.
 */
function reasonOfCreation({ exchanges }: Sync<Deployment>): string | null {
  const creation = exchanges.find(({ request }) => createdBy(request, "replicasets") !== null);
  if (creation === undefined || isAlreadyExists(creation.response)) return null;
  return isSuccess(creation.response) ? "NewReplicaSetCreated" : CREATE_ERROR;
}

function wrongProgress(sync: Sync<Deployment>, status: DeploymentStatus, wall: Micros): string | null {
  const { owner } = sync;
  const [old, next] = [owner.status, status].map((one) => conditionOf(one?.conditions, "Progressing"));
  if (!hasDeadline(owner))
    return next === undefined || next.reason === old?.reason ? null : `reports ${next.reason}, but has no deadline`;
  const hasProgressed = isProgress(owner.status, status);
  const created = reasonOfCreation(sync);
  if (created !== null && next?.reason !== created) return `does not report ${created}`;
  if (next === undefined) return old === undefined ? null : "removes the condition Progressing";
  if (same(old, next)) {
    const isRollingOut = !isDeleting(owner) && !isScaling(owner, setsIn(sync)) && old?.reason !== COMPLETE;
    // Only the write that updates the counts judges the rollout.
    const counts = deploymentCounts(owner, setsIn(sync));
    const isJudged =
      isRollingOut &&
      !isResized(owner, setsIn(sync)) &&
      wrongCount(owner.status, counts) &&
      !wrongCount(status, counts);
    if (isJudged && next.reason !== TIMED_OUT && deadlineOf(owner, next) + SECOND_US < wall)
      return "does not report that its deadline has passed";
    const isThisSecond = next.reason === "ReplicaSetUpdated" && isNow(next.lastUpdateTime, wall);
    return hasProgressed && isRollingOut && !isThisSecond ? "does not report the progress of its rollout" : null;
  }
  const isPaused = owner.spec.paused === true;
  const reports = `reports ${next.reason}`;
  if (!isNow(next.lastUpdateTime, wall)) return `${reports} with the time ${next.lastUpdateTime}`;
  if (next.status !== (STATUSES[next.reason ?? ""] ?? "True")) return `${reports} with the status ${next.status}`;
  switch (next.reason) {
    case PAUSED:
      if (old?.reason === TIMED_OUT) return `${reports} in place of ${TIMED_OUT}`;
      return isPaused ? null : `${reports}, but it is not paused`;
    case "DeploymentResumed":
      return !isPaused && old?.reason === PAUSED ? null : `${reports}, but no pause has ended`;
    case COMPLETE:
      return isComplete(owner, status) ? null : `${reports}, but not all replicas are updated and available`;
    case "ReplicaSetUpdated":
      return hasProgressed ? null : `${reports}, and so extends its deadline, but nothing has progressed`;
    case TIMED_OUT:
      if (isPaused || old?.reason === PAUSED) return `${reports} for the time of a pause`;
      if (old === undefined || old.reason === COMPLETE || hasProgressed || isComplete(owner, status))
        return `${reports}, but no rollout is stuck`;
      return deadlineOf(owner, old) < wall ? null : `${reports} ${(deadlineOf(owner, old) - wall) / 1000} ms early`;
    case "FoundNewReplicaSet":
      return old === undefined ? null : `${reports} in place of ${old.reason}`;
    default:
      return next.reason === created ? null : `${reports}, but has not tried to create a set`;
  }
}

/** Whether a condition's timestamp is the current time, within the whole-second precision of conditions. */
function isNow(time: string | undefined, wall: Micros): boolean {
  return time !== undefined && Math.abs(wall - microsOf(time)) < SECOND_US;
}

/** Whether a rollout has made progress: more replicas are updated, ready or available, or fewer old ones exist. */
function isProgress(before: DeploymentStatus | undefined, after: DeploymentStatus): boolean {
  const [one, two] = [before ?? {}, after].map(
    ({ replicas = 0, updatedReplicas = 0, readyReplicas = 0, availableReplicas = 0 }) => [
      updatedReplicas,
      readyReplicas,
      availableReplicas,
      updatedReplicas - replicas,
    ],
  );
  return two!.some((number, i) => number > one![i]!);
}
