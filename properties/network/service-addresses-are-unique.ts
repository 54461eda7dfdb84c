import type { Service } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, clusterLedgerOf } from "../cluster/ledger.ts";

/**
 * Checks that no two services share a cluster IP or a node port. A single service may not have the same node port
 * twice, either.
 */
export const serviceAddressesAreUnique: ClusterProperty = {
  id: "network/service-addresses-are-unique",
  kind: "always",
  components: "cluster",
  summary: "No two services share a ClusterIP, or a node port of one protocol; health check ports count.",
  source: "kubernetes pkg/registry/core/service; kubernetes#37488, #43233, #54885, #64466",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const holders = new Map<string, string>();
    ledger.on<Service>("services", ({ key, before, after, revision }: Change<Service>) => {
      for (const item of before === null ? [] : itemsOf(before)) if (holders.get(item) === key) holders.delete(item);
      if (after === null) return;
      const items = itemsOf(after);
      const twice = items.find((item, at) => items.indexOf(item) !== at);
      if (twice !== undefined) context.violate(`service ${key} has ${twice} twice`, { revision });
      for (const item of items) {
        const other = holders.get(item);
        if (other !== undefined && other !== key)
          context.violate(`services ${other} and ${key} both have ${item}`, { revision });
        holders.set(item, key);
      }
    });
    return ledger.with();
  },
};

/** The addresses and ports of a service, in words. The health check port is a TCP port. */
function itemsOf({ spec }: Service): readonly string[] {
  const { clusterIP = "", ports = [], healthCheckNodePort = 0, type } = spec;
  const items = clusterIP === "" || clusterIP === "None" || type === "ExternalName" ? [] : [`the address ${clusterIP}`];
  for (const { protocol = "TCP", nodePort = 0 } of ports)
    if (nodePort !== 0) items.push(`the node port ${nodePort}/${protocol}`);
  return healthCheckNodePort === 0 ? items : [...items, `the node port ${healthCheckNodePort}/TCP`];
}
