/** Blocks of addresses, parsed and formatted as in Go (net.ParseCIDR, netip.ParsePrefix). */
import { assert } from "../../kernel/index.ts";
import {
  type Address,
  addressPlus,
  bitLength,
  type Family,
  formatAddress,
  parseAddress,
  parseAddressSloppy,
  unmapped,
} from "./address.ts";

export interface Cidr {
  readonly family: Family;
  /** The first address. All bits after the prefix are zero. */
  readonly base: bigint;
  readonly prefix: number;
}

/** A parsed CIDR block, and the address as it was written, with its host bits. */
export interface WrittenCidr {
  readonly address: Address;
  readonly cidr: Cidr;
}

/** Parses a block, and sets the bits after the prefix to zero. Null if the text is not a block (net.ParseCIDR). */
export function parseCidr(text: string): WrittenCidr | null {
  return parse(text, parseAddress);
}

/** Like {@link parseCidr}, but ignores leading zeros in IPv4 numbers (k8s.io/utils/net ParseCIDRSloppy). */
export function parseCidrSloppy(text: string): WrittenCidr | null {
  return parse(text, parseAddressSloppy);
}

function parse(text: string, address: (text: string) => Address | null): WrittenCidr | null {
  const slash = text.indexOf("/");
  if (slash < 0) return null;
  const written = address(text.slice(0, slash));
  const digits = text.slice(slash + 1);
  if (written === null || !/^[0-9]+$/.test(digits)) return null;
  const prefix = Number(digits);
  return prefix > bitLength(written.family) ? null : { address: written, cidr: cidrAround(written, prefix) };
}

/** Like {@link parseCidr}, but the length may not have leading zeros (netip.ParsePrefix). */
export function parsePrefix(text: string): WrittenCidr | null {
  return /\/0[0-9]/.test(text) ? null : parseCidr(text);
}

/** Parses a text that must be a block. Throws ModelBug if it is not. */
export function cidrOf(text: string): Cidr {
  const parsed = parseCidrSloppy(text);
  assert(parsed !== null, `${text} is not a block of addresses`);
  return parsed.cidr;
}

/** The block with this prefix length that contains an address. */
export function cidrAround({ family, bits }: Address, prefix: number): Cidr {
  const host = BigInt(bitLength(family) - prefix);
  return { family, base: (bits >> host) << host, prefix };
}

export function formatCidr(cidr: Cidr): string {
  return `${formatAddress(firstAddress(cidr))}/${cidr.prefix}`;
}

export function firstAddress({ family, base }: Cidr): Address {
  return { family, bits: base };
}

/** The number of addresses (netutils.RangeSize, without its upper limit). */
export function cidrSize({ family, prefix }: Cidr): bigint {
  return 1n << BigInt(bitLength(family) - prefix);
}

/** The last address; for IPv4, this is the broadcast address. */
export function lastAddress(cidr: Cidr): Address {
  return { family: cidr.family, bits: cidr.base + cidrSize(cidr) - 1n };
}

/** Whether a block contains an address. An IPv4 address within an IPv6 address counts as IPv4 (net.IPNet.Contains). */
export function cidrContains(cidr: Cidr, written: Address): boolean {
  const address = unmapped(written);
  return address.family === cidr.family && cidrAround(address, cidr.prefix).base === cidr.base;
}

export function cidrsOverlap(one: Cidr, other: Cidr): boolean {
  return cidrContains(one, firstAddress(other)) || cidrContains(other, firstAddress(one));
}

/** The address at a position of a block, or null if the block is too small (netutils.GetIndexedIP). */
export function indexedAddress(cidr: Cidr, index: number): Address | null {
  const address = addressPlus(firstAddress(cidr), index);
  return address !== null && cidrContains(cidr, address) ? address : null;
}

/** Divides a block into blocks of a given length, and returns the one at a position (CidrSet.indexToCIDRBlock). */
export function blockAt(cluster: Cidr, prefix: number, index: number): Cidr {
  assert(
    prefix >= cluster.prefix && prefix <= bitLength(cluster.family),
    `${formatCidr(cluster)} has no blocks with prefix /${prefix}`,
  );
  const shift = BigInt(bitLength(cluster.family) - prefix);
  return { family: cluster.family, base: cluster.base | (BigInt(index) << shift), prefix };
}

/**
 * Returns the index of the CIDR block that contains an address, when the range `cluster` is divided into blocks of
 * prefix length `prefix`. Returns -1 if the address is outside the range (CidrSet.getIndexForIP).
 */
export function blockIndexOf(cluster: Cidr, prefix: number, address: Address): number {
  if (!cidrContains(cluster, address)) return -1;
  const shift = BigInt(bitLength(cluster.family) - prefix);
  return Number((unmapped(address).bits - cluster.base) >> shift);
}
