import { type CycleEdge, rotateToEarliest } from "./cycles.ts";
import type { Version } from "./log.ts";

/** A decision on the order of two versions of one key. The search either guessed it, or derived it from a conflict. */
export interface VersionOrderChoice {
  readonly earlier: number;
  readonly later: number;
  /** The conflict that the opposite order caused, or null if this choice is a guess. */
  readonly reason: Conflict | null;
}

/** A dependency cycle, and the version order choices that its edges depend on. */
export interface Conflict {
  readonly cycle: readonly CycleEdge[];
  readonly choices: readonly VersionOrderChoice[];
}

/** A line of a proof by cases. Lines between `suppose` and the `conclude` of the same depth are one level deeper. */
export type ProofLine = { readonly depth: number } & (
  | { readonly kind: "suppose" | "conclude"; readonly earlier: number; readonly later: number }
  | { readonly kind: "cycle"; readonly cycle: readonly CycleEdge[] }
  | { readonly kind: "omitted" }
);

/**
 * The maximum number of detailed lines in a proof. Beyond it, the proof states only the conclusions of further cases.
 */
const LINES_MAX = 60;

/**
 * Turns a conflict that depends on no guess into a proof by cases, and lists the transactions that the proof mentions.
 */
export function proofOf(
  root: Conflict,
  versions: readonly Version[],
): { readonly proof: readonly ProofLine[]; readonly transactions: number[] } {
  const proof: ProofLine[] = [];
  const transactions = new Set<number>();
  const write = (conflict: Conflict, depth: number, outer: ReadonlySet<VersionOrderChoice>): void => {
    const known = new Set(outer);
    for (const choice of conflict.choices) {
      if (choice.reason === null || known.has(choice)) continue;
      const { earlier, later } = choice;
      proof.push({ kind: "suppose", depth, earlier: later, later: earlier });
      if (proof.length + 2 * depth > LINES_MAX) proof.push({ kind: "omitted", depth: depth + 1 });
      else write(choice.reason, depth + 1, known);
      proof.push({ kind: "conclude", depth, earlier, later });
      known.add(choice);
      transactions.add(versions[earlier]!.writer).add(versions[later]!.writer);
    }
    proof.push({ kind: "cycle", depth, cycle: rotateToEarliest(conflict.cycle) });
    for (const { from } of conflict.cycle) transactions.add(from);
  };
  write(root, 0, new Set());
  return { proof, transactions: [...transactions].sort((a, b) => a - b) };
}
