/**
 * Checks how a Job treats failed pods, and which parts of its template may change (kubernetes
 * pkg/apis/batch/validation/validation.go).
 */
import type {
  Container,
  Job,
  JobSpec,
  PodFailurePolicyRule,
  PodSpec,
  PodTemplateSpec,
} from "../../machinery/kinds/index.ts";
import { validateNotNegative, validateOneOf } from "./common.ts";
import { duplicate, type Errors, invalid, invalidAll, required, tooMany, withoutValue } from "./fields.ts";
import { taking } from "./fill.ts";
import { qualifiedName } from "./names.ts";
import { validateImmutable } from "./pod-template.ts";

const ACTIONS = ["Count", "FailIndex", "FailJob", "Ignore"];
const OPERATORS = ["In", "NotIn"];
const STATUSES = ["False", "True", "Unknown"];
const RULES_MAX = 20;
const PATTERNS_MAX = 20;
const EXIT_CODES_MAX = 255;

/** Validates a Job's `podFailurePolicy`: the number of its rules, and each rule (validatePodFailurePolicy). */
export function validateFailurePolicy(spec: Partial<JobSpec>, field: string, errors: Errors): void {
  const rules = spec.podFailurePolicy?.rules ?? [];
  if (rules.length > RULES_MAX) errors.push(tooMany(`${field}.rules`, rules.length, RULES_MAX));
  rules.forEach((rule, index) => {
    validateRule(spec, rule, `${field}.rules[${index}]`, errors);
  });
}

function validateRule(spec: Partial<JobSpec>, rule: PodFailurePolicyRule, field: string, errors: Errors): void {
  const { action, onExitCodes, onPodConditions = [] } = rule;
  validateRequired(action, ACTIONS, `${field}.action`, errors);
  if (action === "FailIndex" && spec.backoffLimitPerIndex === undefined)
    errors.push(invalid(`${field}.action`, action, "requires the backoffLimitPerIndex to be set"));
  if (onExitCodes !== undefined) validateExitCodes(spec, onExitCodes, `${field}.onExitCodes`, errors);
  if (onPodConditions.length > PATTERNS_MAX)
    errors.push(tooMany(`${field}.onPodConditions`, onPodConditions.length, PATTERNS_MAX));
  onPodConditions.forEach(({ type, status }, index) => {
    const at = `${field}.onPodConditions[${index}]`;
    invalidAll(errors, `${at}.type`, type ?? "", qualifiedName(type ?? ""));
    validateRequired(status, STATUSES, `${at}.status`, errors);
  });
  if (onExitCodes !== undefined && onPodConditions.length > 0)
    errors.push(withoutValue(field, "specifying both OnExitCodes and OnPodConditions is not supported"));
  if (onExitCodes === undefined && onPodConditions.length === 0)
    errors.push(withoutValue(field, "specifying one of OnExitCodes and OnPodConditions is required"));
}

function validateRequired(value: string | undefined, supported: readonly string[], field: string, errors: Errors) {
  // Go prints lists without commas.
  if (!value) errors.push(required(field, `valid values: [${supported.map((one) => JSON.stringify(one)).join(" ")}]`));
  else validateOneOf(value, supported, field, errors);
}

/**
 * Validates the `onExitCodes` of a rule in a Job's pod failure policy. The exit codes must be distinct and in order
 * (validatePodFailurePolicyRuleOnExitCodes).
 */
function validateExitCodes(
  { template }: Partial<JobSpec>,
  { containerName, operator, values = [] }: NonNullable<PodFailurePolicyRule["onExitCodes"]>,
  field: string,
  errors: Errors,
): void {
  validateRequired(operator, OPERATORS, `${field}.operator`, errors);
  const containers = [...(template?.spec?.containers ?? []), ...(template?.spec?.initContainers ?? [])];
  if (containerName !== undefined && !containers.some(({ name }) => name === containerName))
    errors.push(
      invalid(
        `${field}.containerName`,
        containerName,
        "must be one of the container or initContainer names in the pod template",
      ),
    );
  if (values.length === 0) errors.push(invalid(`${field}.values`, values, "at least one value is required"));
  if (values.length > EXIT_CODES_MAX) errors.push(tooMany(`${field}.values`, values.length, EXIT_CODES_MAX));
  values.forEach((code, index) => {
    const at = `${field}.values[${index}]`;
    if (operator === "In" && code === 0) errors.push(invalid(at, code, "must not be 0 for the In operator"));
    if (values.indexOf(code) < index) errors.push(duplicate(at, code));
  });
  if (values.some((code, index) => index > 0 && values[index - 1]! > code))
    errors.push(invalid(`${field}.values`, values, "must be ordered"));
}

/** Validates the rules of a Job's success policy. The Job succeeds if any one rule is met (validateSuccessPolicy). */
export function validateSuccessPolicy(
  { successPolicy, completions = 0 }: Partial<JobSpec>,
  field: string,
  errors: Errors,
): void {
  if (successPolicy === undefined) return;
  const { rules = [] } = successPolicy;
  if (rules.length === 0)
    errors.push(required(`${field}.rules`, "at least one rules must be specified when the successPolicy is specified"));
  if (rules.length > RULES_MAX) errors.push(tooMany(`${field}.rules`, rules.length, RULES_MAX));
  rules.forEach(({ succeededIndexes, succeededCount }, index) => {
    const at = `${field}.rules[${index}]`;
    if (succeededIndexes === undefined && succeededCount === undefined)
      errors.push(required(at, "at least one of succeededCount or succeededIndexes must be specified"));
    const named = succeededIndexes === undefined ? completions : countIndexes(succeededIndexes, completions);
    if (typeof named === "string")
      errors.push(invalid(`${at}.succeededIndexes`, succeededIndexes, `error parsing succeededIndexes: ${named}`));
    validateNotNegative(succeededCount, `${at}.succeededCount`, errors);
    const tooLarge = (most: number, what: string) =>
      invalid(`${at}.succeededCount`, succeededCount, `must be less than or equal to ${most} (the number of ${what})`);
    if (succeededCount === undefined) return;
    if (succeededCount > completions) errors.push(tooLarge(completions, "specified completions"));
    const most = typeof named === "string" ? 0 : named;
    if (succeededIndexes !== undefined && succeededCount > most)
      errors.push(tooLarge(most, "indexes in the specified succeededIndexes field"));
  });
}

/**
 * Returns the number of indexes in a string such as `0,2-4`, or an error message if the string is not valid
 * (validateIndexesFormat).
 */
export function countIndexes(text: string, completions: number): number | string {
  let total = 0;
  let before = -1;
  for (const part of text === "" ? [] : text.split(",")) {
    const limits = part.split("-");
    if (limits.length > 2)
      return `the fragment ${JSON.stringify(part)} violates the requirement that an index interval can have at most two parts separated by '-'`;
    for (const limit of limits) {
      if (!/^\d+$/.test(limit)) return `cannot convert string to integer for index: ${JSON.stringify(limit)}`;
      if (Number(limit) >= completions) return `too large index: ${JSON.stringify(limit)}`;
    }
    const [first = 0, last = first] = limits.map(Number);
    if (limits.length > 1 && first >= last) return `non-increasing order, previous: ${first}, current: ${last}`;
    if (before >= first) return `non-increasing order, previous: ${before}, current: ${first}`;
    total += last - first + 1;
    before = last;
  }
  return total;
}

/**
 * The template of a Job can change only while the Job is suspended and has no pods, and only in its resources and in
 * the fields that direct scheduling (validatePodTemplateUpdate, shouldAllowMutablePodTemplate).
 */
export function validateJobTemplateUpdate(template: PodTemplateSpec, old: Job, errors: Errors): void {
  const { suspend, template: before } = old.spec;
  const { startTime, conditions = [], active = 0 } = old.status ?? {};
  const isSuspended = conditions.some(({ type, status }) => type === "Suspended" && status === "True");
  const isMutable = suspend === true && (startTime === undefined || isSuspended) && active === 0;
  if (!isMutable) {
    validateImmutable(template, before, "spec.template", errors);
    return;
  }
  validateImmutable(template.spec, withDirectivesOf(before.spec, template.spec), "spec.template.spec", errors);
}

/** Returns the old pod spec with the scheduling directives and the container resources of the new one. */
function withDirectivesOf(old: PodSpec, spec: PodSpec): PodSpec {
  const { affinity: before = {}, ...rest } = taking(old, spec, ["nodeSelector", "tolerations", "schedulingGates"]);
  const affinity = taking(before, spec.affinity ?? {}, ["nodeAffinity"]);
  const { containers, initContainers } = old;
  return {
    ...rest,
    ...(Object.keys(affinity).length === 0 && spec.affinity === undefined ? {} : { affinity }),
    containers: withResourcesOf(containers, spec.containers),
    ...(initContainers && { initContainers: withResourcesOf(initContainers, spec.initContainers ?? []) }),
  };
}

function withResourcesOf(old: readonly Container[], containers: readonly Container[]): readonly Container[] {
  return old.map((container, index) => {
    const now = containers[index];
    if (now?.name !== container.name || containers.length !== old.length) return container;
    return taking(container, now, ["resources"]);
  });
}
