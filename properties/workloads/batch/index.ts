import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { budgetStatusIsTrue } from "./budget-status-is-true.ts";
import { cronDeletesOldJobs } from "./cron-deletes-old-jobs.ts";
import { cronStartsDueJobs } from "./cron-starts-due-jobs.ts";
import { cronStatusIsTrue } from "./cron-status-is-true.ts";
import { cronsActInTime } from "./crons-act-in-time.ts";
import { disruptionTargetsExpire } from "./disruption-targets-expire.ts";
import { evictionsAskTheBudget } from "./evictions-ask-the-budget.ts";
import { failedSyncsAreRetried } from "./failed-syncs-are-retried.ts";
import { finishedJobsExpire } from "./finished-jobs-expire.ts";
import { jobCreatesNeededPods } from "./job-creates-needed-pods.ts";
import { jobDeletesSurplusPods } from "./job-deletes-surplus-pods.ts";
import { jobEndsForItsReason } from "./job-ends-for-its-reason.ts";
import { jobPodsStayUntilCounted } from "./job-pods-stay-until-counted.ts";
import { jobStatusIsTrue } from "./job-status-is-true.ts";
import { jobWaitsForBackoff } from "./job-waits-for-backoff.ts";
import { jobsActInTime } from "./jobs-act-in-time.ts";

/** The documented promises of Jobs, CronJobs and disruption budgets. */
export const batchProperties: readonly ClusterProperty[] = [
  jobCreatesNeededPods,
  jobWaitsForBackoff,
  jobDeletesSurplusPods,
  jobEndsForItsReason,
  jobStatusIsTrue,
  jobPodsStayUntilCounted,
  jobsActInTime,
  finishedJobsExpire,
  cronStartsDueJobs,
  cronDeletesOldJobs,
  cronStatusIsTrue,
  cronsActInTime,
  budgetStatusIsTrue,
  disruptionTargetsExpire,
  evictionsAskTheBudget,
  failedSyncsAreRetried,
];
