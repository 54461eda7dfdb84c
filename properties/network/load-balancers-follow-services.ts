import type { Service } from "../../models/machinery/kinds/index.ts";
import { LOAD_BALANCER_FINALIZER } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { hasFinalizer, isDeleting } from "../cluster/objects.ts";
import { ingressOf } from "./targets.ts";

/**
 * Checks that a service of type LoadBalancer gets an external address and the cleanup finalizer. A service with a
 * `loadBalancerClass` belongs to another controller, and is not checked.
 */
export const loadBalancersFollowServices: ClusterProperty = {
  id: "network/load-balancers-follow-services",
  kind: "eventually",
  summary:
    "A service of type LoadBalancer has an external address and the cleanup finalizer; no other one is held by it.",
  source: "kubernetes staging/src/k8s.io/cloud-provider/controllers/service/controller.go, syncLoadBalancerIfNeeded",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        for (const { key, object } of ledger.all<Service>("services").values()) {
          const { type, loadBalancerClass } = object.spec;
          const isWanted = type === "LoadBalancer" && loadBalancerClass === undefined && !isDeleting(object);
          if (hasFinalizer(object, LOAD_BALANCER_FINALIZER) !== isWanted)
            return `service ${key} ${isWanted ? "lacks" : "still has"} the finalizer of load balancers`;
          if (isWanted && ingressOf(object).length === 0) return `service ${key} has no load balancer`;
        }
        return null;
      },
    });
  },
};
