/** What a rule of a role allows (kubernetes pkg/apis/rbac/v1/evaluation_helpers.go). */
import type { PolicyRule } from "../../machinery/rbac.ts";

/** A request for a resource. Names that are left out are empty. */
interface ResourceAccess {
  readonly verb: string;
  readonly group: string;
  /** The plural, without its group. */
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
}

/** A request for anything else, such as `/healthz`. The verb is the method in lower case. */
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

/** A star stands for all resources, also before a subresource. After a resource, it is no wildcard. */
function hasResource(resources: readonly string[], resource: string, subresource: string): boolean {
  if (subresource === "") return hasOrAll(resources, resource);
  return hasOrAll(resources, `${resource}/${subresource}`) || resources.includes(`*/${subresource}`);
}

function matchesPath(pattern: string, path: string): boolean {
  return pattern === path || (pattern.endsWith("*") && path.startsWith(pattern.replace(/\*+$/, "")));
}
