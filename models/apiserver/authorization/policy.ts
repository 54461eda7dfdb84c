/** The built-in roles and bindings (kubernetes plugin/pkg/auth/authorizer/rbac/bootstrappolicy). */
import type { ResourceName } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { aggregatedRules, CLUSTER_ROLES, RBAC_GROUP, type Role } from "../../machinery/rbac.ts";
import { AUTOUPDATE_ANNOTATION, BOOTSTRAPPING_LABEL } from "../../machinery/well-known.ts";
import { POLICY } from "./policy.generated.ts";

export function isBuiltIn({ metadata }: KubeObject): boolean {
  return metadata.labels?.[BOOTSTRAPPING_LABEL] !== undefined;
}

/**
 * Returns the built-in roles and bindings, grouped by resource. The table is parsed on each call and not in advance,
 * because most clusters never need it.
 */
export function builtInPolicy(): ReadonlyMap<ResourceName, readonly KubeObject[]> {
  const policy = new Map<ResourceName, KubeObject[]>();
  for (const line of POLICY.trim().split("\n")) {
    const [kind, { metadata, ...content }] = JSON.parse(line) as [string, KubeObject];
    const labels = { [BOOTSTRAPPING_LABEL]: "rbac-defaults", ...metadata.labels };
    const annotations = { [AUTOUPDATE_ANNOTATION]: "true", ...metadata.annotations };
    const object = { ...content, kind, apiVersion: `${RBAC_GROUP}/v1`, metadata: { ...metadata, labels, annotations } };
    const resource = `${kind.toLowerCase()}s.${RBAC_GROUP}`;
    policy.set(resource, [...(policy.get(resource) ?? []), object]);
  }
  const roles: Role[] = policy.get(CLUSTER_ROLES)!;
  // Aggregate in this order, because `edit` includes `view`, and `admin` includes `edit`.
  for (const name of ["view", "edit", "admin"]) {
    const at = roles.findIndex(({ metadata }) => metadata.name === name);
    roles[at] = { ...roles[at]!, rules: aggregatedRules(roles[at]!, roles) };
  }
  return policy;
}
