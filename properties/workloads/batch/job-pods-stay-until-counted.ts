import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Job, Pod } from "../../../models/machinery/kinds/index.ts";
import { JOB_TRACKING_FINALIZER } from "../../../models/machinery/well-known.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../../cluster/ledger.ts";
import { controllerOf, isDeleting, keyOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { answerOf, statusWritten } from "../../controllers/sync.ts";
import { announcedEnding, finalConditionOf, hasSucceeded, indexesIn, isListed } from "./job-facts.ts";
import { type JobSync, jobSyncsOf, namespaceOfSelectorKey, podUntracked, removesFinalizer } from "./job-syncs.ts";

export const jobPodsStayUntilCounted: ClusterProperty = {
  id: "workloads/batch/job-pods-stay-until-counted",
  kind: "always",
  components: ["job"],
  summary: "A pod keeps its Job's finalizer until the status has recorded it, unless the Job no longer needs it.",
  source:
    'kubernetes concepts, Jobs, Job tracking with finalizers: "The controller removes the finalizer only after the Pod has been accounted for in the Job status"; KEP-3850',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    // Outside the sync of its Job, a pod may lose the finalizer only if the Job is gone or finished. Both are final.
    leadersOf(context).listen("job", {
      requested(sync, exchange) {
        const { leader, key } = sync;
        if (adoptsUntracked(exchange.request))
          context.violate(`Job ${key}: ${leader.id} adopts a pod without adding its finalizer`);
        // The real controller lists the pods of a selector once, and then patches one after the other.
        const { view } = namespaceOfSelectorKey(key) === null ? exchange : sync;
        const pod = removesFinalizer(exchange) ? view.get<Pod>("pods", keyOfRequest(exchange.request)) : null;
        if (!pod || !key.startsWith("orphan:")) return;
        const job = ledger.byUid(controllerOf(pod)?.uid ?? "")?.object as Job | undefined;
        if (job?.kind === "Job" && finalConditionOf(job) === undefined)
          context.violate(`Job ${keyOf(job)}: ${leader.id} takes pod ${pod.metadata.name} for an orphan`);
      },
    });
    return jobSyncsOf(context).checkExchanges(context, (jobSync, exchange) => {
      const pod = podUntracked(jobSync.facts, exchange);
      const violation = pod === undefined ? null : whyTracked(jobSync, pod);
      return violation && `removes the finalizer of pod ${pod!.metadata.name}, ${violation}`;
    });
  },
};

function adoptsUntracked(request: ApiRequest): boolean {
  const metadata = request.verb === "patch" ? (request.patch as Partial<Pod>).metadata : undefined;
  return metadata?.ownerReferences?.[0]?.controller === true && !metadata.finalizers?.includes(JOB_TRACKING_FINALIZER);
}

function whyTracked({ sync, facts, ending }: JobSync, pod: Pod): string | null {
  const written = sync.sent.flatMap((one) => (statusWritten(one) === null ? [] : (answerOf<Job>(one) ?? [])));
  const job = written.at(-1) ?? facts.job;
  const isOver = isDeleting(job) || announcedEnding(job) !== null;
  // A Job that fails counts its unfinished pods as failed.
  const fails = !isDeleting(job) && [ending, announcedEnding(job)].every((one) => one?.type === "FailureTarget");
  if (!hasSucceeded(pod) && !facts.hasFailed(pod) && !fails) {
    const isSurplus = job.spec.suspend === true || facts.isIndexed || facts.active.length > facts.wanted;
    return isOver || (ending === null && isSurplus && facts.active.includes(pod)) ? null : "which has not finished";
  }
  const index = facts.indexOf(pod);
  const predecessors = facts.predecessorsOf(index);
  if (!isOver && predecessors.length === 1 && predecessors[0] === pod) return "before its index has a new pod";
  if (!facts.unrecorded.includes(pod) || isListed(job, pod)) return null;
  const isRecorded = hasSucceeded(pod)
    ? index !== null && indexesIn(job.status?.completedIndexes).includes(index)
    : !facts.counts(pod);
  return isRecorded ? null : "which the status has not recorded";
}
