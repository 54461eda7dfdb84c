/** The kinds of rbac.authorization.k8s.io/v1, and the aggregation of roles. */
import { canonicalJson } from "../kernel/equality.ts";
import type { KubeObject, LabelSelector } from "./kinds/index.ts";
import { matchesLabels, selectorOf } from "./selectors.ts";

export const RBAC_GROUP = "rbac.authorization.k8s.io";
export const ROLES = `roles.${RBAC_GROUP}`;
export const ROLE_BINDINGS = `rolebindings.${RBAC_GROUP}`;
export const CLUSTER_ROLES = `clusterroles.${RBAC_GROUP}`;
export const CLUSTER_ROLE_BINDINGS = `clusterrolebindings.${RBAC_GROUP}`;

export interface PolicyRule {
  readonly verbs?: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
}

/** A Role or a ClusterRole. */
export interface Role extends KubeObject {
  readonly rules?: readonly PolicyRule[] | null;
  /** The selectors of the roles whose rules this role aggregates. Only a ClusterRole has this field. */
  readonly aggregationRule?: { readonly clusterRoleSelectors?: readonly LabelSelector[] };
}

export interface Subject {
  readonly kind: string;
  readonly apiGroup?: string;
  readonly name: string;
  readonly namespace?: string;
}

export interface RoleRef {
  readonly apiGroup?: string;
  readonly kind: string;
  readonly name: string;
}

/** A RoleBinding or a ClusterRoleBinding. */
export interface RoleBinding extends KubeObject {
  readonly subjects?: readonly Subject[];
  readonly roleRef: RoleRef;
}

/**
 * The rules that a role with an aggregation rule gets: for each selector, those of the selected roles in the order of
 * their names, each rule once (kubernetes pkg/controller/clusterroleaggregation).
 */
export function aggregatedRules({ metadata, aggregationRule }: Role, roles: readonly Role[]): readonly PolicyRule[] {
  const others = roles
    .filter((role) => role.metadata.name !== metadata.name)
    .toSorted((one, two) => (one.metadata.name < two.metadata.name ? -1 : 1));
  const rules = (aggregationRule?.clusterRoleSelectors ?? [])
    .flatMap((selector) => others.filter((role) => matchesLabels(selectorOf(selector), role.metadata.labels)))
    .flatMap((role) => role.rules ?? []);
  return [...new Map(rules.map((rule) => [canonicalJson(rule), rule])).values()];
}
