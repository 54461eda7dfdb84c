/** ValidatingAdmissionPolicies (apiserver admission/plugin/policy/validating). */
import type { Status } from "../../../machinery/api.ts";
import { type Denial, type Invocation, invocationsOf } from "./bindings.ts";
import { conditionsHold, Evaluation, scopeOf } from "./evaluation.ts";
import { inVersion } from "./matching.ts";
import { forbiddenChange } from "./request.ts";
import { type Change, type Halt, type Host, refused } from "./types.ts";

type Failure = Pick<Denial, "message" | "reason">;

/**
 * Runs the validating admission policies on a change, and returns null if none denies it. All policies run even after a
 * denial, so that the client gets their warnings.
 */
export function validateByPolicies(host: Host, change: Change): Halt | null {
  const invocations = invocationsOf(host, "validating", change);
  if (invocations.kind !== "passed") return invocations;
  const denials: Denial[] = [];
  for (const invocation of invocations.value) {
    if ("message" in invocation) {
      denials.push(invocation);
      continue;
    }
    const { policy, binding, apiVersion } = invocation;
    const seen = inVersion(host, change, apiVersion);
    if (seen.kind !== "passed") return seen;
    const { failures, annotationErrors } = validate(host, seen.value, invocation);
    const { validationActions = [] } = binding.spec;
    if (validationActions.includes("Warn"))
      for (const { message } of failures)
        host.context.warn?.(`Validation failed for ${nameOf(invocation)}: ${message}`);
    const denying = [...(validationActions.includes("Deny") ? failures : []), ...annotationErrors];
    denials.push(...denying.map((failure) => ({ ...failure, policy, binding })));
  }
  return denials[0] === undefined ? null : refused(statusOf(change, denials[0]));
}

function nameOf({ policy, binding }: Pick<Denial, "policy" | "binding">): string {
  const bound = binding === null ? "" : ` with binding '${binding.metadata.name}'`;
  return `ValidatingAdmissionPolicy '${policy.metadata.name}'${bound}`;
}

const CODES: Readonly<Record<string, number>> = { Unauthorized: 401, Forbidden: 403, RequestEntityTooLarge: 413 };

function statusOf(change: Change, denial: Denial): Status {
  const { reason = "Invalid" } = denial;
  const message = `${nameOf(denial)} denied request: ${denial.message}`;
  const status = forbiddenChange(change, message);
  const details = { ...status.details, causes: [{ message }] };
  return { ...status, reason: reason as Status["reason"], code: CODES[reason] ?? 422, details };
}

/**
 * Evaluates the validations and audit annotations of one policy. Errors in audit annotations are returned separately,
 * because they deny the request regardless of the binding's `validationActions`.
 */
function validate(
  host: Host,
  change: Change,
  { policy, params }: Invocation,
): { readonly failures: readonly Failure[]; readonly annotationErrors: readonly Failure[] } {
  const { validations = [], auditAnnotations = [], failurePolicy } = policy.spec;
  const scope = scopeOf(policy);
  const failed = (message: string | undefined) =>
    failurePolicy === "Ignore" || message === undefined ? [] : [{ message }];
  const only = (message?: string) => ({ failures: failed(message), annotationErrors: [] });
  const applies = conditionsHold(host, change, policy.spec, scope, params);
  if (applies !== true) return applies === false ? only() : only(applies);
  const evaluation = new Evaluation(host, change, scope, params);
  const results = validations.map(({ expression }) => evaluation.of(expression, "condition"));
  if (evaluation.failure !== null) return only(evaluation.failure);
  const failures = validations.flatMap(({ expression, message, messageExpression, reason }, i): readonly Failure[] => {
    const result = results[i]!;
    if (result.error !== undefined) return failed(result.error);
    if (result.value === true) return [];
    const own = messageExpression ? evaluation.of(messageExpression, "message") : undefined;
    if (evaluation.failure !== null) return failed(`failed messageExpression: ${evaluation.failure}`);
    const text = own !== undefined && own.error === undefined ? (own.value as string | null) : null;
    return [{ message: text ?? (message?.trim() || `failed expression: ${expression.trim()}`), reason }];
  });
  const errorOf = ({ valueExpression }: (typeof auditAnnotations)[number]) =>
    failed(new Evaluation(host, change, scope, params).of(valueExpression, "annotation").error);
  return { failures, annotationErrors: auditAnnotations.flatMap(errorOf) };
}
