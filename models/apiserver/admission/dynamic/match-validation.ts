/**
 * Validates the fields that webhooks and policies have in common (kubernetes
 * pkg/apis/admissionregistration/validation).
 */
import { validateSelectorAt } from "../../kinds/common.ts";
import { pathSegment, qualifiedName } from "../../kinds/names.ts";
import type { Place } from "../../kinds/place.ts";
import type { Expressions, Role, Scope } from "./expressions.ts";

export const FAILURE_POLICIES: readonly string[] = ["Fail", "Ignore"];
export const REINVOCATION_POLICIES: readonly string[] = ["IfNeeded", "Never"];
const CONDITIONS_MAX = 64;

export function validateSelectors(match: Place): void {
  match.at("matchPolicy").oneOf(["Equivalent", "Exact"]);
  validateSelectorAt(match.at("namespaceSelector"));
  validateSelectorAt(match.at("objectSelector"));
}

export function validateRule(rule: Place): void {
  for (const name of rule.at("resourceNames").items) name.check(pathSegment);
  rule.at("resourceNames").unique();
  const listing = (name: string, others: string) => {
    const list = rule.at(name);
    if (list.require() && list.texts.length > 1 && list.texts.includes("*"))
      list.invalid(`if '*' is present, must not specify other ${others}`);
    return list.items;
  };
  for (const operation of listing("operations", "operations"))
    operation.oneOf(["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]);
  listing("apiGroups", "API groups");
  for (const version of listing("apiVersions", "API versions")) version.require();
  validateResources(rule.at("resources"));
  rule.at("scope").oneOf(["*", "Cluster", "Namespaced"]);
}

function validateResources(resources: Place): void {
  resources.require();
  const { texts } = resources;
  for (const [i, resource] of resources.items.entries()) {
    const [, plural, part] = /^([^/]*)\/(.*)$/s.exec(resource.text) ?? [];
    if (!resource.require() || plural === undefined) continue;
    for (const wildcard of [`${plural}/*`, `*/${part}`])
      if (texts.slice(0, i).includes(wildcard))
        resource.invalid(`if '${wildcard}' is present, must not specify ${resource.text}`);
  }
  if (texts.length > 1 && texts.includes("*/*"))
    resources.invalid("if '*/*' is present, must not specify other resources");
  // Upstream looks only at the last resource without a subresource.
  if (texts.includes("*") && texts.findLast((text) => text !== "" && !text.includes("/")) !== "*")
    resources.invalid("if '*' is present, must not specify other resources without subresources");
}

/** Checks that a CEL expression is present and compiles. */
export function validateExpression(
  place: Place,
  role: Role,
  scope: Scope,
  expressions: Expressions,
  missing = "",
): void {
  if (place.text.trim() === "") place.missing(missing);
  else place.check((text) => [expressions.errorOf(text, role, scope)].filter((error) => error !== null));
}

/** Validates the match conditions of a webhook or a policy. They cannot use the policy's variables. */
export function validateMatchConditions(conditions: Place, hasParams: boolean, expressions: Expressions): void {
  conditions.maxItems(CONDITIONS_MAX);
  const names = new Set<string>();
  for (const condition of conditions.items) {
    validateExpression(condition.at("expression"), "condition", { hasParams, variables: [] }, expressions);
    const name = condition.at("name");
    name.requireValid(qualifiedName);
    if (!name.isEmpty) name.addTo(names);
  }
}
