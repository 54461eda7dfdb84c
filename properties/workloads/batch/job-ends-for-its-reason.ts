import type { Job, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../../cluster/ledger.ts";
import { isActive, uidOf } from "../../cluster/objects.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { answerOf, statusWritten } from "../../controllers/sync.ts";
import { announcedEnding, type Ending, finalConditionOf } from "./job-facts.ts";
import { type JobSync, jobSyncsOf, podCreated } from "./job-syncs.ts";

const COMPLETIONS_REACHED: Ending = { type: "SuccessCriteriaMet", reason: "CompletionsReached" };

export const jobEndsForItsReason: ClusterProperty = {
  id: "workloads/batch/job-ends-for-its-reason",
  kind: "always",
  components: ["job"],
  summary: "A Job ends only when a limit or policy of its spec says so, names that reason, and waits for all its pods.",
  source:
    "kubernetes API, JobSpec: completions, backoffLimit, activeDeadlineSeconds, podFailurePolicy, maxFailedIndexes, successPolicy; concepts, Jobs, Terminal Job conditions; kubernetes#109485",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** For each pod UID, the leader that received the response to the pod's creation. */
    const creators = new Map<string, LeaderSession>();
    leadersOf(context).listen("job", {
      answered({ leader }, exchange) {
        const pod = podCreated(exchange) && answerOf<Pod>(exchange);
        if (pod) creators.set(uidOf(pod), leader);
      },
    });
    return jobSyncsOf(context).checkExchanges(context, (jobSync, exchange) => {
      const job = statusWritten<Job>(exchange);
      if (job === null) return null;
      const violation = violationOfReason(jobSync, job);
      if (violation !== null || finalConditionOf(job) === undefined) return violation;
      const { sync, view, facts } = jobSync;
      const unseen = ledger
        .podsOf(uidOf(job))
        .filter(({ key, object }) => creators.get(uidOf(object)) === sync.leader && !view.get("pods", key));
      const [left] = [...facts.active, ...facts.terminating, ...unseen.map(({ object }) => object).filter(isActive)];
      return left === undefined ? null : `finishes the Job before pod ${left.metadata.name} has ended`;
    });
  },
};

function violationOfReason({ facts, ending }: JobSync, job: Job): string | null {
  const final = finalConditionOf(job);
  const told: Ending | null =
    final === undefined
      ? announcedEnding(job)
      : { type: final.type === "Complete" ? "SuccessCriteriaMet" : "FailureTarget", reason: final.reason ?? "" };
  if (told === null) return null;
  const right = ending ?? (facts.hasEnoughSuccesses && !job.status?.active ? COMPLETIONS_REACHED : null);
  if (told.type === right?.type && told.reason === right.reason) return null;
  const seen = right === null ? `${facts.succeeded} successes, ${facts.failed} failures and no reason` : right.reason;
  return `ends the Job with ${told.type} for ${told.reason}, but sees ${seen}`;
}
