import type { Application, Index } from "./types.ts";

/** How many commands were applied, and a hash of their text, index and order. */
export interface ChainState {
  readonly count: number;
  readonly hash: number;
}

/**
 * The state machine of the raft suite. Members that have applied the same commands have the same state, and all others
 * almost certainly differ. The result of a command is the hash after it, in hexadecimal digits; that of a read is
 * `count:hash`.
 */
export const chain: Application<ChainState> = {
  initial: { count: 0, hash: 0 },
  apply: applyToChain,
  read: readChain,
};

// Not frozen: V8 takes three times as long to read a frozen array.
const HEX: readonly string[] = Array.from({ length: 256 }, (_, byte) => (byte + 256).toString(16).slice(1));

/**
 * Formats a hash as eight hexadecimal digits. A lookup table is used because V8 caches the strings that it converts
 * from numbers, and the garbage collector then has to copy them.
 */
function hex(hash: number): string {
  return HEX[hash >>> 24]! + HEX[(hash >>> 16) & 255]! + HEX[(hash >>> 8) & 255]! + HEX[hash & 255]!;
}

/**
 * Returns the running hash over all applied commands after one more command is applied at `index`. The raft suite
 * compares members by this hash.
 */
export function chainHash(hash: number, command: string, index: Index): number {
  let mixed = Math.imul(hash ^ index, 0x9e3779b1);
  for (let i = 0; i < command.length; i++) mixed = Math.imul(mixed ^ command.charCodeAt(i), 0x01000193);
  // 31 bits: V8 stores such a small integer without an allocation.
  return (mixed ^ (mixed >>> 15)) & 0x7fffffff;
}

function applyToChain(
  state: ChainState,
  command: string,
  index: Index,
  wanted: boolean,
): { readonly state: ChainState; readonly result: string } {
  const hash = chainHash(state.hash, command, index);
  return { state: { count: state.count + 1, hash }, result: wanted ? hex(hash) : "" };
}

function readChain(state: ChainState): string {
  return `${state.count}:${hex(state.hash)}`;
}
