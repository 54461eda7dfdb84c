import type { CronJob, CronJobSpec, JobSpec } from "../../machinery/kinds/index.ts";
import { type KindRules, specChanged } from "./base.ts";
import { validateNotNegative, validateOneOf } from "./common.ts";
import { scheduleError } from "./cron-schedule.ts";
import { type Errors, invalid, notSupported, required } from "./fields.ts";
import { filled, mapped } from "./fill.ts";
import { jobTemplateDefaults, validateJobSpec } from "./job.ts";
import { dnsSubdomain } from "./names.ts";
import { workloadWarnings } from "./warnings/pods.ts";

/**
 * The maximum length of a CronJob's name. The names of its Jobs add 11 characters, and must have at most 63
 * (batch/validation ValidateCronJobCreate).
 */
const NAME_CHARACTERS_MAX = 52;

/**
 * Matches the form of time zone names, such as `Europe/Berlin`, `Etc/GMT+1` and `UTC`. Only the form is checked,
 * because the time zone database is not available.
 */
const ZONE = /^[A-Z][\w+-]{1,13}(\/[A-Z][\w+-]{1,13}){0,2}$/;

export const CRON_JOB: KindRules<CronJob> = {
  name: (name) =>
    name.length > NAME_CHARACTERS_MAX
      ? [...dnsSubdomain(name), "must be no more than 52 characters"]
      : dnsSubdomain(name),
  generation: specChanged,
  defaults: (job) => mapped(job, "spec", cronJobDefaults),
  create: (job) => ({ ...job, status: {} }),
  validate: validateCronJob,
  warnings: (job, old) => workloadWarnings(job, old, ["spec", "jobTemplate", "spec", "template"]),
};

/**
 * Applies the defaults of a CronJob's spec. For example, three successful Jobs and one failed Job are kept (batch/v1
 * SetDefaults_CronJob).
 */
function cronJobDefaults(spec: CronJobSpec): CronJobSpec {
  const result = filled(spec, {
    concurrencyPolicy: "Allow",
    suspend: false,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
  });
  // Only the pod template gets defaults here. The other defaults of a job are set when it is created.
  return mapped(result, "jobTemplate", (template) => mapped(template, "spec", jobTemplateDefaults));
}

/** Checks the schedule, the policies, the limits and the job template (batch/validation validateCronJobSpec). */
function validateCronJob(job: CronJob, errors: Errors): void {
  const spec: Partial<CronJobSpec> = job.spec ?? {};
  validateSchedule(spec, errors);
  validateNotNegative(spec.startingDeadlineSeconds, "spec.startingDeadlineSeconds", errors);
  validateOneOf(spec.concurrencyPolicy, ["Allow", "Forbid", "Replace"], "spec.concurrencyPolicy", errors);
  validateNotNegative(spec.successfulJobsHistoryLimit, "spec.successfulJobsHistoryLimit", errors);
  validateNotNegative(spec.failedJobsHistoryLimit, "spec.failedJobsHistoryLimit", errors);
  const template: Partial<JobSpec> = spec.jobTemplate?.spec ?? {};
  validateJobSpec(template, "spec.jobTemplate.spec", errors);
  if (template.selector !== undefined)
    errors.push(invalid("spec.jobTemplate.spec.selector", template.selector, "`selector` will be auto-generated"));
  if (template.manualSelector === true)
    errors.push(notSupported("spec.jobTemplate.spec.manualSelector", true, ["nil", "false"]));
}

/**
 * Validates the schedule and the time zone of a CronJob. The schedule must not contain a time zone, which has its own
 * field (batch/validation validateScheduleFormat).
 */
function validateSchedule({ schedule, timeZone }: Partial<CronJobSpec>, errors: Errors): void {
  if (!schedule) {
    errors.push(required("spec.schedule"));
    return;
  }
  const error = scheduleError(schedule);
  if (error !== null) errors.push(invalid("spec.schedule", schedule, error));
  if (schedule.includes("TZ"))
    errors.push(invalid("spec.schedule", schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead"));
  if (timeZone === "") errors.push(invalid("spec.timeZone", timeZone, "timeZone must be nil or non-empty string"));
  else if (timeZone !== undefined && timeZone.toLowerCase() !== "local" && !ZONE.test(timeZone))
    errors.push(invalid("spec.timeZone", timeZone, `unknown time zone ${timeZone}`));
  else if (timeZone?.toLowerCase() === "local")
    errors.push(
      invalid(
        "spec.timeZone",
        timeZone,
        "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones",
      ),
    );
}
