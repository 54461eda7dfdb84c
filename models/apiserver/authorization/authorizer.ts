/**
 * The RBAC authorizer, which decides requests by roles and role bindings (kubernetes plugin/pkg/auth/authorizer/rbac,
 * pkg/registry/rbac/validation).
 */
import type { ResourceName, Status } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  type PolicyRule,
  RBAC_GROUP,
  ROLE_BINDINGS,
  ROLES,
  type Role,
  type RoleBinding,
  type RoleRef,
  type Subject,
} from "../../machinery/rbac.ts";
import { failure } from "../../machinery/status.ts";
import { accountUserName, MASTERS_GROUP, NODES_GROUP, type UserInfo } from "../../machinery/users.ts";
import { type Access, ruleAllows } from "./rules.ts";

/** Read access to the objects of a cluster. `AdmissionContext` satisfies this interface. */
export interface ObjectReader {
  get(resource: ResourceName, namespace: string, name: string): KubeObject | null;
  /** Lists the objects of a resource in a namespace, or in all namespaces if `namespace` is empty. */
  list(resource: ResourceName, namespace: string): readonly KubeObject[];
}

export interface Decision {
  readonly allowed: boolean;
  /** The reason for the decision: the binding that allows the access, or the roles that are missing. May be empty. */
  readonly reason: string;
}

/** Decides whether a user is authorized for an access, and gives the reason. */
export function decideAccess(objects: ObjectReader, user: UserInfo, access: Access): Decision {
  if (user.groups.includes(MASTERS_GROUP)) return { allowed: true, reason: "" };
  const allows = (rule: PolicyRule) => ruleAllows(rule, access);
  if (nodeRules(objects, user).some(allows)) return { allowed: true, reason: "" };
  const grants = grantsOf(objects, user, "path" in access ? "" : (access.namespace ?? ""));
  const grant = grants.find(({ rules }) => rules?.some(allows));
  if (grant !== undefined) return { allowed: true, reason: `RBAC: allowed by ${describeGrant(grant)}` };
  const errors = errorsOf(grants);
  return { allowed: false, reason: errors === "" ? "" : `RBAC: ${errors}` };
}

/** The rules that a user holds in a namespace or, if that is empty, in the whole cluster. `errors` names missing roles. */
export function rulesOf(
  objects: ObjectReader,
  user: UserInfo,
  namespace: string,
): { readonly rules: readonly PolicyRule[]; readonly errors: string } {
  const grants = grantsOf(objects, user, namespace);
  return { rules: grants.flatMap(({ rules }) => rules ?? []), errors: errorsOf(grants) };
}

/** Returns the rules of the role that a binding refers to, or null if the role does not exist. */
export function rulesOfRole(objects: ObjectReader, ref: RoleRef, namespace: string): readonly PolicyRule[] | null {
  const role = ref.kind === "Role" ? objects.get(ROLES, namespace, ref.name) : objects.get(CLUSTER_ROLES, "", ref.name);
  return role === null ? null : ((role as Role).rules ?? []);
}

/**
 * Returns the rules of the ClusterRole `system:node` for a kubelet, and no rules for other users. The rules apply to
 * all objects, whereas the real node authorizer limits them to the objects of the kubelet's pods.
 */
function nodeRules(objects: ObjectReader, { username, groups }: UserInfo): readonly PolicyRule[] {
  if (!username.startsWith("system:node:") || !groups.includes(NODES_GROUP)) return [];
  return rulesOfRole(objects, { kind: "ClusterRole", name: "system:node" }, "") ?? [];
}

/** A binding that applies to a user. */
interface Grant {
  readonly binding: RoleBinding;
  readonly subject: Subject;
  /** The rules of the binding's role, or null if the role does not exist. */
  readonly rules: readonly PolicyRule[] | null;
}

function grantsOf(objects: ObjectReader, user: UserInfo, namespace: string): readonly Grant[] {
  const local = namespace === "" ? [] : objects.list(ROLE_BINDINGS, namespace);
  const grants: Grant[] = [];
  for (const binding of objects.list(CLUSTER_ROLE_BINDINGS, "").concat(local) as RoleBinding[]) {
    const home = binding.metadata.namespace ?? "";
    const subject = binding.subjects?.find((one) => isSubject(user, one, home));
    if (subject !== undefined) grants.push({ binding, subject, rules: rulesOfRole(objects, binding.roleRef, home) });
  }
  return grants;
}

/**
 * Whether a user matches a subject of a binding. A service account subject without a namespace is taken to be in
 * `home`, the binding's namespace.
 */
function isSubject({ username, groups }: UserInfo, { kind, name, namespace }: Subject, home: string): boolean {
  if (kind === "User") return name === username;
  if (kind === "Group") return groups.includes(name);
  return kind === "ServiceAccount" && accountUserName({ namespace: namespace || home, name }) === username;
}

function describeGrant({ binding: { metadata, roleRef }, subject }: Grant): string {
  const { name, namespace = "" } = metadata;
  const binding =
    namespace === "" ? `ClusterRoleBinding ${quote(name)}` : `RoleBinding ${quote(`${name}/${namespace}`)}`;
  const who = subject.kind === "ServiceAccount" ? `${subject.name}/${subject.namespace || namespace}` : subject.name;
  return `${binding} of ${roleRef.kind} ${quote(roleRef.name)} to ${subject.kind} ${quote(who)}`;
}

function errorsOf(grants: readonly Grant[]): string {
  const missing = grants
    .filter(({ rules }) => rules === null)
    .map(({ binding: { roleRef } }) => `${roleRef.kind.toLowerCase()}.${RBAC_GROUP} ${quote(roleRef.name)} not found`);
  const errors = [...new Set(missing)];
  return errors.length > 1 ? `[${errors.join(", ")}]` : (errors[0] ?? "");
}

/**
 * Returns the 403 Forbidden status if the user is not authorized for the access, or null (apiserver
 * endpoints/handlers/responsewriters/errors.go).
 */
export function accessRefusal(objects: ObjectReader, user: UserInfo, access: Access): Status | null {
  const { allowed, reason } = decideAccess(objects, user, access);
  if (allowed) return null;
  const cannot = `User ${quote(user.username)} cannot ${access.verb}`;
  const why = reason === "" ? "" : `: ${reason}`;
  if ("path" in access) return failure("Forbidden", 403, `forbidden: ${cannot} path ${quote(access.path)}${why}`, {});
  const { group, resource, subresource = "", namespace = "", name = "" } = access;
  const kind = group === "" ? resource : `${resource}.${group}`;
  const part = subresource === "" ? resource : `${resource}/${subresource}`;
  const scope = namespace === "" ? "at the cluster scope" : `in the namespace ${quote(namespace)}`;
  const what = name === "" ? kind : `${kind} ${quote(name)}`;
  const message = `${what} is forbidden: ${cannot} resource ${quote(part)} in API group ${quote(group)} ${scope}${why}`;
  return failure("Forbidden", 403, message, { name, kind });
}

function quote(text: string): string {
  return JSON.stringify(text);
}
