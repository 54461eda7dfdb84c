import type { Service } from "../../models/machinery/kinds/index.ts";
import { LOAD_BALANCER_FINALIZER } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { hasFinalizer, isDeleting, keyOf } from "../cluster/objects.ts";
import { ingressOf } from "./targets.ts";

/**
 * Checks that a service of type LoadBalancer gets an external address and the cleanup finalizer. A service with a
 * `loadBalancerClass` belongs to another controller, and is not checked.
 */
export const loadBalancersFollowServices: ClusterProperty = {
  id: "network/load-balancers-follow-services",
  kind: "eventually",
  components: "cluster",
  judges: ["service-lb-controller"],
  summary:
    "A service of type LoadBalancer has an external address and the cleanup finalizer; no other one is held by it.",
  source: "kubernetes staging/src/k8s.io/cloud-provider/controllers/service/controller.go, syncLoadBalancerIfNeeded",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        for (const { object } of ledger.all<Service>("services").values()) {
          const why = wrongLoadBalancer(object);
          if (why !== null) return why;
        }
        return null;
      },
    });
  },
};

/** Describes what the controller of load balancers has yet to do for a service, or returns null. */
export function wrongLoadBalancer(service: Service): string | null {
  const { type, loadBalancerClass } = service.spec;
  const isWanted = type === "LoadBalancer" && loadBalancerClass === undefined && !isDeleting(service);
  if (hasFinalizer(service, LOAD_BALANCER_FINALIZER) !== isWanted)
    return `service ${keyOf(service)} ${isWanted ? "lacks" : "still has"} the finalizer of load balancers`;
  return isWanted && ingressOf(service).length === 0 ? `service ${keyOf(service)} has no load balancer` : null;
}
