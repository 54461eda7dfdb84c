import { BUDGET_FEATURES } from "./batch/budgets.ts";
import { CRON_JOB_FEATURES } from "./batch/cron-jobs.ts";
import { JOB_FEATURES } from "./batch/jobs.ts";
import type { FeatureTable } from "./feature.ts";

/** Features of Jobs, CronJobs and disruption budgets. */
export const BATCH_FEATURES: FeatureTable = { ...JOB_FEATURES, ...CRON_JOB_FEATURES, ...BUDGET_FEATURES };
