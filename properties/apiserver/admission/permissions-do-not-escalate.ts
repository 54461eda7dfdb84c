import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  type PolicyRule,
  RBAC_GROUP,
  ROLE_BINDINGS,
  ROLES,
} from "../../../models/machinery/rbac.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { same } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { lackOf, permissionsOf, rulesOf } from "./rbac.ts";
import { type Check, checkedBy, type Known, type Write } from "./writes.ts";

const EVERYTHING: PolicyRule = { verbs: ["*"], apiGroups: ["*"], resources: ["*"], nonResourceURLs: ["*"] };

export const ESCALATION: Check = {
  plugins: [],
  resources: [ROLES, CLUSTER_ROLES, ROLE_BINDINGS, CLUSTER_ROLE_BINDINGS],
  refusal: /attempting to grant RBAC permissions|must have cluster-admin privileges/,
  violationOf(write, known) {
    const { request, user, old, asked } = write;
    if (user.groups.includes("system:nodes")) return undefined;
    if (old !== null && same(contentOf(old), contentOf(asked))) return null;
    const namespace = [ROLES, ROLE_BINDINGS].includes(request.resource) ? request.namespace : "";
    const may = (verb: string, kind: string, name: string) => {
      const permission = { verb, group: RBAC_GROUP, resource: kind === "Role" ? "roles" : "clusterroles" };
      return lackOf(known, user, namespace, name === "" ? permission : { ...permission, name }) === null;
    };
    if (asked.roleRef !== undefined) {
      if (may("bind", asked.roleRef.kind, asked.roleRef.name)) return null;
      const rules = rulesOf(known, asked.roleRef, namespace);
      return rules === undefined ? "its role does not exist" : excessOf(write, known, namespace, rules);
    }
    if (may("escalate", asked.kind, request.name)) return null;
    // An aggregation rule can gather any rule.
    const gathered = (asked.aggregationRule ?? old?.aggregationRule) ? [EVERYTHING] : [];
    return excessOf(write, known, namespace, [...(asked.rules ?? []), ...gathered]);
  },
};

export const permissionsDoNotEscalate: ClusterProperty = {
  id: "apiserver/admission/permissions-do-not-escalate",
  summary:
    "A user may write a role or a binding exactly if they hold all that it grants, or may `escalate` or `bind` that role.",
  source:
    "kubernetes reference, Using RBAC Authorization: Privilege escalation prevention; pkg/registry/rbac/*/policybased",
  ...checkedBy(ESCALATION),
};

function excessOf({ user }: Write, known: Known, namespace: string, rules: readonly PolicyRule[]): string | null {
  const lacks = rules.flatMap(permissionsOf).map((permission) => lackOf(known, user, namespace, permission));
  return lacks.find((lack) => lack !== null) ?? null;
}

/**
 * Returns the parts of a role or binding whose change triggers the escalation check. An update that changes only owners
 * and finalizers is not checked. The API group of a subject is omitted, because it has a default.
 */
function contentOf({ metadata, rules, aggregationRule, subjects }: Value): readonly Value[] {
  const names = (subjects ?? []).map(({ kind, name, namespace }: Value) => [kind, name, namespace]);
  return [metadata.labels ?? {}, metadata.annotations ?? {}, rules ?? [], aggregationRule, names];
}
