/**
 * Decides whether a webhook or a policy applies to a change (apiserver admission/plugin: webhook/predicates,
 * policy/matching).
 */
import type { KubeObject, LabelSelector } from "../../../machinery/kinds/index.ts";
import { matchesLabels, selectorOf } from "../../../machinery/selectors.ts";
import type { AdmissionContext } from "../../strategy.ts";
import { attributesOf, hasOwnKind, namespaceOf, requestedVersion, subjectOf } from "./request.ts";
import { type Change, type Host, type MatchResources, type Outcome, passed, type Rule } from "./types.ts";

/**
 * Checks a request in admission against the resource rules and selectors of a webhook or a policy. Returns the API
 * version in which the request matches, or null if it does not match. Without `resourceRules`, every resource matches.
 *
 * @param versions all versions in which the resource is served
 */
export function matchedVersion(
  context: AdmissionContext,
  versions: readonly string[],
  change: Change,
  { resourceRules, excludeResourceRules = [], matchPolicy, namespaceSelector, objectSelector }: MatchResources,
): string | null {
  const requested = requestedVersion(change);
  const firstIn = (rules: readonly Rule[]) => {
    if (rules.some((rule) => isRuleFor(rule, change, requested))) return requested;
    if (matchPolicy === "Exact") return null;
    return rules.flatMap((rule) => versions.filter((version) => isRuleFor(rule, change, version)))[0] ?? null;
  };
  const version = resourceRules === undefined ? requested : firstIn(resourceRules);
  if (version === null || firstIn(excludeResourceRules) !== null) return null;
  const home = namespaceOf(context, change);
  if (home !== null && !isSelected(namespaceSelector, home)) return null;
  return [change.object, change.old].some((one) => one !== null && isSelected(objectSelector, one)) ? version : null;
}

export function isSelected(selector: LabelSelector | undefined, { metadata }: KubeObject): boolean {
  return selector === undefined || matchesLabels(selectorOf(selector), metadata.labels);
}

function isRuleFor(rule: Rule, change: Change, apiVersion: string): boolean {
  const { operations = [], apiGroups = [], apiVersions = [], resources = [], resourceNames = [], scope = "*" } = rule;
  const { group, version, resource, subresource, namespace, name } = attributesOf(change, apiVersion);
  const has = (wanted: readonly string[], value: string) => wanted.includes("*") || wanted.includes(value);
  const isNamespaced = namespace !== "" && subjectOf(change).kind !== "Namespace";
  if (scope !== "*" && (scope === "Namespaced") !== isNamespaced) return false;
  if (!has(operations, change.operation) || !has(apiGroups, group) || !has(apiVersions, version)) return false;
  if (resourceNames.length > 0 && !resourceNames.includes(name)) return false;
  return resources.some((written) => {
    const [plural = "", part = ""] = written.split("/");
    return has([plural], resource) && has([part], subresource);
  });
}

/** Returns the change with its new and old object converted to `apiVersion`. */
export function inVersion(host: Host, change: Change, apiVersion: string): Outcome<Change> {
  const converted = { ...change, apiVersion };
  if (hasOwnKind(change.request)) return passed(converted);
  for (const part of ["object", "old"] as const) {
    const object = change[part];
    if (object === null) continue;
    const outcome = host.convert(change.request.resource, object, apiVersion);
    if (outcome.kind !== "passed") return outcome;
    converted[part] = outcome.value;
  }
  return passed(converted);
}
