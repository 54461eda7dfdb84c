import type { KubeObject, Service } from "../../machinery/kinds/index.ts";
import { needsHealthCheck } from "../allocation/index.ts";
import type { ServerTurn } from "../turn.ts";

/**
 * Fills placeholder values into a service for a dry run, which allocates nothing. The service gets the network address
 * of the IP range, and node ports beyond the end of the port range, which no real service can have
 * (service/ipallocator, dryRunAllocator; service/portallocator/operation.go).
 */
export function withDryAllocation(turn: ServerTurn, object: KubeObject): KubeObject {
  if (object.kind !== "Service" || object.apiVersion !== "v1") return object;
  const { spec } = object as Service;
  if (spec.type === "ExternalName") return object;
  const { serviceClusterIPRange, serviceNodePortRange } = turn.state.config;
  const clusterIP = spec.clusterIP || serviceClusterIPRange.split("/")[0]!;
  let last = Number(serviceNodePortRange.split("-")[1]) + 1;
  const hasNodePorts = spec.type === "NodePort" || spec.allocateLoadBalancerNodePorts === true;
  const ports = spec.ports?.map((port) => (hasNodePorts && !port.nodePort ? { ...port, nodePort: ++last } : port));
  const check = needsHealthCheck(spec) && !spec.healthCheckNodePort ? { healthCheckNodePort: ++last } : {};
  return {
    ...object,
    spec: { ...spec, clusterIP, clusterIPs: [clusterIP], ...(ports && { ports }), ...check },
  } as Service;
}
