/**
 * Checks that are common to the templates and selectors of workloads (kubernetes
 * pkg/apis/apps/validation/validation.go).
 */

import { deepEqual } from "../../machinery/equality.ts";
import type { LabelSelector, PodTemplateSpec, ReplicaSet } from "../../machinery/kinds/index.ts";
import { isEmptySelector, isValidSelector, selects, validateLabelSelector, validateOneOf } from "./common.ts";
import { type Errors, forbidden, IMMUTABLE, invalid, required } from "./fields.ts";
import { Place, top } from "./place.ts";
import { validatePodTemplate } from "./pod-spec.ts";

type WorkloadSpec = Partial<Pick<ReplicaSet["spec"], "selector" | "template">>;

/**
 * Validates the label selector of a workload, which is required and must not be empty. `kind` is the word for the
 * workload in error messages, such as `deployment`.
 */
export function validateSelector(selector: LabelSelector | undefined, kind: string, errors: Errors): void {
  const field = "spec.selector";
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

/** Checks that a workload's selector matches the labels of its template. A missing selector matches nothing. */
export function validateSelectorMatches({ selector, template }: WorkloadSpec, errors: Errors): void {
  const labels = template?.metadata?.labels;
  if (selector === undefined || (isValidSelector(selector) && !selects(selector, labels)))
    errors.push(invalid("spec.template.metadata.labels", labels ?? {}, "`selector` does not match template `labels`"));
}

/**
 * Checks the pod template of a long-running workload: `restartPolicy` must be Always, and `activeDeadlineSeconds` must
 * not be set (ValidatePodTemplateSpecForReplicaSet and similar functions).
 */
export function validateLastingTemplate(
  template: PodTemplateSpec | undefined,
  kind: string,
  errors: Errors,
  claims?: readonly string[],
): void {
  validatePodTemplate(template, "spec.template", errors, claims);
  validateOneOf(template?.spec?.restartPolicy, ["Always"], "spec.template.spec.restartPolicy", errors);
  if (template?.spec?.activeDeadlineSeconds !== undefined)
    errors.push(
      forbidden("spec.template.spec.activeDeadlineSeconds", `activeDeadlineSeconds in ${kind} is not Supported`),
    );
}

/**
 * Checks the selector and the pod template of a Deployment, a ReplicaSet or a DaemonSet. Kubernetes has one wording for
 * the first two: "deployment" for the selector, and "ReplicaSet" for the template.
 */
export function validateSelectedTemplate(spec: WorkloadSpec, kind: "ReplicaSet" | "DaemonSet", errors: Errors): void {
  validateSelector(spec.selector, kind === "DaemonSet" ? "daemonset" : "deployment", errors);
  validateSelectorMatches(spec, errors);
  validateLastingTemplate(spec.template, kind, errors);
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
