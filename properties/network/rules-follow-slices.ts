import { type Micros, mapEntries, mapGet } from "../../models/kernel/index.ts";
import type { EndpointSlice, Node, Service } from "../../models/machinery/kinds/index.ts";
import { ZONE_LABEL } from "../../models/machinery/well-known.ts";
import type { PortRule, ProxyState } from "../../models/proxy/types.ts";
import type { Exemption } from "../../src/engine/checkers/property.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf, objectsAt } from "../cluster/ledger.ts";
import { isProxied, wantedEndpoints } from "./wanted-rules.ts";

/** The time that a change may take to reach a proxy when no fault is active. */
const DELIVERY_US = 100_000;

/**
 * Checks that each proxy's rules eventually match the stored services and EndpointSlices. The property computes the
 * endpoints independently, in the simplest way.
 */
export const rulesFollowSlices: ClusterProperty = {
  id: "network/rules-follow-slices",
  kind: "eventually",
  summary: "A proxy's rules are what services and EndpointSlices make them.",
  source: "kubernetes pkg/proxy/topology.go, CategorizeEndpoints",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const proxies = () =>
      context.processes.flatMap(({ id, status, state }) =>
        status === "up" && state?.kind === "proxy" ? [{ id, state }] : [],
      );
    return ledger.with({
      pending() {
        const present = presentSlices(ledger);
        for (const { id, state } of proxies()) {
          const why = whyDifferent(ledger, state, present);
          if (why === null) continue;
          // A pod that keeps failing keeps changing a slice, and the proxy waits between two syncs.
          const earlier = slicesSince(ledger, context.now() - state.config.minSyncUs - DELIVERY_US);
          if (earlier.every((slices) => whyDifferent(ledger, state, slices) !== null)) return `${id}: ${why}`;
        }
        return null;
      },
      exemptions: () =>
        ambiguous(
          ledger,
          proxies().map(({ state }) => state),
        ),
    });
  },
};

function presentSlices(ledger: ClusterLedger): readonly EndpointSlice[] {
  return [...ledger.all<EndpointSlice>("endpointslices").values()].map(({ object }) => object);
}

/** Returns the list of all EndpointSlices as it was before each change to a slice since `sinceUs`. */
function slicesSince(ledger: ClusterLedger, sinceUs: Micros): readonly (readonly EndpointSlice[])[] {
  return ledger
    .changesBetween("endpointslices", 0, ledger.revision)
    .filter(({ atUs }) => atUs >= sinceUs)
    .flatMap(({ revision }) => objectsAt(ledger, "endpointslices", revision - 1) ?? [])
    .map((slices) => [...slices.values()].map(({ object }) => object as EndpointSlice));
}

function whyDifferent(
  ledger: ClusterLedger,
  { kernel, config }: ProxyState,
  slices: readonly EndpointSlice[],
): string | null {
  const services = ledger.all<Service>("services");
  for (const [key, { object }] of services) {
    const { ports = [] } = object.spec;
    const rules = mapGet(kernel.rules, key) ?? [];
    if (!isProxied(object)) {
      if (rules.length > 0) return `it has rules for ${key}, which it should not serve`;
      continue;
    }
    if (rules.length !== ports.length) return `it has rules for ${rules.length} of ${ports.length} ports of ${key}`;
    for (const rule of rules) {
      const wanted = wantedOf(ledger, slices, rule, config.node);
      if (wanted === null) continue;
      const [cluster, local] = [rule.cluster, rule.local].map((targets) => ips(targets.map(({ ip }) => ip)));
      const usesCluster = !rule.internalLocal || rule.nodePort !== 0;
      if (usesCluster && cluster !== wanted.cluster)
        return `${key} goes to ${cluster}, but should go to ${wanted.cluster}`;
      const isExternal = rule.nodePort !== 0 || rule.externalIPs.length + rule.loadBalancerIPs.length > 0;
      if ((rule.internalLocal || (rule.externalLocal && isExternal)) && local !== wanted.local)
        return `${key} goes to ${local} on its node, but should go to ${wanted.local}`;
    }
  }
  for (const [key] of mapEntries(kernel.rules)) if (!services.has(key)) return `it has rules for ${key}, which is gone`;
  return null;
}

function ips(addresses: readonly string[]): string {
  return [...new Set(addresses)].sort().join(", ");
}

/**
 * Returns the endpoint IPs that a rule on this node must have, for the traffic policies Cluster and Local. Returns null
 * if equally usable endpoints on two nodes share an address, as happens after a node has been given another node's old
 * pod CIDR.
 */
function wantedOf(
  ledger: ClusterLedger,
  all: readonly EndpointSlice[],
  { service, portName: name, protocol, port }: PortRule,
  node: string,
) {
  const slices = all.filter((slice) => serviceOfSlice(slice) === service);
  const zone = ledger.get<Node>("nodes", node)?.object.metadata.labels?.[ZONE_LABEL] ?? "";
  const wanted = wantedEndpoints(slices, { name, protocol, port }, node, zone);
  const addresses = (targets: readonly string[]) => ips(targets.map((target) => target.split(":")[0]!));
  return wanted && { cluster: addresses(wanted.cluster), local: addresses(wanted.local) };
}

/**
 * Returns exemptions for the services in which two equally usable endpoints share an address, so that it is undefined
 * which of them a proxy uses.
 */
function ambiguous(ledger: ClusterLedger, proxies: readonly ProxyState[]): readonly Exemption[] {
  const slices = presentSlices(ledger);
  const services = proxies.flatMap(({ kernel, config }) =>
    mapEntries(kernel.rules)
      .filter(([, rules]) => rules.some((rule) => wantedOf(ledger, slices, rule, config.node) === null))
      .map(([key]) => key),
  );
  return [...new Set(services)].map((key) => ({ object: `Service ${key}`, reason: "two endpoints have one address" }));
}
