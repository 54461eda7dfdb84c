/**
 * Checks that are common to the templates and selectors of workloads (kubernetes
 * pkg/apis/apps/validation/validation.go).
 */

import { deepEqual } from "../../machinery/equality.ts";
import type { LabelSelector, PodSpec, PodTemplateSpec } from "../../machinery/kinds/index.ts";
import { isEmptySelector, isValidSelector, selects, validateLabelSelector } from "./common.ts";
import { type Errors, forbidden, IMMUTABLE, invalid, notSupported, required } from "./fields.ts";
import { Place, top } from "./place.ts";
import { type PodSpecPlace, validatePodTemplate } from "./pod-spec.ts";

const NOT_MATCHING = "`selector` does not match template `labels`";

/**
 * Validates the label selector of a workload, which is required and must not be empty. `kind` is the word for the
 * workload in error messages, such as `deployment`.
 */
export function validateSelector(
  selector: LabelSelector | undefined,
  kind: string,
  field: string,
  errors: Errors,
): void {
  if (selector === undefined) {
    if (kind !== "daemonset") errors.push(required(field));
    return;
  }
  const before = errors.length;
  validateLabelSelector(selector, field, errors);
  if (errors.length > before && kind !== "daemonset")
    errors.push(invalid(field, selector, kind === "deployment" ? "invalid label selector" : ""));
  if (isEmptySelector(selector)) errors.push(invalid(field, selector, `empty selector is invalid for ${kind}`));
}

/** Checks a pod template. The selector must match its labels; a missing one matches nothing. */
export function validateSelectedTemplate(
  template: PodTemplateSpec | undefined,
  selector: LabelSelector | undefined,
  field: string,
  errors: Errors,
  place: PodSpecPlace = {},
): void {
  const labels = template?.metadata?.labels;
  if (selector === undefined || (isValidSelector(selector) && !selects(selector, labels)))
    errors.push(invalid(`${field}.metadata.labels`, labels ?? {}, NOT_MATCHING));
  validatePodTemplate(template, field, errors, place);
}

/**
 * Checks the template of a long-running workload: `restartPolicy` must be Always, and `activeDeadlineSeconds` must not
 * be set (ValidatePodTemplateSpecForReplicaSet and similar functions).
 */
export function validateLastingTemplate(
  template: PodTemplateSpec | undefined,
  field: string,
  errors: Errors,
  kind = "ReplicaSet",
): void {
  const spec: Partial<PodSpec> = template?.spec ?? {};
  if (spec.restartPolicy !== "Always" && spec.restartPolicy !== undefined)
    errors.push(notSupported(`${field}.spec.restartPolicy`, spec.restartPolicy, ["Always"]));
  if (spec.activeDeadlineSeconds !== undefined)
    errors.push(forbidden(`${field}.spec.activeDeadlineSeconds`, `activeDeadlineSeconds in ${kind} is not Supported`));
}

/** Reports an error if an immutable field differs from its old value (core/validation ValidateImmutableField). */
export function validateImmutable(value: unknown, old: unknown, field: string, errors: Errors): void {
  if (value !== old && !deepEqual(value, old)) errors.push(invalid(field, value, IMMUTABLE));
}

/**
 * Checks that no number in a workload's status is negative, and that its `collisionCount` does not decrease
 * (apps/validation).
 */
export function validateCounts(
  { status }: { readonly status?: object },
  old: { readonly status?: object },
  errors: Errors,
): void {
  const counts = new Place(status, "status", errors);
  for (const [name, { value }] of counts.entries) if (typeof value === "number") counts.at(name).atLeast(0);
  const now = counts.at("collisionCount");
  const before = top(old).at("status").at("collisionCount");
  if (before.isSet && (!now.isSet || now.number < before.number)) now.invalid("cannot be decremented", now.number);
}
