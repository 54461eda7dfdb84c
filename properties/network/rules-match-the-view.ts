import { mapEntries, mapGet } from "../../models/kernel/index.ts";
import type { EndpointSlice, KubeObject, Node, Service, ServicePort } from "../../models/machinery/kinds/index.ts";
import { ZONE_LABEL } from "../../models/machinery/well-known.ts";
import type { PortRule, ProxyState } from "../../models/proxy/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { serviceOfSlice } from "../cluster/address-rows.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Fields, keyOf, same } from "../cluster/objects.ts";
import { View } from "../cluster/view.ts";
import { endpointOf } from "./kernel.ts";
import { blocksOf } from "./targets.ts";
import { isProxied, wantedEndpoints, wantedFrontend } from "./wanted-rules.ts";

/**
 * Checks that a proxy with no sync pending has the rules that its caches call for. Until all its initial lists are
 * complete, a proxy keeps the rules that it found in the kernel.
 */
export const rulesMatchTheView: ClusterProperty = {
  id: "network/rules-match-the-view",
  kind: "always",
  components: ["proxy"],
  summary:
    "A proxy that plans no sync has exactly the addresses, policies, endpoints and routes that its caches call for.",
  source: "kubernetes, Virtual IPs and Service Proxies; pkg/proxy/serviceport.go, topology.go, endpointslicecache.go",
  monitor(context) {
    const checked = new Map<string, readonly unknown[]>();
    return {
      concerns: { changes: ["kernel", "informers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "proxy") return;
        const { api, kernel, pending, isFullDue } = after;
        if (api.informers.some(({ synced }) => !synced)) {
          if ((before as ProxyState).kernel.rules !== kernel.rules)
            context.violate(`${id} writes rules before it has listed all services, slices and nodes`);
          return;
        }
        if (pending.size > 0 || isFullDue) return;
        const inputs = [kernel.rules, kernel.routes, ...api.informers.map(({ objects }) => objects)];
        if (checked.get(id)?.every((input, i) => input === inputs[i])) return;
        checked.set(id, inputs);
        const view = new View(api.informers);
        const why = wrongRules(after, (resource) => view.all(resource)) ?? wrongRoutes(after, view);
        if (why !== null) context.violate(`${id} plans no sync, but ${why}`);
      },
    };
  },
};

/** Describes how a proxy's rules differ from those that some objects call for, or returns null. */
export function wrongRules(
  { kernel, config: { node } }: ProxyState,
  objectsOf: (resource: string) => readonly KubeObject[],
): string | null {
  const services = (objectsOf("services") as Service[]).filter(isProxied);
  const surplus = mapEntries(kernel.rules).find(([key]) => !services.some((service) => keyOf(service) === key));
  if (surplus !== undefined) return `has rules for ${surplus[0]}, which it should not serve`;
  const slices = objectsOf("endpointslices") as EndpointSlice[];
  const zone = objectsOf("nodes").find((one) => keyOf(one) === node)?.metadata.labels?.[ZONE_LABEL] ?? "";
  for (const service of services) {
    const key = keyOf(service);
    const rules = mapGet(kernel.rules, key) ?? [];
    const ports = service.spec.ports ?? [];
    if (rules.length !== ports.length) return `has rules for ${rules.length} of ${ports.length} ports of ${key}`;
    const own = slices.filter((slice) => serviceOfSlice(slice) === key);
    for (const [i, port] of ports.entries()) {
      const why = wrongField(rules[i]!, service, port, wantedEndpoints(own, port, node, zone));
      if (why !== null) return `its rule for port ${port.port} of ${key} has ${why}`;
    }
  }
  return null;
}

function wrongField(
  rule: PortRule,
  service: Service,
  port: ServicePort,
  endpoints: ReturnType<typeof wantedEndpoints>,
): string | null {
  const frontend = wantedFrontend(service, port);
  const { nodePort, externalIPs, loadBalancerIPs, internalLocal, externalLocal } = frontend;
  const isExternal = nodePort !== 0 || externalIPs.length + loadBalancerIPs.length > 0;
  const wanted: Fields = {
    ...frontend,
    serving: endpoints.serving,
    hasAny: endpoints.hasAny,
    ...(endpoints.cluster && (!internalLocal || isExternal) && { cluster: endpoints.cluster }),
    ...(endpoints.local && (internalLocal || (externalLocal && isExternal)) && { local: endpoints.local }),
  };
  const [cluster, local] = [rule.cluster, rule.local].map((targets) => targets.map(endpointOf).sort());
  const actual: Fields = { ...rule, cluster, local, serving: rule.serving.toSorted() };
  const field = Object.keys(wanted).find((name) => !same(wanted[name], actual[name]));
  if (field === undefined) return null;
  return `the wrong ${describeMismatch(field, wanted[field], actual[field])}`;
}

function wrongRoutes({ kernel: { routes } }: ProxyState, view: View): string | null {
  const wanted = view.all<Node>("nodes").flatMap((node) => {
    const own = (node.status?.addresses ?? []).filter(({ type }) => type === "InternalIP");
    const blocks = [...blocksOf(node), ...own.map(({ address }) => `${address}/32`)];
    return blocks.map((block) => ({ block, node: node.metadata.name }));
  });
  const missing = wanted.find(({ block }) => mapGet(routes.byBlock, block) === undefined);
  if (missing !== undefined) return `has no route for ${missing.block} of ${missing.node}`;
  for (const [block, node] of mapEntries(routes.byBlock))
    if (!wanted.some((one) => one.block === block && one.node === node))
      return `routes ${block} to ${node}, which does not have it`;
  return null;
}
