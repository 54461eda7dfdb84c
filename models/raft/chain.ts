import { hex32 } from "../kernel/hex.ts";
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

/**
 * Returns the running hash over all applied commands after one more command is applied at `index`. The raft suite
 * compares members by this hash.
 */
export function chainHash(hash: number, command: string, index: Index): number {
  let mixed = Math.imul(hash ^ index, 0x9e3779b1);
  for (let i = 0; i < command.length; i++) mixed = Math.imul(mixed ^ command.charCodeAt(i), 0x01000193);
  // The hash has 31 bits, so it is never negative.
  return (mixed ^ (mixed >>> 15)) & 0x7fffffff;
}

function applyToChain(
  state: ChainState,
  command: string,
  index: Index,
  wanted: boolean,
): { readonly state: ChainState; readonly result: string } {
  const hash = chainHash(state.hash, command, index);
  return { state: { count: state.count + 1, hash }, result: wanted ? hex32(hash) : "" };
}

function readChain(state: ChainState): string {
  return `${state.count}:${hex32(state.hash)}`;
}
