/**
 * Allocates a pod CIDR to each node from the cluster's address range (kubernetes
 * pkg/controller/nodeipam/ipam/cidrset/cidr_set.go).
 */
import { bitLength } from "./address.ts";
import { type Bits, hasBit, NO_BITS, withBit, withBits, withoutBits } from "./bits.ts";
import {
  blockAt,
  blockIndexOf,
  type Cidr,
  cidrOf,
  cidrsOverlap,
  firstAddress,
  formatCidr,
  lastAddress,
} from "./cidr.ts";

/** The CIDR blocks of a cluster's range that are allocated to nodes. An immutable value; plain data. */
export interface CidrSet {
  /** The cluster's range: `10.244.0.0/16`. */
  readonly cluster: string;
  /** The prefix length of a node's block. */
  readonly prefix: number;
  readonly used: Bits;
  /** The index of the block at which the next search for a free pod CIDR begins. */
  readonly next: number;
}

/**
 * The maximum difference between the prefix lengths of a node's CIDR and an IPv6 cluster range, which keeps the bitmap
 * small (clusterSubnetMaxDiff).
 */
const IPV6_DIFFERENCE_MAX = 16;

/** A set without used blocks, or a text that says why the range cannot be divided (NewCIDRSet). */
export function newCidrSet(cluster: string, prefix: number): CidrSet | string {
  const { family, prefix: whole } = cidrOf(cluster);
  if (family === 6 && prefix - whole > IPV6_DIFFERENCE_MAX) return "New CIDR set failed; the node CIDR size is too big";
  if (prefix < whole || prefix > bitLength(family)) return `no blocks of /${prefix} in ${cluster}`;
  return { cluster: formatCidr(cidrOf(cluster)), prefix, used: NO_BITS, next: 0 };
}

/** The number of blocks (maxCIDRs). */
export function blockCount({ cluster, prefix }: CidrSet): number {
  return 2 ** (prefix - cidrOf(cluster).prefix);
}

/**
 * Allocates the next free CIDR block after the last allocated one, wrapping around. Returns null if none is free, which
 * upstream reports as "there are no remaining CIDRs left to allocate" (AllocateNext).
 */
export function allocateNext(set: CidrSet): { readonly set: CidrSet; readonly block: string } | null {
  const count = blockCount(set);
  if (set.used.count === count) return null;
  let candidate = set.next;
  while (hasBit(set.used, candidate)) candidate = (candidate + 1) % count;
  return {
    set: { ...set, used: withBit(set.used, candidate), next: (candidate + 1) % count },
    block: formatCidr(blockAt(cidrOf(set.cluster), set.prefix, candidate)),
  };
}

/**
 * Marks a CIDR block as used; a block that is already used is not counted twice. Returns null if the block is outside
 * the cluster's range (Occupy).
 */
export function occupy(set: CidrSet, block: string): CidrSet | null {
  return changed(set, block, withBits);
}

/** Frees a CIDR block. Returns null if the block is outside the cluster's range (Release). */
export function release(set: CidrSet, block: string): CidrSet | null {
  return changed(set, block, withoutBits);
}

function changed(set: CidrSet, block: string, change: (bits: Bits, from: number, to: number) => Bits): CidrSet | null {
  const indexes = indexesOf(set, cidrOf(block));
  if (indexes === null) return null;
  const used = change(set.used, ...indexes);
  return used === set.used ? set : { ...set, used };
}

/**
 * Returns the first and last index of the node blocks that a CIDR covers, or null if it is outside the cluster's range.
 * The CIDR may be smaller or larger than a node's block, or larger than the whole range (getBeginningAndEndIndices).
 */
function indexesOf(set: CidrSet, block: Cidr): readonly [begin: number, end: number] | null {
  const cluster = cidrOf(set.cluster);
  if (block.family !== cluster.family || !cidrsOverlap(cluster, block)) return null;
  if (cluster.prefix >= block.prefix) return [0, blockCount(set) - 1];
  const begin = blockIndexOf(cluster, set.prefix, firstAddress(block));
  const end = blockIndexOf(cluster, set.prefix, lastAddress(block));
  return [begin, end];
}
