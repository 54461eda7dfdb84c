import type { Service, ServiceSpec } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest, objectAnswered } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { heldBy } from "./held-is-taken.ts";
import { isInStaticBand, type Marked, markedIn, RANGES } from "./ranges.ts";

/**
 * Checks that a service gets the cluster IP and node ports that its type needs. An address or port that the client did
 * not choose must lie above the static band of its range, which is reserved for explicit choices.
 */
export const servicesGetWhatTheyNeed: ClusterProperty = {
  id: "network/services-get-what-they-need",
  kind: "always",
  components: "cluster",
  summary:
    "A service has the address, node ports and health check port that its type needs, as it asked for them, and updates keep them.",
  source: "kubernetes pkg/registry/core/service/storage/alloc.go, patchAllocatedValues; KEP-3070, KEP-3668",
  monitor(context) {
    const calls = callLedgerOf(context);
    const ranges = new Map<string, Marked>();
    /**
     * All numbers and addresses that appear in API requests for services, each prefixed with the key of its service.
     * They tell the IPs and ports that a client chose from those that the API server allocated.
     */
    const named = new Set<string>();
    calls.listen({
      resources: ["services"],
      called({ request }) {
        for (const item of JSON.stringify(request).match(/[\d.]+/g) ?? [])
          named.add(`${keyOfRequest(request)} ${item}`);
      },
      answered({ request }, response) {
        const created = objectAnswered(response) as Service | null;
        if (request.verb !== "create" || created === null) return;
        const held = heldBy(created).flatMap(([, items]) => items);
        const lost = heldBy(request.object as Service).flatMap(([, items]) => items.filter((i) => !held.includes(i)));
        if (lost.length > 0) context.violate(`service ${keyOfRequest(request)} is created without ${lost.join()}`);
      },
    });
    calls.ledger.onOther(RANGES, (key, value) => {
      if (value !== null) ranges.set(key.slice(RANGES.length), markedIn(value));
    });
    calls.ledger.on<Service>("services", ({ key, before, after, revision }) => {
      if (after === null) return;
      const isAsked = (item: string | number) => named.has(`${key} ${item}`);
      const had = before === null ? [] : heldBy(before).flatMap(([, items]) => items);
      const [reserved] = heldBy(after).flatMap(([name, items]) =>
        items.filter((item) => !had.includes(item) && !isAsked(item) && isInStaticBand(ranges.get(name), item)),
      );
      const why =
        lacking(after.spec) ??
        (before && wrongChange(before.spec, after.spec, isAsked)) ??
        (reserved === undefined ? null : `gets ${reserved} of the static band`);
      if (why !== null) context.violate(`service ${key} ${why}`, { revision });
    });
    return calls.with();
  },
};

function getsNodePorts({ type, allocateLoadBalancerNodePorts }: ServiceSpec): boolean {
  return type === "NodePort" || (type === "LoadBalancer" && allocateLoadBalancerNodePorts !== false);
}

function isChecked({ type, externalTrafficPolicy }: ServiceSpec): boolean {
  return type === "LoadBalancer" && externalTrafficPolicy === "Local";
}

function lacking(spec: ServiceSpec): string | null {
  if (spec.type !== "ExternalName" && !spec.clusterIP) return "has no address";
  if (getsNodePorts(spec) && spec.ports?.some(({ nodePort }) => !nodePort)) return "lacks a node port";
  return isChecked(spec) && !spec.healthCheckNodePort ? "has no health check port" : null;
}

function wrongChange(before: ServiceSpec, after: ServiceSpec, isAsked: (port: number) => boolean): string | null {
  if (before.clusterIP && after.type !== "ExternalName" && after.clusterIP !== before.clusterIP)
    return `changes its address from ${before.clusterIP} to ${after.clusterIP}`;
  if (isChecked(before) && isChecked(after) !== (after.healthCheckNodePort === before.healthCheckNodePort))
    return isChecked(after) ? "changes its health check port" : "keeps a health check port that it does not need";
  if (!getsNodePorts(before) || !getsNodePorts(after)) return null;
  for (const { name, nodePort = 0 } of after.ports ?? []) {
    const old = before.ports?.find((port) => port.name === name)?.nodePort;
    if (old !== undefined && !isAsked(nodePort) && !after.ports?.some((port) => port.nodePort === old))
      return `changes the node port ${old} to ${nodePort}, for which nobody has asked`;
  }
  return null;
}
