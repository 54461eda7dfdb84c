import { ADMISSION_FEATURES } from "./admission.ts";
import { APPS_FEATURES } from "./apps.ts";
import { BUDGET_FEATURES } from "./batch/budgets.ts";
import { CRON_JOB_FEATURES } from "./batch/cron-jobs.ts";
import { JOB_FEATURES } from "./batch/jobs.ts";
import type { FeatureTable } from "./feature.ts";
import { KIND_FEATURES } from "./kinds.ts";
import { LIFECYCLE_FEATURES } from "./lifecycle.ts";
import { POD_FEATURES } from "./pods.ts";
import { SCHEDULING_FEATURES } from "./scheduling.ts";
import { SERVICE_FEATURES } from "./services.ts";

/** The features of all suites with a cluster. */
export const FEATURES: FeatureTable = {
  ...APPS_FEATURES,
  ...JOB_FEATURES,
  ...CRON_JOB_FEATURES,
  ...BUDGET_FEATURES,
  ...POD_FEATURES,
  ...SCHEDULING_FEATURES,
  ...LIFECYCLE_FEATURES,
  ...ADMISSION_FEATURES,
  ...SERVICE_FEATURES,
  ...KIND_FEATURES,
};
