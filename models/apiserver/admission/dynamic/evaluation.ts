/** Evaluates the expressions of a webhook or a policy within their budget (apiserver admission/plugin/cel, webhook/matchconditions). */
import type { KubeObject } from "../../../machinery/kinds/index.ts";
import { userInfoOf } from "../../../machinery/users.ts";
import { decideAccess } from "../../authorization/authorizer.ts";
import type { Evaluated, Role, Scope } from "./expressions.ts";
import { admissionRequestOf, attributesOf, jsonOf, namespaceOf, subjectOf } from "./request.ts";
import type { Change, Hook, Host, Policy } from "./types.ts";

/** The CEL cost budget that the expressions of one policy evaluation share (apiserver apis/cel/config.go). */
const POLICY_BUDGET = 10_000_000;
const CONDITIONS_BUDGET = 2_500_000;
const OUT_OF_BUDGET = "validation failed due to running out of cost budget, no further validation rules will be run";

const NO_SCOPE: Scope = { hasParams: false, variables: [] };

export function scopeOf({ spec }: Policy): Scope {
  return { hasParams: spec.paramKind !== undefined, variables: spec.variables ?? NO_SCOPE.variables };
}

/**
 * Evaluates the CEL expressions of an admission policy or a webhook for one API request, within a cost budget that the
 * expressions share.
 */
export class Evaluation {
  readonly #evaluate: ReturnType<Host["expressions"]["evaluator"]>;
  #budget: number;

  /**
   * @param isOfConditions whether the expressions are match conditions, which have a smaller cost budget and no
   *   `namespaceObject`
   */
  constructor(host: Host, change: Change, scope: Scope, params: KubeObject | null, isOfConditions = false) {
    const { context } = host;
    const { version: _, ...resource } = attributesOf(change);
    const hasNamespace = !isOfConditions && subjectOf(change).kind !== "Namespace";
    this.#budget = isOfConditions ? CONDITIONS_BUDGET : POLICY_BUDGET;
    this.#evaluate = host.expressions.evaluator(scope, {
      object: jsonOf(change.object),
      oldObject: jsonOf(change.old),
      params: jsonOf(params),
      namespaceObject: hasNamespace ? jsonOf(namespaceOf(context, change)) : null,
      request: admissionRequestOf(context, change),
      user: userInfoOf(context.user, change.request),
      resource,
      decide: (user, access) => decideAccess(context, user, access),
    });
  }

  /** The error message if the cost budget is exceeded, which invalidates all results. Otherwise null. */
  get failure(): string | null {
    return this.#budget < 0 ? OUT_OF_BUDGET : null;
  }

  of(expression: string, role: Role): Evaluated {
    if (this.#budget < 0) return { error: OUT_OF_BUDGET };
    const result = this.#evaluate(expression, role);
    this.#budget -= result.cost;
    return this.#budget < 0 ? { error: OUT_OF_BUDGET } : result;
  }
}

/**
 * Returns whether all match conditions hold, or the error message that rejects the request. A false condition takes
 * precedence over errors in other conditions.
 */
export function conditionsHold(
  host: Host,
  change: Change,
  { matchConditions = [], failurePolicy }: Hook,
  scope: Scope = NO_SCOPE,
  params: KubeObject | null = null,
): boolean | string {
  if (matchConditions.length === 0) return true;
  const evaluation = new Evaluation(host, change, scope, params, true);
  const results = matchConditions.map(({ expression }) => evaluation.of(expression, "condition"));
  if (evaluation.failure === null && results.some((result) => result.error === undefined && result.value === false))
    return false;
  const errors =
    evaluation.failure === null ? [...new Set(results.flatMap(({ error }) => error ?? []))] : [OUT_OF_BUDGET];
  if (errors.length === 0) return true;
  if (failurePolicy === "Ignore") return false;
  return errors.length === 1 ? errors[0]! : `[${errors.join(", ")}]`;
}
