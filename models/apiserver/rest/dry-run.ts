import type { KubeObject, Service } from "../../machinery/kinds/index.ts";
import { needsHealthCheck } from "../allocation/index.ts";
import type { ServerTurn } from "../turn.ts";

/**
 * A dry run takes no address and no port. A service gets the address of its range, and ports behind theirs, which no
 * service can have (service/ipallocator, dryRunAllocator; service/portallocator/operation.go).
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
