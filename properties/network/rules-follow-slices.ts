import type { EndpointSlice, Service } from "../../models/machinery/kinds/index.ts";
import type { ProxyState } from "../../models/proxy/types.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf, objectsAt } from "../cluster/ledger.ts";
import { keyOf } from "../cluster/objects.ts";
import { wrongRules } from "./rules-match-the-view.ts";
import { isProxied, wantedEndpoints } from "./wanted-rules.ts";

/** The time that a change may take to reach a proxy when no fault is active. */
const DELIVERY_US = 100_000;

/** Checks that each proxy's rules eventually match the stored services and EndpointSlices. */
export const rulesFollowSlices: ClusterProperty = {
  id: "network/rules-follow-slices",
  kind: "eventually",
  components: "cluster",
  summary: "A proxy's rules are what services and EndpointSlices make them.",
  source: "kubernetes pkg/proxy/topology.go, CategorizeEndpoints",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const wrongAt = (proxy: ProxyState, revision: number) =>
      wrongRules(proxy, (resource) =>
        [...(objectsAt(ledger, resource, revision) ?? ledger.all(resource)).values()].map(({ object }) => object),
      );
    return ledger.with({
      pending() {
        for (const { id, status, state } of context.processes) {
          if (status !== "up" || state.kind !== "proxy") continue;
          const why = wrongRules(state, (resource) => ledger.objects(resource));
          if (why === null) continue;
          // A pod that keeps failing keeps changing a slice, and the proxy waits between two syncs.
          const sinceUs = context.now() - state.config.minSyncUs - DELIVERY_US;
          const isBehind = ledger
            .changesBetween("endpointslices", 0, ledger.revision)
            .some(({ atUs, revision }) => atUs >= sinceUs && wrongAt(state, revision - 1) === null);
          if (!isBehind) return `${id}: ${why}`;
        }
        return null;
      },
      exemptions: () =>
        ledger
          .objects<Service>("services")
          .filter((service) => isProxied(service) && isAmbiguous(ledger, service))
          .map((service) => ({ object: `Service ${keyOf(service)}`, reason: "two endpoints have one address" })),
    });
  },
};

/** Whether equally usable endpoints share an address, as happens after a node has got another node's old pod CIDR. */
function isAmbiguous(ledger: ClusterLedger, service: Service): boolean {
  const slices = ledger
    .objects<EndpointSlice>("endpointslices")
    .filter((one) => serviceOfSlice(one) === keyOf(service));
  return (service.spec.ports ?? []).some((port) => Object.values(wantedEndpoints(slices, port, "", "")).includes(null));
}
