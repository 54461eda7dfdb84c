/** Reads the tables in the kernel of a node, in the simplest way. */
import { type Micros, mapEach } from "../../models/kernel/index.ts";
import type { Tuple } from "../../models/network/types.ts";
import type { Flow, PortRule, ProxyConfig, ProxyState } from "../../models/proxy/types.ts";
import { isWithin } from "./targets.ts";

/** The key of a flow in the kernel's table. */
export function keyOfFlow({ protocol, source, sourcePort, destination, destinationPort }: Tuple): string {
  return `${protocol} ${source}:${sourcePort}>${destination}:${destinationPort}`;
}

/** An endpoint as `ip:port`. */
export function endpointOf({ ip, port }: { readonly ip: string; readonly port: number }): string {
  return `${ip}:${port}`;
}

/** The rules that match a packet. There are several if services share an address. */
export function rulesFor({ kernel, config }: ProxyState, tuple: Tuple): readonly PortRule[] {
  const { destination, destinationPort } = tuple;
  const matches = ({ protocol, clusterIP, externalIPs, loadBalancerIPs, port, nodePort }: PortRule) =>
    protocol === tuple.protocol &&
    ((port === destinationPort && [clusterIP, ...externalIPs, ...loadBalancerIPs].includes(destination)) ||
      (nodePort !== 0 && nodePort === destinationPort && destination === config.address));
  const found: PortRule[] = [];
  mapEach(kernel.rules, "", null, (rules) => void found.push(...rules.filter(matches)));
  return found;
}

/** Whether the timeout of a flow is over. It depends on the protocol, and on whether an answer has come. */
export function hasTimedOut(config: ProxyConfig, { tuple, replied, at }: Flow, now: Micros): boolean {
  const [unanswered, answered] =
    tuple.protocol === "UDP"
      ? [config.udpTimeoutUs, config.udpStreamTimeoutUs]
      : [config.tcpOpenTimeoutUs, config.tcpTimeoutUs];
  return now > at + (replied ? answered : unanswered);
}

/** The nodes to which a route leads for an address. */
export function nodesFor({ kernel }: ProxyState, address: string): readonly string[] {
  const nodes: string[] = [];
  mapEach(kernel.routes.byBlock, "", null, (node, block) => {
    if (isWithin(block, address)) nodes.push(node);
  });
  return nodes;
}
