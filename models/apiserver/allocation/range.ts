/**
 * The ranges from which services get addresses and ports: their objects in the store, and their bitmaps (kubernetes
 * pkg/registry/core/service/allocator/bitmap.go, ipallocator, portallocator).
 */
import { fnv32a } from "../../machinery/hash.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import {
  type Bits,
  bitsOf,
  cidrContains,
  cidrOf,
  cidrSize,
  distance,
  firstAddress,
  firstFree,
  formatAddress,
  formatCidr,
  hasBit,
  indexedAddress,
  NO_BITS,
  parseAddressSloppy,
  unmapped,
  withBit,
  withoutBit,
} from "../../machinery/net/index.ts";

/** A range as the store has it (pkg/apis/core RangeAllocation). `data` is the bitmap as one large number in base64. */
export interface RangeAllocation extends KubeObject {
  readonly kind: "RangeAllocation";
  /** The range as text, such as `10.96.0.0/12` or `30000-32767`. Empty if the range is not initialized yet. */
  readonly range: string;
  readonly data: string;
}

/** A range of addresses or of ports. `spec` is its text in the store. */
export type RangeSpec =
  | { readonly kind: "ips"; readonly spec: string }
  | { readonly kind: "ports"; readonly spec: string; readonly base: number; readonly size: number };

/** A range with its allocated items. An immutable value; plain data. */
export interface Range {
  readonly spec: RangeSpec;
  /** The number of addresses or ports in the range, whether allocated or free. */
  readonly size: number;
  /**
   * The number of addresses or ports at the start of the range that are reserved for services that request a specific
   * one. Other services get them only when nothing else is free (KEP-3070).
   */
  readonly staticBand: number;
  readonly used: Bits;
}

/**
 * Returns how many addresses at the start of a range of size n are kept for services that request a specific one (the
 * static band): min(max(16, n/16), 256), or 0 if the range is smaller than that (ipallocator calculateRangeOffset).
 */
export function ipStaticBand(size: number): number {
  return band(size, 16, 256, 16);
}

/**
 * Returns how many node ports at the start of a range of size n are kept for services that request a specific one (the
 * static band): min(max(16, n/32), 128) (portallocator calculateRangeOffset).
 */
export function portStaticBand(size: number): number {
  return band(size, 16, 128, 32);
}

function band(size: number, least: number, most: number, step: number): number {
  if (size < least) return 0;
  return Math.min(Math.max(least, Math.floor(size / step)), most);
}

/**
 * Creates an empty range of the addresses in a CIDR block, excluding the network address and, for IPv4, the broadcast
 * address. IPv6 ranges have at most 65,536 addresses (ipallocator New).
 */
export function ipRange(cidr: string): Range {
  const block = cidrOf(cidr);
  const all = block.family === 6 ? 65_536n : 2n ** 32n;
  const whole = cidrSize(block) < all ? cidrSize(block) : all;
  const size = Math.max(0, Number(whole) - (block.family === 4 ? 2 : 1));
  return {
    spec: { kind: "ips", spec: formatCidr(block) },
    size,
    staticBand: ipStaticBand(Number(whole)),
    used: NO_BITS,
  };
}

/** Parses a range of ports: `30000-32767`. Null if the text is not valid (net.ParsePortRange). */
export function portRange(text: string): Range | null {
  const match = /^(\d{1,5})-(\d{1,5})$/.exec(text);
  if (match === null) return null;
  const base = Number(match[1]);
  const last = Number(match[2]);
  if (base > last || last > 65_535) return null;
  const size = last - base + 1;
  return {
    spec: { kind: "ports", spec: `${base}-${last}`, base, size },
    size,
    staticBand: portStaticBand(size),
    used: NO_BITS,
  };
}

/** The position of an address or a port, or -1 if it is outside the range. */
function placeIn({ spec, size }: Range, item: string): number {
  if (spec.kind === "ports") {
    const at = Number(item) - spec.base;
    return at >= 0 && at < size ? at : -1;
  }
  const block = cidrOf(spec.spec);
  const address = parseAddressSloppy(item);
  if (address === null || !cidrContains(block, address)) return -1;
  const at = Number(distance(firstAddress(block), unmapped(address))) - 1;
  return at >= 0 && at < size ? at : -1;
}

/** The address or the port at a position. */
function itemAt({ spec }: Range, at: number): string {
  return spec.kind === "ports" ? String(spec.base + at) : formatAddress(indexedAddress(cidrOf(spec.spec), at + 1)!);
}

export function isTaken(range: Range, item: string): boolean {
  const at = placeIn(range, item);
  return at >= 0 && hasBit(range.used, at);
}

/** All allocated items in order. */
export function takenIn(range: Range): readonly string[] {
  return bitsOf(range.used).map((at) => itemAt(range, at));
}

/** Why an item cannot be allocated, with the allocator's message. */
export type TakeError = { readonly kind: "outside" | "taken"; readonly message: string };

/** Allocates a specific address or port (Allocate). */
export function take(range: Range, item: string): Range | TakeError {
  const at = placeIn(range, item);
  const what = range.spec.kind === "ips" ? "IP" : "port";
  if (at < 0) {
    const plural = range.spec.kind === "ips" ? "IPs" : "ports";
    const message = `provided ${what} is not in the valid range. The range of valid ${plural} is ${range.spec.spec}`;
    return { kind: "outside", message };
  }
  if (hasBit(range.used, at)) return { kind: "taken", message: `provided ${what} is already allocated` };
  return { ...range, used: withBit(range.used, at) };
}

/**
 * Allocates any free item. Those of the static band come last (AllocateNext, randomScanStrategyWithOffset.AllocateBit).
 * The real search begins at a random position; this one begins at a hash of `salt`.
 */
export function takeNext(range: Range, salt: string): { readonly range: Range; readonly item: string } | null {
  const { used, size, staticBand } = range;
  if (used.count >= size) return null;
  const dynamic = size - staticBand;
  const start = staticBand + (dynamic > 0 ? fnv32a(salt) % dynamic : 0);
  const above = dynamic > 0 ? firstFree(used, staticBand, size, start) : -1;
  const below = staticBand > 0 ? fnv32a(salt) % Math.min(staticBand, size) : 0;
  const at = above >= 0 ? above : firstFree(used, 0, Math.min(staticBand, size), below);
  if (at < 0) return null;
  return { range: { ...range, used: withBit(used, at) }, item: itemAt(range, at) };
}

/** Frees an item. Does nothing if it is not allocated or outside the range (Release). */
export function give(range: Range, item: string): Range {
  const at = placeIn(range, item);
  if (at < 0) return range;
  const used = withoutBit(range.used, at);
  return used === range.used ? range : { ...range, used };
}

/**
 * Converts a range to the object that is stored. `name` is the last part of its key: `serviceips` or `servicenodeports`
 * (Snapshot).
 */
export function toObject(range: Range, name: string): RangeAllocation {
  return {
    apiVersion: "v1",
    kind: "RangeAllocation",
    metadata: { name },
    range: range.spec.spec,
    data: Uint8Array.from(bytesOf(range.used)).toBase64(),
  };
}

/**
 * Reads a range from its stored object. `configured` is the server's own range, with nothing allocated. Returns null if
 * the stored range covers different addresses or ports (Restore).
 */
export function fromObject(object: RangeAllocation | null, configured: Range): Range | null {
  if (object === null || object.range === "") return configured;
  if (object.range !== configured.spec.spec) return null;
  return { ...configured, used: bitsFrom(Uint8Array.fromBase64(object.data)) };
}

/** The bitmap as bytes: big-endian, without leading zeros (big.Int.Bytes). */
function bytesOf({ words }: Bits): readonly number[] {
  const bytes = words.flatMap((word) => [word & 255, (word >>> 8) & 255, (word >>> 16) & 255, word >>> 24]);
  while (bytes.length > 0 && bytes[bytes.length - 1] === 0) bytes.pop();
  return bytes.reverse();
}

function bitsFrom(bytes: Uint8Array): Bits {
  const words: number[] = [];
  let count = 0;
  for (const [at, byte] of bytes.toReversed().entries()) {
    words[at >>> 2] = ((words[at >>> 2] ?? 0) | (byte << (8 * (at & 3)))) >>> 0;
    for (let rest = byte; rest > 0; rest >>>= 1) count += rest & 1;
  }
  while (words.length > 0 && words[words.length - 1] === 0) words.pop();
  return { count, words };
}
