import type { Job, JobSpec, PodFailurePolicyRule, StringMap } from "../../machinery/kinds/index.ts";
import {
  LEGACY_JOB_NAME_LABEL,
  LEGACY_JOB_UID_LABEL,
  JOB_NAME_LABEL as NAME_LABEL,
  JOB_UID_LABEL as UID_LABEL,
} from "../../machinery/well-known.ts";
import { type KindRules, specChanged } from "./base.ts";
import { isValidSelector, selects, validateLabelSelector, validateNotNegative, validateOneOf } from "./common.ts";
import { type Errors, invalid, required } from "./fields.ts";
import { filled, mapped, mappedList } from "./fill.ts";
import { validateFailurePolicy, validateJobTemplateUpdate, validateSuccessPolicy } from "./job-policies.ts";
import { validateJobStatus, validateSentJobStatus, validateWrittenTimes } from "./job-status.ts";
import { dnsLabel, domainPrefixedPath } from "./names.ts";
import { Place } from "./place.ts";
import { validatePodTemplate } from "./pod-spec.ts";
import { validateImmutable, validateSelectorMatches } from "./pod-template.ts";
import { podTemplateDefaults } from "./stored-template.ts";
import { workloadWarnings } from "./warnings/pods.ts";

export const JOB: KindRules<Job> = {
  generation: specChanged,
  defaults: jobDefaults,
  // The Job takes its labels from the template again, which now has the generated ones.
  create: (job) => labelled(generateSelector({ ...job, status: {} })),
  // In Go, a Job that had no labels shares the map of its template, into which the generated ones go.
  stamp: (job, _old, _now, sent) =>
    sent === null || Object.keys(sent.metadata.labels ?? {}).length > 0 || job.metadata.labels === undefined
      ? job
      : labelled({ ...job, metadata: { ...job.metadata, labels: {} } }),
  validate: validateJob,
  validateCreate(job, errors) {
    validateGeneratedSelector(job, errors);
    validateHostname(job, errors);
  },
  validateSentStatus: validateSentJobStatus,
  validateWritten: validateWrittenTimes,
  warnings: workloadWarnings,
  validateUpdate: validateJobUpdate,
  validateStatus: validateJobStatus,
  // A deletion that names no propagation leaves the pods of a Job (batch/job strategy DefaultGarbageCollectionPolicy).
  defaultPropagation: "Orphan",
  fields: ({ status }) => ({ "status.successful": String(status?.succeeded ?? 0) }),
};

const INT32_MAX = 2 ** 31 - 1;

/**
 * Applies the defaults of a Job. A Job without labels gets the labels of its pod template (batch/v1 SetDefaults_Job).
 */
function jobDefaults(job: Job): Job {
  return mapped(labelled(job), "spec", jobSpecDefaults);
}

function labelled(job: Job): Job {
  const labels = job.spec.template?.metadata?.labels;
  if (labels === undefined || Object.keys(job.metadata.labels ?? {}).length > 0) return job;
  return { ...job, metadata: { ...job.metadata, labels } };
}

function jobSpecDefaults(spec: JobSpec): JobSpec {
  const said =
    spec.completions === undefined && spec.parallelism === undefined ? filled(spec, { completions: 1 }) : spec;
  const result = filled(said, {
    parallelism: 1,
    backoffLimit: spec.backoffLimitPerIndex === undefined ? 6 : INT32_MAX,
    completionMode: "NonIndexed",
    suspend: false,
    podReplacementPolicy: spec.podFailurePolicy === undefined ? "TerminatingOrFailed" : "Failed",
    manualSelector: false,
  });
  return jobTemplateDefaults(result);
}

/**
 * Applies the defaults that a Job shares with the job template of a CronJob: those of the pod template and of the pod
 * failure policy (SetDefaults_PodFailurePolicyOnPodConditionsPattern).
 */
export function jobTemplateDefaults(spec: JobSpec): JobSpec {
  const complete = (rule: PodFailurePolicyRule) =>
    mapped(rule, "onPodConditions", (patterns) =>
      mappedList(patterns, (pattern) => (pattern.status ? pattern : { ...pattern, status: "True" })),
    );
  const result = mapped(spec, "podFailurePolicy", (policy) =>
    mapped(policy, "rules", (rules) => mappedList(rules, complete)),
  );
  return mapped(result, "template", podTemplateDefaults);
}

/**
 * Generates a Job's selector and pod labels, unless `manualSelector` is set. The selector matches the Job's UID, so
 * that no other Job selects its pods (batch/job strategy generateSelector).
 */
function generateSelector(job: Job): Job {
  if (job.spec?.manualSelector === true) return job;
  const { name, uid } = job.metadata;
  const generated = {
    [LEGACY_JOB_NAME_LABEL]: name,
    [NAME_LABEL]: name,
    [LEGACY_JOB_UID_LABEL]: uid ?? "",
    [UID_LABEL]: uid ?? "",
  };
  const template = job.spec?.template ?? { spec: { containers: [] } };
  const labels = filled<StringMap>(template.metadata?.labels ?? {}, generated);
  const matchLabels = filled<StringMap>(job.spec?.selector?.matchLabels ?? {}, { [UID_LABEL]: uid ?? "" });
  return {
    ...job,
    spec: {
      ...job.spec,
      selector: { ...job.spec?.selector, matchLabels },
      template: { ...template, metadata: { ...template.metadata, labels } },
    },
  };
}

/** Checks a Job with its name, selector and template (batch/validation ValidateJob). */
function validateJob(job: Job, errors: Errors): void {
  const spec: Partial<JobSpec> = job.spec ?? {};
  validateJobSpec(spec, "spec", errors);
  if (spec.selector === undefined) errors.push(required("spec.selector"));
  validateLabelSelector(spec.selector, "spec.selector", errors);
  validateSelectorMatches(spec, errors);
}

/** Pods of an Indexed Job have the hostname `<job>-<index>`, which must be valid. */
function validateHostname({ metadata: { name }, spec }: Job, errors: Errors): void {
  if (spec?.completionMode !== "Indexed" || !spec.completions) return;
  const last = `${name}-${spec.completions - 1}`;
  if (dnsLabel(last).length > 0)
    errors.push(invalid("metadata.name", name, `will not able to create pod with invalid DNS label: ${last}`));
}

/**
 * Unless `manualSelector` is set, the selector must be the generated one (batch/validation ValidateGeneratedSelector).
 */
function validateGeneratedSelector(job: Job, errors: Errors): void {
  if (job.spec?.manualSelector === true || job.spec?.selector === undefined) return;
  const { name, uid } = job.metadata;
  if (!uid) {
    errors.push(required("metadata.uid"));
    return;
  }
  const labels = job.spec.template?.metadata?.labels ?? {};
  const generated = {
    [LEGACY_JOB_UID_LABEL]: uid,
    [LEGACY_JOB_NAME_LABEL]: name,
    [UID_LABEL]: uid,
    [NAME_LABEL]: name,
  };
  for (const [label, expected] of Object.entries(generated))
    if (labels[label] !== expected)
      errors.push(
        labels[label] === undefined
          ? required(`spec.template.metadata.labels[${label}]`, `must be '${expected}'`)
          : invalid(`spec.template.metadata.labels[${label}]`, labels, `must be '${expected}'`),
      );
  if (isValidSelector(job.spec.selector) && !selects(job.spec.selector, generated))
    errors.push(invalid("spec.selector", job.spec.selector, "`selector` not auto-generated"));
}

const COUNTS = [
  "parallelism",
  "completions",
  "activeDeadlineSeconds",
  "backoffLimit",
  "ttlSecondsAfterFinished",
  "backoffLimitPerIndex",
  "maxFailedIndexes",
] as const;
const INDEXED_PARALLELISM_MAX = 100_000;

/** Checks the spec of a Job, or that in the template of a CronJob (batch/validation validateJobSpec). */
export function validateJobSpec(spec: Partial<JobSpec>, field: string, errors: Errors): void {
  for (const name of COUNTS) validateNotNegative(spec[name], `${field}.${name}`, errors);
  validateOneOf(spec.completionMode, ["NonIndexed", "Indexed"], `${field}.completionMode`, errors);
  if (spec.completionMode === "Indexed") {
    if (spec.completions === undefined)
      errors.push(required(`${field}.completions`, "when completion mode is Indexed"));
    if ((spec.parallelism ?? 0) > INDEXED_PARALLELISM_MAX)
      errors.push(
        invalid(
          `${field}.parallelism`,
          spec.parallelism,
          `must be less than or equal to ${INDEXED_PARALLELISM_MAX} when completion mode is Indexed`,
        ),
      );
  }
  validateIndexLimits(spec, field, errors);
  const manager = new Place(spec.managedBy, `${field}.managedBy`, errors);
  if (manager.isSet) manager.requireValid(domainPrefixedPath);
  manager.maxBytes(63);
  const replacements = spec.podFailurePolicy === undefined ? ["Failed", "TerminatingOrFailed"] : ["Failed"];
  validateOneOf(spec.podReplacementPolicy, replacements, `${field}.podReplacementPolicy`, errors);
  validateFailurePolicy(spec, `${field}.podFailurePolicy`, errors);
  validatePodTemplate(spec.template, `${field}.template`, errors);
  const policy = spec.template?.spec?.restartPolicy ?? "Always";
  const at = `${field}.template.spec.restartPolicy`;
  if (policy === "Always") errors.push(required(at, 'valid values: "OnFailure", "Never"'));
  else validateOneOf(policy, ["OnFailure", "Never"], at, errors);
  if (policy === "OnFailure" && spec.podFailurePolicy !== undefined)
    errors.push(invalid(at, policy, 'only "Never" is supported when podFailurePolicy is specified'));
}

/**
 * Validates a Job's `backoffLimitPerIndex`, `maxFailedIndexes` and `successPolicy`, which only Indexed Jobs may set.
 */
function validateIndexLimits(spec: Partial<JobSpec>, field: string, errors: Errors): void {
  const { backoffLimitPerIndex, maxFailedIndexes, completions } = spec;
  if (maxFailedIndexes !== undefined && backoffLimitPerIndex === undefined)
    errors.push(required(`${field}.backoffLimitPerIndex`, "when maxFailedIndexes is specified"));
  if (spec.completionMode === "Indexed") {
    if (completions !== undefined && maxFailedIndexes !== undefined && maxFailedIndexes > completions)
      errors.push(invalid(`${field}.maxFailedIndexes`, maxFailedIndexes, "must be less than or equal to completions"));
    if (backoffLimitPerIndex !== undefined) validateLargeJob(new Place(spec, field, errors));
    validateSuccessPolicy(spec, `${field}.successPolicy`, errors);
    return;
  }
  for (const name of ["backoffLimitPerIndex", "maxFailedIndexes", "successPolicy"] as const)
    if (spec[name] !== undefined)
      errors.push(invalid(`${field}.${name}`, spec[name], "requires indexed completion mode"));
}

/**
 * Limits `maxFailedIndexes` and, above 100,000 completions, also `parallelism`, so that the list of failed indexes fits
 * into the Job's status.
 */
function validateLargeJob(spec: Place): void {
  spec.at("maxFailedIndexes").atMost(100_000);
  if (spec.at("completions").number <= 100_000) return;
  if (!spec.at("maxFailedIndexes").isSet)
    spec.at("maxFailedIndexes").missing("must be specified when completions is above 100000");
  const detail =
    "must be less than or equal to 10000 when completions are above 100000 and used with backoff limit per index";
  for (const name of ["parallelism", "maxFailedIndexes"]) spec.at(name).atMost(10_000, detail);
}

/**
 * Most fields of the spec cannot change, among them selector, completion mode and failure policy (batch/validation
 * ValidateJobUpdate).
 */
function validateJobUpdate(job: Job, old: Job, errors: Errors): void {
  const { spec } = job;
  if (spec === old.spec) return;
  validateCompletions(spec, old.spec, errors);
  validateImmutable(spec.selector, old.spec.selector, "spec.selector", errors);
  validateJobTemplateUpdate(spec.template, old, errors);
  for (const name of [
    "completionMode",
    "podFailurePolicy",
    "backoffLimitPerIndex",
    "managedBy",
    "successPolicy",
  ] as const)
    validateImmutable(spec[name], old.spec[name], `spec.${name}`, errors);
}

/** Completions cannot change, except those of an Indexed Job together with its parallelism (validateCompletions). */
function validateCompletions(spec: JobSpec, old: JobSpec, errors: Errors): void {
  if (spec.completionMode !== "Indexed")
    validateImmutable(spec.completions, old.completions, "spec.completions", errors);
  else if (
    spec.completions !== old.completions &&
    spec.completions !== undefined &&
    spec.completions !== spec.parallelism
  )
    errors.push(invalid("spec.completions", spec.completions, "can only be modified in tandem with spec.parallelism"));
}
