/** Checks the status of a Job (kubernetes pkg/apis/batch/validation/validation.go, validateJobStatus). */

import { isConditionTrue } from "../../machinery/conditions.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Job, JobStatus } from "../../machinery/kinds/index.ts";
import { wallOf } from "../../machinery/time.ts";
import type { SentAs } from "../strategy.ts";
import { validateNotNegative } from "./common.ts";
import { type Errors, invalid, required, withoutValue } from "./fields.ts";
import { countIndexes } from "./job-policies.ts";
import { Place } from "./place.ts";

const END = ["Complete", "Failed"] as const;
const COUNTS = ["active", "succeeded", "failed", "ready", "terminating"] as const;

const has = ({ conditions }: JobStatus, type: string): boolean => isConditionTrue(conditions, type);
const isFinished = (status: JobStatus): boolean => END.some((type) => has(status, type));

/**
 * Validates an update of a Job's status. Most rules apply only if one of their fields changes, so that an older status
 * that violates them can still be updated (getStatusValidationOptions).
 */
export function validateJobStatus(job: Job, { status: old = {} }: Job, errors: Errors): void {
  const { status = {} } = job;
  const changes = (name: keyof JobStatus): boolean => !deepEqual(status[name] ?? null, old[name] ?? null);
  const turns = (type: string): boolean => has(status, type) !== has(old, type);
  for (const name of COUNTS) validateNotNegative(status[name], `status.${name}`, errors);
  validateConditions(status, turns, errors);
  validateTimes(status, (name) => changes(name) || (name === "completionTime" && turns("Complete")), errors);
  const finishes = isFinished(status) !== isFinished(old);
  if (isFinished(status)) validateEnd(job, (name) => finishes || changes(name), errors);
  const { active = 0, ready } = status;
  if ((changes("ready") || changes("active")) && ready !== undefined && ready > active)
    errors.push(invalid("status.ready", ready, "cannot set more ready pods than active"));
  validateChange(job, old, errors);
}

/**
 * Compares a Job's new status with the old one, and reports forbidden changes: the counts of failed and succeeded pods
 * cannot decrease, and a Job that has finished stays finished (ValidateJobStatusUpdate).
 */
function validateChange({ spec, status = {} }: Job, old: JobStatus, errors: Errors): void {
  for (const type of ["Failed", "Complete", "FailureTarget"])
    if (has(old, type) && !has(status, type))
      errors.push(withoutValue("status.conditions", `cannot disable the terminal ${type}=True condition`));
  // An Indexed Job whose pods all run at once may shrink.
  const mayShrink = spec.completionMode === "Indexed" && spec.completions === spec.parallelism;
  for (const name of mayShrink ? (["failed"] as const) : (["failed", "succeeded"] as const))
    if ((status[name] ?? 0) < (old[name] ?? 0))
      errors.push(invalid(`status.${name}`, status[name] ?? 0, `cannot decrease the ${name} counter`));
  const { startTime, completionTime } = status;
  if (completionTime !== undefined && old.completionTime !== undefined && completionTime !== old.completionTime)
    errors.push(invalid("status.completionTime", completionTime, "field is immutable"));
  const resumes = has(old, "Suspended") && !has(status, "Suspended");
  if (old.startTime !== undefined && startTime !== old.startTime && spec.suspend !== true && !resumes)
    errors.push(invalid("status.startTime", startTime, "field is immutable for unsuspended job once set"));
  if (has(old, "SuccessCriteriaMet") && !has(status, "SuccessCriteriaMet"))
    errors.push(withoutValue("status.conditions", "cannot disable the SuccessCriteriaMet=True condition"));
}

function validateConditions(status: JobStatus, turns: (type: string) => boolean, errors: Errors): void {
  const refuse = (detail: string) => errors.push(withoutValue("status.conditions", detail));
  if ((turns("Complete") || turns("Failed")) && has(status, "Complete") && has(status, "Failed"))
    refuse("cannot set Complete=True and Failed=true conditions");
  if ((turns("Complete") || turns("FailureTarget")) && has(status, "Complete") && has(status, "FailureTarget"))
    refuse("cannot set Complete=True and FailureTarget=true conditions");
  if (turns("Failed") && has(status, "Failed") && !has(status, "FailureTarget"))
    refuse("cannot set Failed=True condition without the FailureTarget=true condition");
  if (
    (turns("Complete") || turns("SuccessCriteriaMet")) &&
    has(status, "Complete") &&
    !has(status, "SuccessCriteriaMet")
  )
    refuse("cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
}

function validateTimes(status: JobStatus, changes: (name: keyof JobStatus) => boolean, errors: Errors): void {
  const { startTime, completionTime } = status;
  const field = "status.completionTime";
  if (changes("completionTime")) {
    if (completionTime !== undefined && !has(status, "Complete"))
      errors.push(invalid(field, completionTime, "cannot set completionTime when there is no Complete=True condition"));
    if (completionTime === undefined && has(status, "Complete"))
      errors.push(required(field, "completionTime is required for Complete jobs"));
  }
  if (startTime === undefined || completionTime === undefined) return;
  if ((changes("startTime") || changes("completionTime")) && wallOf(completionTime) < wallOf(startTime))
    errors.push(invalid(field, completionTime, "must be equal to or after `startTime`"));
}

/** Validates the status of a finished Job, which must have no pods left that could still change its counts. */
function validateEnd({ spec, status = {} }: Job, isLookedAt: (name: keyof JobStatus) => boolean, errors: Errors): void {
  const { active = 0, terminating = 0, startTime, uncountedTerminatedPods: uncounted } = status;
  if (isLookedAt("active") && active > 0)
    errors.push(invalid("status.active", active, "active>0 is invalid for finished job"));
  const neverStarts = spec.suspend === true && spec.completions === 0;
  if (isLookedAt("startTime") && startTime === undefined && !neverStarts)
    errors.push(required("status.startTime", "startTime is required for finished job"));
  const left = (uncounted?.failed ?? []).length + (uncounted?.succeeded ?? []).length;
  if (isLookedAt("uncountedTerminatedPods") && left > 0)
    errors.push(invalid("status.uncountedTerminatedPods", uncounted, "must be empty for finished job"));
  if (isLookedAt("terminating") && terminating > 0)
    errors.push(invalid("status.terminating", terminating, "terminating>0 is invalid for finished job"));
}

/**
 * Validates a Job status that a client has sent, with the additional rules that the built-in Job controller never
 * violates (validateJobStatus).
 */
export function validateSentJobStatus({ spec, status = {} }: Job, { status: old = {} }: Job, errors: Errors): void {
  const place = new Place(status, "status", errors);
  const uncounted = place.at("uncountedTerminatedPods");
  const seen = new Set<string>();
  for (const uid of [...uncounted.at("succeeded").items, ...uncounted.at("failed").items])
    if (uid.isEmpty) uid.invalid("must not be empty");
    else uid.addTo(seen);
  for (const name of ["completedIndexes", "failedIndexes"] as const) {
    const indexes = place.at(name);
    if (!indexes.isSet || status[name] === old[name]) continue;
    const count = spec.completions === undefined ? 0 : countIndexes(indexes.text, spec.completions);
    if (typeof count === "string" && (name === "completedIndexes" || spec.backoffLimitPerIndex !== undefined))
      indexes.invalid(`error parsing ${name}: ${count}`);
    if (name === "completedIndexes" && spec.completionMode !== "Indexed")
      indexes.invalid("cannot set non-empty completedIndexes when non-indexed completion mode");
    if (name === "failedIndexes" && spec.backoffLimitPerIndex === undefined)
      indexes.invalid("cannot set non-null failedIndexes when backoffLimitPerIndex is null");
  }
  if (!has(status, "SuccessCriteriaMet")) return;
  for (const type of ["Failed", "FailureTarget"])
    if (has(status, type))
      errors.push(withoutValue("status.conditions", `cannot set SuccessCriteriaMet=True and ${type}=true conditions`));
}

/**
 * Rejects a status update that repeats a stored start or completion time with a fraction of a second. Times are stored
 * in whole seconds but compared as they were sent, so the fraction counts as a change (ValidateJobStatusUpdate).
 */
export function validateWrittenTimes({ subresource, written }: SentAs, old: Job | null, errors: Errors): void {
  if (subresource !== "status" || old === null) return;
  const { status } = written as Job;
  const refuse = (name: "startTime" | "completionTime", why: string) => {
    const stored = old.status?.[name];
    const [, whole] = /^(.*)\.0*[1-9]\d*Z$/.exec(status?.[name] ?? "") ?? [];
    if (stored === `${whole}Z`) errors.push(invalid(`status.${name}`, stored, why));
  };
  refuse("completionTime", "field is immutable");
  const isSuspended = status?.conditions?.some((one) => one?.type === "Suspended" && one.status === "True") ?? false;
  const resumes = has(old.status ?? {}, "Suspended") && !isSuspended;
  if (old.spec.suspend !== true && !resumes) refuse("startTime", "field is immutable for unsuspended job once set");
}
