import { assert } from "../kernel/index.ts";

/**
 * Finds the next free address in a pod CIDR. The search begins after the address assigned last, and wraps around (CNI
 * plugins ipam/host-local/backend/allocator, RangeIter). The network, gateway (first) and broadcast addresses are never
 * assigned.
 *
 * @param last the offset within the CIDR of the address assigned last, or 0 if none has been assigned
 * @returns the address and its offset, or null if all are taken
 */
export function nextAddress(
  podCIDR: string,
  last: number,
  taken: readonly string[],
): { readonly ip: string; readonly offset: number } | null {
  const { base, size } = blockOf(podCIDR);
  const first = 2;
  const count = size - 3;
  for (let i = 0; i < count; i++) {
    const offset = first + ((Math.max(last, first - 1) - first + 1 + i) % count);
    const ip = addressAt(base + offset);
    if (!taken.includes(ip)) return { ip, offset };
  }
  return null;
}

function blockOf(podCIDR: string): { readonly base: number; readonly size: number } {
  const [address = "", bits = ""] = podCIDR.split("/");
  const length = Number(bits);
  assert(length >= 8 && length <= 29, `${podCIDR} is not a block of pod addresses`);
  let base = 0;
  for (const part of address.split(".")) base = base * 256 + Number(part);
  return { base, size: 2 ** (32 - length) };
}

function addressAt(number: number): string {
  return [24, 16, 8, 0].map((bits) => Math.floor(number / 2 ** bits) % 256).join(".");
}
