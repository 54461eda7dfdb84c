import { mapEntries, mapGet } from "../../models/kernel/index.ts";
import type { Endpoint, Node, Service } from "../../models/machinery/kinds/index.ts";
import { ZONE_LABEL } from "../../models/machinery/well-known.ts";
import type { PortRule, ProxyState } from "../../models/proxy/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type SliceLedger, sliceLedgerOf } from "./slices.ts";
import { isProxied, nearest, usableOf } from "./wanted-rules.ts";

/** Computes the endpoints again in the simplest way, and compares. */
export const rulesFollowSlices: ClusterProperty = {
  id: "network/rules-follow-slices",
  kind: "eventually",
  summary: "A proxy's rules are what services and EndpointSlices make them.",
  source: "kubernetes pkg/proxy/topology.go, CategorizeEndpoints",
  monitor(context) {
    const slices = sliceLedgerOf(context);
    return slices.ledger.with({
      pending() {
        for (const { id, status, state } of context.processes) {
          if (status !== "up" || state?.kind !== "proxy") continue;
          const why = whyDifferent(slices, state);
          if (why !== null) return `${id}: ${why}`;
        }
        return null;
      },
    });
  },
};

function whyDifferent(slices: SliceLedger, { kernel, config }: ProxyState): string | null {
  const services = slices.ledger.all<Service>("services");
  for (const [key, { object }] of services) {
    const { ports = [] } = object.spec;
    const rules = mapGet(kernel.rules, key) ?? [];
    if (!isProxied(object)) {
      if (rules.length > 0) return `it has rules for ${key}, which it should not serve`;
      continue;
    }
    if (rules.length !== ports.length) return `it has rules for ${rules.length} of ${ports.length} ports of ${key}`;
    for (const rule of rules) {
      const { cluster, local } = wantedOf(slices, key, rule, config.node);
      const usesCluster = !rule.internalLocal || rule.nodePort !== 0;
      if (usesCluster && ips(rule.cluster) !== cluster)
        return `${key} goes to ${ips(rule.cluster)}, but should go to ${cluster}`;
      const isExternal = rule.nodePort !== 0 || rule.externalIPs.length + rule.loadBalancerIPs.length > 0;
      if ((rule.internalLocal || (rule.externalLocal && isExternal)) && ips(rule.local) !== local)
        return `${key} goes to ${ips(rule.local)} on its node, but should go to ${local}`;
    }
  }
  for (const [key] of mapEntries(kernel.rules)) if (!services.has(key)) return `it has rules for ${key}, which is gone`;
  return null;
}

function ips(targets: readonly { readonly ip: string }[]): string {
  return [...new Set(targets.map(({ ip }) => ip))].sort().join(", ");
}

/** The ready endpoints, restricted to the nearest ones; if there are none, those that serve while they terminate. */
function wantedOf(slices: SliceLedger, service: string, { portName, protocol }: PortRule, node: string) {
  const endpoints = slices.endpointsAt(service, Number.MAX_SAFE_INTEGER, portName, protocol) ?? [];
  const own = endpoints.filter(({ nodeName }) => nodeName === node);
  const zone = slices.ledger.get<Node>("nodes", node)?.object.metadata.labels?.[ZONE_LABEL] ?? "";
  const addresses = (some: readonly Endpoint[]) => ips(some.map(({ addresses: [ip = ""] }) => ({ ip })));
  return {
    cluster: addresses(usableOf(endpoints, (ready) => nearest(ready, node, zone))),
    local: addresses(usableOf(own)),
  };
}
