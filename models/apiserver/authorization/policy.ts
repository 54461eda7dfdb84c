/** The built-in roles and bindings (kubernetes plugin/pkg/auth/authorizer/rbac/bootstrappolicy). */
import type { ResourceName } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { aggregatedRules, CLUSTER_ROLES, RBAC_GROUP, type Role } from "../../machinery/rbac.ts";
import { AUTOUPDATE_ANNOTATION, BOOTSTRAPPING_LABEL } from "../../machinery/well-known.ts";
import type { ObjectReader } from "./authorizer.ts";
import { POLICY } from "./policy.generated.ts";

type Policy = ReadonlyMap<ResourceName, readonly KubeObject[]>;

let parsed: Policy | undefined;

/** The objects by their resource. The table is read on first use, because most clusters never need it. */
export function builtInPolicy(): Policy {
  parsed ??= parsePolicy();
  return parsed;
}

export function isBuiltIn({ metadata }: KubeObject): boolean {
  return metadata.labels?.[BOOTSTRAPPING_LABEL] !== undefined;
}

function parsePolicy(): Policy {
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
  // Each of them includes the one before.
  for (const name of ["view", "edit", "admin"]) {
    const at = roles.findIndex(({ metadata }) => metadata.name === name);
    roles[at] = { ...roles[at]!, rules: aggregatedRules(roles[at]!, roles) };
  }
  return policy;
}

/** The objects of a cluster that does not store the built-in roles and bindings, with those. */
export function withBuiltInPolicy(stored: ObjectReader): ObjectReader {
  const builtIn = (resource: ResourceName, namespace: string) =>
    (builtInPolicy().get(resource) ?? []).filter(
      ({ metadata }) => namespace === "" || metadata.namespace === namespace,
    );
  return {
    get: (resource, namespace, name) =>
      stored.get(resource, namespace, name) ??
      builtIn(resource, namespace).find(({ metadata }) => metadata.name === name) ??
      null,
    list: (resource, namespace) => [...stored.list(resource, namespace), ...builtIn(resource, namespace)],
  };
}
