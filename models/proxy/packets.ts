/** How a node forwards packets by its rules and flows (kubernetes pkg/proxy/iptables/proxier.go; Linux netfilter). */
import { mapGet, type ProcessId } from "../kernel/index.ts";
import { fnv32a } from "../machinery/hash.ts";
import { cidrContains, cidrOf, parseAddressSloppy, routeTo } from "../machinery/net/index.ts";
import type { NetworkMessage, Packet, PacketOutcome, Tuple } from "../network/types.ts";
import { ruleFor } from "./conntrack.ts";
import { targetKey } from "./endpoints.ts";
import { flowKey, isExpired } from "./kernel.ts";
import { note } from "./notes.ts";
import type { ProxyTurn } from "./turn.ts";
import type { Flow, PortRule, Target } from "./types.ts";

/** Handles a packet from a client. */
export function takePacket(turn: ProxyTurn, client: ProcessId, packet: Packet): void {
  const key = flowKey(packet.tuple);
  const known = mapGet(turn.state.kernel.flows, key);
  if (packet.step === "close") {
    if (known !== undefined) turn.change({ kind: "flows", flows: [[key, null]] });
    return;
  }
  const isNew = packet.step === "open" || known === undefined || isExpired(turn.config, known, turn.now);
  if (isNew) begin(turn, client, packet, key);
  else {
    turn.note(note.flowFollowed);
    keepFlow(turn, key, { ...known, at: turn.now });
    send(turn, client, packet, known.target);
  }
}

/** Handles the first packet of a new flow, and decides where the flow goes. */
function begin(turn: ProxyTurn, client: ProcessId, packet: Packet, key: string): void {
  const { tuple } = packet;
  const rule = ruleFor(turn.state.kernel, turn.config.address, { tuple });
  if (rule === null) {
    forwardWithoutRule(turn, client, packet, key);
    return;
  }
  const choice = choose(turn, rule, tuple, key);
  switch (choice.kind) {
    case "reject":
      turn.note(note.rejected);
      reply(turn, client, packet, "refused", "", "");
      return;
    case "drop":
      return;
    case "target":
      keepFlow(turn, key, { tuple, target: choice.target, replied: false, at: turn.now });
      send(turn, client, packet, choice.target);
  }
}

/**
 * Forwards a packet whose destination belongs to no service directly to that address, which may be a pod's or a node's.
 */
function forwardWithoutRule(turn: ProxyTurn, client: ProcessId, packet: Packet, key: string): void {
  const { tuple } = packet;
  turn.note(note.noRule);
  // For datagrams, the kernel remembers that no rule matched. Later ones of the flow take the same way.
  if (tuple.protocol === "UDP") keepFlow(turn, key, { tuple, target: null, replied: false, at: turn.now });
  // Nothing on the node itself listens on that port.
  if (tuple.destination === turn.config.address) reply(turn, client, packet, "refused", "", "");
  else send(turn, client, packet, null);
}

function keepFlow(turn: ProxyTurn, key: string, flow: Flow): void {
  turn.change({ kind: "flows", flows: [[key, flow]] });
}

type Choice =
  | { readonly kind: "target"; readonly target: Target }
  /** There is no endpoint, and the client gets an error at once (REJECT). */
  | { readonly kind: "reject" }
  /** The packet is dropped without an answer, because only other nodes have endpoints or the client is not allowed. */
  | { readonly kind: "drop" };

function choose(turn: ProxyTurn, rule: PortRule, tuple: Tuple, key: string): Choice {
  if (!isSourceAllowed(rule, tuple)) {
    turn.note(note.droppedSource);
    return { kind: "drop" };
  }
  const targets = isLocalOnly(turn, rule, tuple) ? rule.local : rule.cluster;
  if (targets.length === 0) {
    // proxier.go rejects with the comment "has no endpoints", and drops with "has no local endpoints".
    if (!rule.hasAny) return { kind: "reject" };
    turn.note(note.droppedLocal);
    return { kind: "drop" };
  }
  const stuck = rule.affinityUs === 0 ? null : stickyTarget(turn, rule, tuple, targets);
  // iptables chooses at random (statistic mode random). Here it is a hash of the flow: each has its own source port.
  const target = stuck ?? targets[fnv32a(`${turn.config.node} ${key}`) % targets.length]!;
  turn.note(stuck === null ? note.chosen : note.stuck);
  if (rule.affinityUs > 0)
    turn.change({ kind: "sticky", key: stickyKey(rule, tuple), sticky: { target: targetKey(target), at: turn.now } });
  return { kind: "target", target };
}

/**
 * Whether a connection may only go to endpoints on this node. The internal traffic policy applies to the cluster IP,
 * and the external policy to all other addresses.
 */
function isLocalOnly(turn: ProxyTurn, rule: PortRule, tuple: Tuple): boolean {
  if (tuple.destination === rule.clusterIP && tuple.destinationPort === rule.port) return rule.internalLocal;
  return rule.externalLocal && !isFromWithin(turn, tuple.source);
}

/**
 * Whether the source is a pod or the node itself, to which the external traffic policy does not apply ("pod traffic for
 * external IPs").
 */
function isFromWithin({ config }: ProxyTurn, source: string): boolean {
  const address = parseAddressSloppy(source);
  return source === config.address || (address !== null && cidrContains(cidrOf(config.clusterCIDR), address));
}

/**
 * Whether the packet's source passes the service's `loadBalancerSourceRanges`, which only restrict packets to a load
 * balancer's address.
 */
function isSourceAllowed({ loadBalancerIPs, sourceRanges }: PortRule, { source, destination }: Tuple): boolean {
  if (sourceRanges.length === 0 || !loadBalancerIPs.includes(destination)) return true;
  const address = parseAddressSloppy(source);
  return address !== null && sourceRanges.some((range) => cidrContains(cidrOf(range), address));
}

function stickyKey({ service, portName }: PortRule, { source }: Tuple): string {
  return `${service}:${portName} ${source}`;
}

/**
 * Returns the endpoint that session affinity selects: the client's last endpoint, if it was used recently enough and is
 * still usable. Otherwise returns null.
 */
function stickyTarget(turn: ProxyTurn, rule: PortRule, tuple: Tuple, targets: readonly Target[]): Target | null {
  const known = mapGet(turn.state.kernel.sticky, stickyKey(rule, tuple));
  if (known === undefined || turn.now - known.at > rule.affinityUs) return null;
  return targets.find((target) => targetKey(target) === known.target) ?? null;
}

/**
 * Forwards a packet to the container runtime of the node that has the address of the endpoint `target`, or the packet's
 * own destination if `target` is null. If no node has the address, the client gets no answer.
 */
function send(turn: ProxyTurn, client: ProcessId, packet: Packet, target: Target | null): void {
  const address = target?.ip ?? packet.tuple.destination;
  const port = target?.port ?? packet.tuple.destinationPort;
  const node = routeTo(turn.state.kernel.routes, address);
  const runtime = node === null ? undefined : turn.config.runtimes[node];
  if (runtime === undefined) {
    turn.note(note.noRoute);
    return;
  }
  if (target === null) turn.note(note.direct);
  turn.send(runtime, { kind: "netDeliver", packet, client, address, port });
}

/**
 * Handles a runtime's reply to a forwarded packet: updates the flow in the conntrack table, and passes the reply back
 * to the client.
 */
export function takeDelivered(
  turn: ProxyTurn,
  { packet, client, outcome, pod, peer }: Extract<NetworkMessage, { readonly kind: "netDelivered" }>,
): void {
  const key = flowKey(packet.tuple);
  const flow = mapGet(turn.state.kernel.flows, key);
  // A refused or reset connection has ended; a UDP flow goes on.
  if (flow !== undefined && outcome === "answered") keepFlow(turn, key, { ...flow, replied: true, at: turn.now });
  else if (flow !== undefined && flow.tuple.protocol !== "UDP") turn.change({ kind: "flows", flows: [[key, null]] });
  reply(turn, client, packet, outcome, pod, peer);
}

function reply(
  turn: ProxyTurn,
  client: ProcessId,
  { id }: Packet,
  outcome: PacketOutcome,
  pod: string,
  peer: string,
): void {
  turn.send(client, { kind: "netReply", id, outcome, pod, peer });
}
