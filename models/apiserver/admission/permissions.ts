/**
 * Authorization checks that need the object of a request. The real API server performs them in its handlers and
 * registries.
 */
import type { ApiRequest, Status } from "../../machinery/api.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { withoutMeta } from "../../machinery/meta.ts";
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  RBAC_GROUP,
  ROLE_BINDINGS,
  ROLES,
  type Role,
  type RoleBinding,
} from "../../machinery/rbac.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { forbidden, notFound } from "../../machinery/status.ts";
import { delegatedUserOf, MASTERS_GROUP, type UserInfo } from "../../machinery/users.ts";
import { accessRefusal, decideAccess, rulesOfRole } from "../authorization/authorizer.ts";
import { escalationOf } from "../authorization/escalation.ts";
import { ALL_RULES } from "../authorization/rules.ts";
import type { AdmissionContext, AdmissionPlugin } from "../strategy.ts";

/**
 * Checks two authorization rules. An apply or an update that creates its object also needs the verb `create` (apiserver
 * endpoints/handlers/update.go, withAuthorization). Users cannot grant permissions that they do not hold (kubernetes
 * pkg/registry/rbac, policybased).
 */
export const permissions: AdmissionPlugin = {
  name: "Permissions",
  validate(context, request, object, old) {
    const user = delegatedUserOf(request);
    if (user === undefined || object === null || user.groups.includes(MASTERS_GROUP)) return null;
    return createRefusal(context, user, request) ?? grantRefusal(context, user, request, object, old);
  },
};

function createRefusal(context: AdmissionContext, user: UserInfo, request: ApiRequest): Status | null {
  if (request.verb !== "create" || request.instead === undefined) return null;
  const { namespace, name } = request.instead;
  const { group } = resourceNamed(request.resource);
  const resource = request.resource.split(".")[0]!;
  return accessRefusal(context, user, { verb: "create", group, resource, namespace, name });
}

function grantRefusal(
  context: AdmissionContext,
  user: UserInfo,
  request: ApiRequest,
  object: KubeObject,
  old: KubeObject | null,
): Status | null {
  const { resource } = request;
  const isRole = resource === ROLES || resource === CLUSTER_ROLES;
  if (!isRole && resource !== ROLE_BINDINGS && resource !== CLUSTER_ROLE_BINDINGS) return null;
  if (old !== null && deepEqual(withoutCollectorFields(object), withoutCollectorFields(old))) return null;
  const { name, namespace = "" } = object.metadata;
  const may = (verb: string, kind: string, role: string) =>
    decideAccess(context, user, { verb, group: RBAC_GROUP, resource: `${kind.toLowerCase()}s`, namespace, name: role })
      .allowed;
  const refuse = (why: string | null) => (why === null ? null : forbidden(resource, name, why));
  if (!isRole) {
    const { roleRef } = object as RoleBinding;
    if (may("bind", roleRef.kind, roleRef.name)) return null;
    const rules = rulesOfRole(context, roleRef, namespace);
    // The real message, too, has the resource of the binding with the name of the role.
    return rules === null ? notFound(resource, roleRef.name) : refuse(escalationOf(context, user, namespace, rules));
  }
  // A create has no name in its path, so a rule with names does not allow it.
  if (may("escalate", object.kind, request.verb === "create" && request.instead === undefined ? "" : name)) return null;
  const why = escalationOf(context, user, namespace, (object as Role).rules ?? []);
  const aggregates = [object, old].some((role) => (role as Role | null)?.aggregationRule !== undefined);
  if (why !== null || !aggregates || escalationOf(context, user, namespace, ALL_RULES) === null) return refuse(why);
  return refuse("must have cluster-admin privileges to use the aggregationRule");
}

/**
 * Returns the object without the metadata that the garbage collector changes. An update of a role or a binding that
 * changes only its owner references and finalizers skips the escalation check (pkg/registry/rbac/helpers.go).
 */
function withoutCollectorFields(object: KubeObject): KubeObject {
  return withoutMeta(object, "ownerReferences", "finalizers", "managedFields", "resourceVersion");
}
