/** A node's routing table, which says which node owns each CIDR block. An immutable value; plain data. */
import { emptyOrderedMap, mapDelete, mapGet, mapSet, type OrderedMap } from "../../kernel/index.ts";
import { parseAddressSloppy, unmapped } from "./address.ts";
import { cidrAround, formatCidr, parseCidrSloppy } from "./cidr.ts";

export interface Routes {
  /** The node that owns each CIDR block, keyed by the block. */
  readonly byBlock: OrderedMap<string>;
  /** The prefix lengths of the blocks, longest first, with the number of blocks of each. */
  readonly lengths: readonly { readonly prefix: number; readonly count: number }[];
}

export const NO_ROUTES: Routes = Object.freeze({
  byBlock: emptyOrderedMap<string>(),
  lengths: Object.freeze([]) as readonly [],
});

/** Adds a route to a node, and replaces one for the same block. Ignores a text that is not a block. */
export function withRoute(routes: Routes, block: string, node: string): Routes {
  const cidr = parseCidrSloppy(block)?.cidr;
  if (cidr === undefined) return routes;
  const key = formatCidr(cidr);
  const byBlock = mapSet(routes.byBlock, key, node);
  if (byBlock.size === routes.byBlock.size) return { byBlock, lengths: routes.lengths };
  return { byBlock, lengths: counted(routes.lengths, cidr.prefix, 1) };
}

/** Removes the route to a node. If the block belongs to another node by now, its route stays. */
export function withoutRoute(routes: Routes, block: string, node: string): Routes {
  const cidr = parseCidrSloppy(block)?.cidr;
  if (cidr === undefined) return routes;
  const key = formatCidr(cidr);
  if (mapGet(routes.byBlock, key) !== node) return routes;
  return { byBlock: mapDelete(routes.byBlock, key), lengths: counted(routes.lengths, cidr.prefix, -1) };
}

function counted(lengths: Routes["lengths"], prefix: number, by: number): Routes["lengths"] {
  const known = lengths.find((one) => one.prefix === prefix);
  const others = lengths.filter((one) => one !== known);
  const count = (known?.count ?? 0) + by;
  return count === 0 ? others : [...others, { prefix, count }].toSorted((one, other) => other.prefix - one.prefix);
}

/** Returns the node whose CIDR block is the longest prefix match for an address, or null. */
export function routeTo(routes: Routes, address: string): string | null {
  const parsed = parseAddressSloppy(address);
  if (parsed === null) return null;
  const plain = unmapped(parsed);
  for (const { prefix } of routes.lengths) {
    if (prefix > (plain.family === 4 ? 32 : 128)) continue;
    const node = mapGet(routes.byBlock, formatCidr(cidrAround(plain, prefix)));
    if (node !== undefined) return node;
  }
  return null;
}
