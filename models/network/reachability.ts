/**
 * Determines which node and pod receive a packet for an address, from the nodes' pod CIDRs and the sandboxes on them.
 */
import type { Uid } from "../machinery/kinds/index.ts";
import { cidrContains, cidrsOverlap, parseAddressSloppy, parseCidrSloppy } from "../machinery/net/index.ts";

/** A node and its pod CIDRs. */
export interface NetworkNode {
  readonly name: string;
  readonly podCIDRs: readonly string[];
}

/** A pod sandbox that holds an IP address. */
export interface Holder {
  readonly node: string;
  readonly address: string;
  readonly pod: Uid;
}

/** Groups sandboxes by address. More than one sandbox for an address indicates a bug in the cluster. */
export function holdersOf(holders: readonly Holder[]): ReadonlyMap<string, readonly Holder[]> {
  const byAddress = new Map<string, Holder[]>();
  for (const holder of holders) {
    if (holder.address === "") continue;
    byAddress.set(holder.address, [...(byAddress.get(holder.address) ?? []), holder]);
  }
  return byAddress;
}

/**
 * Returns the node to which packets for an address are routed, or null. If the pod CIDRs of two nodes contain the
 * address, the first node wins.
 */
export function nodeFor(nodes: readonly NetworkNode[], address: string): string | null {
  const parsed = parseAddressSloppy(address);
  if (parsed === null) return null;
  const found = nodes.find(({ podCIDRs }) =>
    podCIDRs.some((block) => {
      const cidr = parseCidrSloppy(block)?.cidr;
      return cidr !== undefined && cidrContains(cidr, parsed);
    }),
  );
  return found?.name ?? null;
}

/** Returns the pod that receives a packet for an address, or null if there is none or its node is unreachable. */
export function podAt(
  nodes: readonly NetworkNode[],
  holders: readonly Holder[],
  address: string,
  reachable: (node: string) => boolean,
): Holder | null {
  const node = nodeFor(nodes, address);
  if (node === null || !reachable(node)) return null;
  return holders.find((holder) => holder.node === node && holder.address === address) ?? null;
}

/** Returns two nodes whose pod CIDRs overlap, or null if there are none. */
export function overlap(nodes: readonly NetworkNode[]): readonly [one: string, other: string] | null {
  const blocks = nodes.flatMap(({ name, podCIDRs }) =>
    podCIDRs.flatMap((block) => {
      const cidr = parseCidrSloppy(block)?.cidr;
      return cidr === undefined ? [] : [{ name, cidr }];
    }),
  );
  // After sorting by the first address, overlapping blocks are neighbours.
  const sorted = blocks.toSorted((one, other) => (one.cidr.base < other.cidr.base ? -1 : 1));
  for (let at = 1; at < sorted.length; at++) {
    const one = sorted[at - 1]!;
    const other = sorted[at]!;
    if (one.name !== other.name && cidrsOverlap(one.cidr, other.cidr)) return [one.name, other.name];
  }
  return null;
}
