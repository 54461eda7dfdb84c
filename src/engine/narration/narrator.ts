import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { TraceEntry } from "../simulator/trace.ts";

/**
 * The importance of a narrated line, from lowest to highest. `plumbing` is for heartbeats, acknowledgements and
 * renewals that change nothing, and is shown only with `--all`. `turn` is for turning points that all later events
 * depend on, such as a new leader.
 */
export const WEIGHT = { plumbing: 0, detail: 1, change: 2, turn: 3 } as const;

export type Weight = (typeof WEIGHT)[keyof typeof WEIGHT];

/** A line of a trace, described in domain terms. It is printed as `who → whom  what`. */
export interface NarratedLine {
  readonly who: ProcessId;
  /** The other process, if the line is about a message. */
  readonly whom?: ProcessId;
  readonly what: string;
  readonly weight: Weight;
  /**
   * The names of the things that the line is about, as the explanation of a violation may mention them:
   * `default/web-1`, `op6`, `term 4`.
   */
  readonly about: readonly string[];
  /**
   * A key for grouping similar lines. A story that would be too long keeps only the last line of each group. By
   * default, the line is in no group.
   */
  readonly alike?: string;
  /**
   * A key for detecting repeats. A story folds lines with the same key into one. By default, only lines with identical
   * text are folded.
   */
  readonly same?: string;
  /**
   * Labels for the things that come true at this line, such as `index 5`. If the explanation of a violation mentions
   * such a fact, the summary of the events that led to it (its story) includes the first line with that fact.
   */
  readonly facts?: readonly string[];
  /** The text that a program printed, if this line reports program output. Traces never truncate such a line. */
  readonly output?: string;
  /**
   * For a line that only announces a request: the text with which the line about its response begins. A story that has
   * the response omits this line.
   */
  readonly request?: string;
  /** Marks the simulator's own lines about the start of a fault, and about a violation. */
  readonly role?: "fault" | "networkFault" | "violation";
}

/**
 * Describes the trace entries of one run in words. A narrator receives the entries in order, and may remember earlier
 * ones.
 */
export interface Narrator<T extends MachineTypes> {
  /**
   * Returns the lines that describe a trace entry, which may be none. A narrator receives a free-text entry (of the
   * kind `words`) only when a process has exited: its state is then the last one, and `durable` is what is left on its
   * disk.
   */
  tell(entry: TraceEntry<T>): readonly NarratedLine[];
  /** Returns the lines that describe what a process did at startup. The entry has the initial state of the process. */
  tellStart?(entry: TraceEntry<T>): readonly NarratedLine[];
}
