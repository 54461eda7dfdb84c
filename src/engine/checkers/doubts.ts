import { addCounts } from "../simulator/collections.ts";

/**
 * Signs that a property may check nothing. One run is not enough evidence, so each sentence is mapped to the number
 * of runs that have refuted it. A run without evidence on either side omits the sentence.
 */
export type Doubts = Readonly<Record<string, number>>;

/** Adds up the doubts of several monitors or runs. Returns undefined if they have none. */
export function joinDoubts(parts: readonly (Doubts | undefined)[]): Doubts | undefined {
  const all: Record<string, number> = {};
  for (const part of parts) if (part !== undefined) addCounts(all, part);
  return Object.keys(all).length === 0 ? undefined : all;
}

/** Returns the sentences that no run has refuted. */
export function openDoubtsOf({ doubts = {} }: { readonly doubts?: Doubts | undefined }): readonly string[] {
  return Object.keys(doubts).filter((sentence) => doubts[sentence] === 0);
}
