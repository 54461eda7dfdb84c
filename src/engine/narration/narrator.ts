import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { TraceEntry } from "../simulator/trace.ts";

/**
 * The importance of a line. `plumbing`: heartbeats, acknowledgements and renewals that change nothing, shown only with
 * `--all`. `turn`: events on which all later ones depend, such as a new leader.
 */
export const WEIGHT = { plumbing: 0, detail: 1, change: 2, turn: 3 } as const;

export type Weight = (typeof WEIGHT)[keyof typeof WEIGHT];

/** One line of a trace, in the words of the field: `who → whom  what`. */
export interface NarratedLine {
  readonly who: ProcessId;
  /** The other process, if it is about a message. */
  readonly whom?: ProcessId;
  readonly what: string;
  readonly weight: Weight;
  /** Names that the explanation of a violation may use for what the line is about: `default/web-1`, `op6`, `term 4`. */
  readonly about: readonly string[];
  /** Of lines that are alike, a long story only has the last one. Left out: no other is like it. */
  readonly alike?: string;
  /** Lines with the same value repeat each other, and a story folds them into one. Left out: only equal lines do. */
  readonly same?: string;
  /** The facts that become true here: `index 5`. An explanation with these words cites the first such line. */
  readonly facts?: readonly string[];
  /** The line that a program has printed, if it is about one. No trace cuts it. */
  readonly output?: string;
}

/** Describes the entries of one run in words. It gets them in order, and may remember earlier ones. */
export interface Narrator<T extends MachineTypes> {
  /**
   * The lines about an entry, if it needs any. An entry of the kind `words` is the exit of the process: its state is
   * the last one, and `durable` is what is left on its disk.
   */
  tell(entry: TraceEntry<T>): readonly NarratedLine[];
  /** The lines about what a process has done as it started. The entry has its first state. */
  tellStart?(entry: TraceEntry<T>): readonly NarratedLine[];
}
