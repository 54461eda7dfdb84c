import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Condition, Deployment, DeploymentStatus } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, isDeleting, microsOf, same } from "../../cluster/objects.ts";
import { isComplete, isScaling, setsIn } from "./deployments.ts";
import { judgeRequests, type Moment, type Sync, updatedBy } from "./syncs.ts";

export const deploymentProgressIsReported: ClusterProperty = {
  id: "workloads/apps/deployment-progress-is-reported",
  kind: "always",
  summary:
    "The condition Progressing reports each progress and nothing else, completion only when complete, and a timeout only after the deadline and never in a pause.",
  source: "kubernetes pkg/controller/deployment/progress.go, syncRolloutStatus; sync.go, checkPausedConditions",
  monitor: (context) => judgeRequests(context, { deployment: judge }),
};

const SECOND_US: Micros = 1_000_000;

export const COMPLETE = "NewReplicaSetAvailable";
export const TIMED_OUT = "ProgressDeadlineExceeded";
export const PAUSED = "DeploymentPaused";

/** The largest 32-bit integer stands for no deadline (deployment/util, HasProgressDeadline). */
export function hasDeadline({ spec }: Deployment): boolean {
  return (spec.progressDeadlineSeconds ?? 2 ** 31 - 1) < 2 ** 31 - 1;
}

/** When a rollout that has made no progress since this condition has failed, by the calendar clock. */
export function deadlineOf({ spec }: Deployment, { lastUpdateTime = "" }: Condition): Micros {
  return microsOf(lastUpdateTime) + (spec.progressDeadlineSeconds ?? 0) * SECOND_US;
}

/** Later writes of a sync have an old resource version, and are refused. */
function judge(sync: Sync<Deployment>, request: ApiRequest, { wall }: Moment): string | null {
  const { owner } = sync;
  const status = updatedBy<Deployment>(request, "deployments")?.status;
  if (status === undefined || !hasDeadline(owner)) return null;
  if (sync.exchanges.some((one) => updatedBy(one.request, "deployments") !== null)) return null;
  const [old, next] = [owner.status, status].map((one) => conditionOf(one?.conditions, "Progressing"));
  const hasProgressed = isProgress(owner.status, status);
  if (next === undefined) return old === undefined ? null : "removes the condition Progressing";
  if (same(old, next)) {
    const isRollingOut = !isDeleting(owner) && !isScaling(owner, setsIn(sync)) && old?.reason !== COMPLETE;
    const isThisSecond = next.reason === "ReplicaSetUpdated" && isNow(next, wall);
    return hasProgressed && isRollingOut && !isThisSecond ? "does not report the progress of its rollout" : null;
  }
  const isPaused = owner.spec.paused === true;
  const reports = `reports ${next.reason}`;
  if (!isNow(next, wall)) return `${reports} with the time ${next.lastUpdateTime}`;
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
    default:
      return null;
  }
}

/** Conditions have whole seconds. */
function isNow({ lastUpdateTime = "" }: Condition, wall: Micros): boolean {
  return Math.abs(wall - microsOf(lastUpdateTime)) < SECOND_US;
}

/** More replicas are updated, ready or available, or fewer old ones exist. */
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
