/**
 * Signs that a property may check nothing. One run is not enough evidence, so each sentence is mapped to the number
 * of runs that have refuted it. A run without evidence on either side omits the sentence.
 */
export type Doubts = Readonly<Record<string, number>>;

/** Adds up the doubts of several monitors or runs. Returns undefined if they have none. */
export function joinDoubts(parts: readonly (Doubts | undefined)[]): Doubts | undefined {
  let all: Record<string, number> | undefined;
  for (const part of parts)
    for (const sentence in part) {
      all ??= {};
      all[sentence] = (all[sentence] ?? 0) + part[sentence]!;
    }
  return all;
}

/** Returns the sentences that no run has refuted. */
export function openDoubtsOf({ doubts = {} }: { readonly doubts?: Doubts | undefined }): readonly string[] {
  return Object.keys(doubts).filter((sentence) => doubts[sentence] === 0);
}
