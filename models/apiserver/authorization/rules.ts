/** Decides which requests an RBAC policy rule allows (kubernetes pkg/apis/rbac/v1/evaluation_helpers.go). */
import type { PolicyRule } from "../../machinery/rbac.ts";

/** An access to a resource, as the authorizer checks it. Omitted fields count as empty strings. */
interface ResourceAccess {
  readonly verb: string;
  readonly group: string;
  /** The plural name of the resource without its API group, such as `deployments`. */
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
}

/** An access to a non-resource URL, such as `/healthz`. The verb is the HTTP method in lower case. */
interface PathAccess {
  readonly verb: string;
  readonly path: string;
}

export type Access = ResourceAccess | PathAccess;

/** The rules that allow everything. */
export const ALL_RULES: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"] },
  { verbs: ["*"], nonResourceURLs: ["*"] },
];

export function ruleAllows(rule: PolicyRule, access: Access): boolean {
  if (!hasOrAll(rule.verbs, access.verb)) return false;
  if ("path" in access) return (rule.nonResourceURLs ?? []).some((pattern) => matchesPath(pattern, access.path));
  const { group, resource, subresource = "", name = "" } = access;
  const names = rule.resourceNames ?? [];
  return (
    hasOrAll(rule.apiGroups, group) &&
    hasResource(rule.resources ?? [], resource, subresource) &&
    (names.length === 0 || names.includes(name))
  );
}

function hasOrAll(list: readonly string[] | undefined, value: string): boolean {
  return (list ?? []).some((one) => one === "*" || one === value);
}

/**
 * Whether a rule's `resources` cover a resource and subresource. A `*` matches every resource, also in front of a
 * subresource. In the position of the subresource, `*` is not a wildcard.
 */
function hasResource(resources: readonly string[], resource: string, subresource: string): boolean {
  if (subresource === "") return hasOrAll(resources, resource);
  return hasOrAll(resources, `${resource}/${subresource}`) || resources.includes(`*/${subresource}`);
}

function matchesPath(pattern: string, path: string): boolean {
  return pattern === path || (pattern.endsWith("*") && path.startsWith(pattern.replace(/\*+$/, "")));
}
