/** Answers what a user may do (kubernetes pkg/registry/authorization, pkg/apis/authorization/validation). */
import { decideAccess, rulesOf } from "../../../../../models/apiserver/authorization/authorizer.ts";
import { type Access, ALL_RULES } from "../../../../../models/apiserver/authorization/rules.ts";
import { validateOperatorValues, validateRequirement } from "../../../../../models/apiserver/kinds/common.ts";
import { type Errors, invalid, required } from "../../../../../models/apiserver/kinds/fields.ts";
import type { KubeObject, LabelSelectorRequirement } from "../../../../../models/machinery/kinds/index.ts";
import { badRequest, invalid as invalidObject } from "../../../../../models/machinery/status.ts";
import { MASTERS_GROUP } from "../../../../../models/machinery/users.ts";
import { StatusError } from "../status-errors.ts";
import type { Caller } from "./context.ts";

interface SelectorAttributes {
  readonly rawSelector?: string;
  readonly requirements?: readonly LabelSelectorRequirement[];
}

interface ResourceAttributes {
  readonly namespace?: string;
  readonly verb?: string;
  readonly group?: string;
  readonly resource?: string;
  readonly subresource?: string;
  readonly name?: string;
  readonly fieldSelector?: SelectorAttributes;
  readonly labelSelector?: SelectorAttributes;
}

interface AccessReview extends KubeObject {
  readonly spec?: {
    readonly resourceAttributes?: ResourceAttributes;
    readonly nonResourceAttributes?: { readonly path?: string; readonly verb?: string };
    readonly user?: string;
    readonly groups?: readonly string[];
  };
}

/**
 * The status of a SubjectAccessReview, or of its local or its self variant.
 *
 * @throws StatusError if the review is not valid
 */
export function accessReviewStatus({ user, auth }: Caller, review: AccessReview): object {
  const errors = reviewErrors(review);
  if (errors.length > 0) throw new StatusError(invalidObject("", ".authorization.k8s.io", "", errors));
  const { resourceAttributes, nonResourceAttributes, user: username = "", groups = [] } = review.spec ?? {};
  const access: Access =
    resourceAttributes === undefined
      ? { verb: "", path: "", ...nonResourceAttributes }
      : { verb: "", group: "", resource: "", ...resourceAttributes };
  const subject = review.kind === "SelfSubjectAccessReview" ? user : { username, groups };
  const { allowed, reason } = decideAccess(auth.objects, subject, access);
  return reason === "" ? { allowed } : { allowed, reason };
}

function reviewErrors({ kind, metadata, spec = {} }: AccessReview): Errors {
  const { resourceAttributes: resource, nonResourceAttributes: other, user = "", groups = [] } = spec;
  const errors: Errors = [];
  // Messages show the Go struct.
  const shown = { Path: other?.path ?? "", Verb: other?.verb ?? "" };
  if (resource !== undefined && other !== undefined)
    errors.push(
      invalid("spec.nonResourceAttributes", shown, "cannot be specified in combination with resourceAttributes"),
    );
  if (resource === undefined && other === undefined) {
    const detail = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
    errors.push(invalid("spec.resourceAttributes", null, detail));
  }
  if (kind !== "SelfSubjectAccessReview" && user === "" && groups.length === 0)
    errors.push(invalid("spec.user", user, "at least one of user or group must be specified"));
  for (const name of ["fieldSelector", "labelSelector"] as const)
    validateSelector(resource?.[name], `spec.resourceAttributes.${name}`, errors);
  const isLocal = kind === "LocalSubjectAccessReview";
  const { managedFields: _, namespace = "", ...others } = metadata;
  if (Object.values(others).some((value) => value !== "" && JSON.stringify(value) !== "{}"))
    errors.push(invalid("metadata", metadata, isLocal ? "must be empty except for namespace" : "must be empty"));
  if (isLocal && resource !== undefined && (resource.namespace ?? "") !== namespace)
    errors.push(
      invalid("spec.resourceAttributes.namespace", resource.namespace ?? "", "must match metadata.namespace"),
    );
  if (isLocal && other !== undefined)
    errors.push(invalid("spec.nonResourceAttributes", shown, "disallowed on this kind of request"));
  return errors;
}

function validateSelector(selector: SelectorAttributes | undefined, path: string, errors: Errors): void {
  if (selector === undefined) return;
  const { rawSelector = "", requirements = [] } = selector;
  if (rawSelector !== "" && requirements.length > 0)
    errors.push(invalid(`${path}.rawSelector`, rawSelector, "may not specified at the same time as requirements"));
  if (rawSelector === "" && requirements.length === 0)
    errors.push(required(`${path}.requirements`, `when ${path} is specified, requirements or rawSelector is required`));
  // Newer clients may know more operators.
  for (const [i, requirement] of requirements.entries()) {
    const at = `${path}.requirements[${i}]`;
    if (path.endsWith("labelSelector")) validateRequirement(requirement ?? {}, at, errors, true);
    else {
      if (!requirement?.key) errors.push(required(`${at}.key`, "must be specified"));
      validateOperatorValues(requirement ?? {}, at, errors);
    }
  }
}

/**
 * The status of a SelfSubjectRulesReview.
 *
 * @throws StatusError if it names no namespace
 */
export function rulesReviewStatus({ user, auth }: Caller, namespace: string): object {
  if (namespace === "") throw new StatusError(badRequest("no namespace on request"));
  const { rules: bound, errors } = rulesOf(auth.objects, user, namespace);
  const rules = bound.length === 0 && user.groups.includes(MASTERS_GROUP) ? ALL_RULES : bound;
  return {
    resourceRules: rules.filter(({ resources = [] }) => resources.length > 0),
    nonResourceRules: rules.filter(({ nonResourceURLs = [] }) => nonResourceURLs.length > 0),
    incomplete: false,
    ...(errors === "" ? {} : { evaluationError: errors }),
  };
}
