import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { backoffEnds, NO_STREAK } from "./job-backoff.ts";
import { jobSyncsOf, podCreated } from "./job-syncs.ts";

/**
 * Checks that a Job replaces a failed pod only after an exponential backoff. Only the failures that the leader has seen
 * count: a new leader starts with those that are not yet recorded in the status.
 */
export const jobWaitsForBackoff: ClusterProperty = {
  id: "workloads/batch/job-waits-for-backoff",
  kind: "always",
  components: ["job"],
  summary: "A Job replaces a failed pod only after a delay that doubles with each failure of the Job, or of the index.",
  source:
    'kubernetes concepts, Jobs: failed pods "are recreated by the Job controller with an exponential back-off delay"; pkg/controller/job/backoff_utils.go',
  monitor: (context) =>
    jobSyncsOf(context).checkExchanges(context, ({ sync, facts, streak, wall }, exchange) => {
      const pod = podCreated(exchange);
      if (pod === undefined) return null;
      const leftUs = Math.min(...backoffEnds(facts, streak ?? NO_STREAK, facts.indexOf(pod), sync.config)) - wall;
      return leftUs > 0 ? `replaces a failed pod ${Math.ceil(leftUs / 1000)} ms before its backoff ends` : null;
    }),
};
