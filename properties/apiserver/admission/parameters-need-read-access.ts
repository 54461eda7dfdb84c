import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { lackOf } from "./rbac.ts";
import { checkedBy, registered } from "./writes.ts";

const PHASES = ["validating", "mutating"];

/**
 * Checks that a user may name parameters in an admission policy or binding only with permission to read them. The
 * property covers new policies and bindings whose parameters are ConfigMaps, and bindings whose policy has no
 * parameters or is missing.
 */
export const parametersNeedReadAccess: ClusterProperty = {
  id: "apiserver/admission/parameters-need-read-access",
  summary: "A user may name parameters in a new admission policy or binding exactly if they may read them.",
  source: "kubernetes pkg/registry/admissionregistration/*/authz.go",
  ...checkedBy({
    plugins: [],
    resources: PHASES.flatMap((phase) =>
      [`${phase}admissionpolicies`, `${phase}admissionpolicybindings`].map(registered),
    ),
    verb: "create",
    refusal: /permission on (all objects of the referenced paramKind|the object referenced by paramRef)/,
    violationOf({ request, user, asked }, known) {
      const { paramKind, paramRef, policyName } = asked.spec;
      if (paramKind === undefined && paramRef === undefined) return null;
      const kind =
        paramKind ?? known.get(request.resource.replace("policybindings", "policies"), policyName)?.spec.paramKind;
      if (kind !== undefined && (kind.apiVersion !== "v1" || kind.kind !== "ConfigMap")) return undefined;
      // A policy that comes later may have parameters of any kind.
      const objects = kind === undefined ? { group: "*", resource: "*" } : { group: "", resource: "configmaps" };
      const { name, namespace = "" } = paramRef ?? { name: "*" };
      return lackOf(known, user, namespace, name ? { ...objects, verb: "get", name } : { ...objects, verb: "list" });
    },
  }),
};
