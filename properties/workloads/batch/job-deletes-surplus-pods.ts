import type { JobConfig } from "../../../models/controllers/job/types.ts";
import type { Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { sidecarStatusesOf } from "../../cluster/containers.ts";
import { isDeleting, isReady, microsOf, phaseOf } from "../../cluster/objects.ts";
import { type Exchange, isAccepted } from "../../controllers/sync.ts";
import { readySince, restartsOf } from "../apps/scale-down-order.ts";
import { isManagedElsewhere, isTracked } from "./job-facts.ts";
import { type JobSync, jobSyncsOf, podDeleted, podUntracked } from "./job-syncs.ts";

export const jobDeletesSurplusPods: ClusterProperty = {
  id: "workloads/batch/job-deletes-surplus-pods",
  kind: "always",
  components: ["job"],
  summary:
    "A Job that goes on deletes only surplus pods, the least advanced first, and does not let them count as failures.",
  source:
    'kubernetes API, JobSpec.suspend: "the Job controller will delete all active Pods"; pkg/controller/job/job_controller.go, activePodsForRemoval, deleteJobPods',
  monitor: (context) => jobSyncsOf(context).checkExchanges(context, violationOfDeletion),
};

function violationOfDeletion(jobSync: JobSync, exchange: Exchange): string | null {
  const { sync, facts, ending } = jobSync;
  if (exchange.request.verb !== "delete" || exchange.request.resource !== "pods") return null;
  const deletes = `deletes pod ${exchange.request.name}`;
  const pod = podDeleted(facts, exchange);
  if (pod === undefined || !facts.active.includes(pod)) return `${deletes}, which is no active pod of the Job`;
  if (isManagedElsewhere(facts.job)) return `${deletes} although ${facts.job.spec.managedBy} manages the Job`;
  if (ending !== null) return null;
  if (isDeleting(facts.job)) return `${deletes} although the Job is being deleted`;
  if (isTracked(pod) && !sync.sent.some((one) => podUntracked(facts, one) === pod && isAccepted(one)))
    return `${deletes} with its finalizer, so that it will count as failed`;
  const violation = facts.job.spec.suspend === true ? null : whyNeeded(jobSync, pod);
  return violation && `${deletes} ${violation}`;
}

function whyNeeded({ sync, facts }: JobSync, pod: Pod): string | null {
  const { burst } = sync.config as JobConfig;
  if (sync.sent.filter((one) => podDeleted(facts, one)).length > burst)
    return `beyond the ${burst} that one sync may delete`;
  const chosen = sync.sent.map((one) => podDeleted(facts, one) ?? podUntracked(facts, one));
  const left = facts.active.filter((one) => !chosen.includes(one));
  const index = facts.indexOf(pod);
  const hasTwin = left.some((one) => facts.indexOf(one) === index && !isBehind(one, pod));
  if (facts.isIndexed && (index === null || hasTwin)) return null;
  if (left.length < facts.wanted) return `and leaves ${left.length} active pods, but the Job wants ${facts.wanted}`;
  const behind = left.filter((one) => isBehind(one, pod));
  // The real controller sends its deletions in any order, so less advanced pods may follow in this sync.
  const mayFollow = Math.min(left.length - facts.wanted, burst - (facts.active.length - left.length));
  if (behind.length <= Math.max(0, mayFollow)) return null;
  return `and keeps ${behind[0]!.metadata.name}, which is less advanced`;
}

function isBehind(one: Pod, two: Pod): boolean {
  const first = progressOf(one);
  const second = progressOf(two);
  const at = first.findIndex((value, i) => value !== second[i]);
  return at >= 0 && first[at]! < second[at]!;
}

/**
 * Returns a pod's ranks for the order in which surplus pods are deleted, by the criteria of controller_utils.go,
 * ActivePods: whether it has a node, its phase, its readiness, how long it has been ready, few restarts of containers,
 * few restarts of sidecars, and its age. A missing time counts as the latest.
 */
function progressOf(pod: Pod): readonly number[] {
  const { metadata, spec, status } = pod;
  const age = (time: string | undefined) => (time === undefined ? Number.NEGATIVE_INFINITY : -microsOf(time));
  return [
    spec.nodeName ? 1 : 0,
    ["Pending", "Unknown", "Running"].indexOf(phaseOf(pod)),
    isReady(pod) ? 1 : 0,
    isReady(pod) ? age(readySince(pod)) : 0,
    -restartsOf(status?.containerStatuses),
    -restartsOf(sidecarStatusesOf(pod)),
    age(metadata.creationTimestamp),
  ];
}
