/** A second implementation of what roles allow (kubernetes reference, Using RBAC Authorization). */
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  type PolicyRule,
  ROLE_BINDINGS,
  ROLES,
  type RoleBinding,
  type RoleRef,
} from "../../../models/machinery/rbac.ts";
import type { UserInfo } from "../../../models/machinery/users.ts";
import type { Known } from "./writes.ts";

/**
 * A permission: one verb on one resource, such as `pods/status`, or on one non-resource path. Without a name, it
 * applies to all objects of the resource.
 */
export type Permission =
  | { readonly verb: string; readonly group: string; readonly resource: string; readonly name?: string }
  | { readonly verb: string; readonly path: string };

/**
 * Returns why a user lacks a permission in a namespace (or cluster-wide, if `namespace` is empty), or null if the user
 * has it.
 */
export function lackOf(known: Known, user: UserInfo, namespace: string, permission: Permission): string | null {
  if (user.groups.includes("system:masters")) return null;
  const bindings: readonly RoleBinding[] = [
    ...known.list(CLUSTER_ROLE_BINDINGS),
    ...known.list(ROLE_BINDINGS, namespace),
  ];
  const isHeld = bindings
    .filter((binding) => isBound(user, binding))
    .flatMap(({ roleRef, metadata }) => rulesOf(known, roleRef, metadata.namespace ?? "") ?? [])
    .some((rule) => covers(rule, permission));
  if (isHeld) return null;
  const what = "path" in permission ? permission.path : `${permission.resource} ${permission.name ?? ""}`.trim();
  return `no role lets that user ${permission.verb} ${what} in ${namespace === "" ? "the cluster" : namespace}`;
}

/** Whether the role `system:node` has a permission. Nodes need no binding to it. */
export function isForNodes(known: Known, permission: Permission): boolean {
  return (
    rulesOf(known, { kind: "ClusterRole", name: "system:node" }, "")?.some((one) => covers(one, permission)) ?? false
  );
}

/** Returns the rules of the referenced Role or ClusterRole, or undefined if it does not exist. */
export function rulesOf(known: Known, { kind, name }: RoleRef, namespace: string): readonly PolicyRule[] | undefined {
  const role = kind === "ClusterRole" ? known.get(CLUSTER_ROLES, name) : known.get(ROLES, `${namespace}/${name}`);
  return role && (role.rules ?? []);
}

function isBound({ username, groups }: UserInfo, { subjects = [], metadata }: RoleBinding): boolean {
  const names = subjects.map(({ kind, name, namespace }) =>
    kind === "ServiceAccount"
      ? `User system:serviceaccount:${namespace || metadata.namespace}:${name}`
      : `${kind} ${name}`,
  );
  return [`User ${username}`, ...groups.map((group) => `Group ${group}`)].some((name) => names.includes(name));
}

function covers(rule: PolicyRule, permission: Permission): boolean {
  const { verbs = [], apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] } = rule;
  const lists = (values: readonly string[], ...wanted: string[]) =>
    ["*", ...wanted].some((one) => values.includes(one));
  if (!lists(verbs, permission.verb)) return false;
  if ("path" in permission) {
    const { path } = permission;
    return nonResourceURLs.some((url) => (url.endsWith("*") ? path.startsWith(url.slice(0, -1)) : url === path));
  }
  const { group, resource, name } = permission;
  const isNamed = resourceNames.length === 0 || (name !== undefined && resourceNames.includes(name));
  return isNamed && lists(apiGroups, group) && lists(resources, resource, resource.replace(/^[^/]+\//, "*/"));
}

/** Returns all individual permissions that an RBAC rule grants. */
export function permissionsOf(rule: PolicyRule): readonly Permission[] {
  const { verbs = [], apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] } = rule;
  const names = resourceNames.length === 0 ? [{}] : resourceNames.map((name) => ({ name }));
  return verbs.flatMap((verb) => [
    ...apiGroups.flatMap((group) =>
      resources.flatMap((resource) => names.map((name) => ({ verb, group, resource, ...name }))),
    ),
    ...nonResourceURLs.map((path) => ({ verb, path })),
  ]);
}
