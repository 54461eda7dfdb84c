/**
 * Functions that read logs, for properties. The model has its own, and a bug in those must not hide from the
 * properties.
 */
import { at, firstDifference } from "../../models/kernel/index.ts";
import type { Configuration, Entry, Index, Log, Snapshot, Term } from "../../models/raft/types.ts";

/** The `prevTerm` of a log in a user's Raft, which does not report the term of its last compacted entry. */
export const UNREPORTED_TERM: Term = -2;

export function lastIndex(log: Log): Index {
  return log.prevIndex + log.entries.length;
}

/** The term of the last entry, which may be compacted. */
export function lastTerm(log: Log): Term {
  const { tail } = log.entries;
  return tail.length === 0 ? log.prevTerm : tail[tail.length - 1]!.term;
}

/** The entry at an index, or undefined if the log does not have it. */
export function entryAt(log: Log, index: Index): Entry | undefined {
  return at(log.entries, index - log.prevIndex - 1);
}

/** The term of the entry at an index. The log also knows that of the last compacted entry. -1: unknown. */
export function termAt(log: Log, index: Index): Term {
  if (index === log.prevIndex) return log.prevTerm;
  const entry = at(log.entries, index - log.prevIndex - 1);
  return entry === undefined ? -1 : entry.term;
}

/** Whether the log has an entry with this index and term, or the index is already covered by a snapshot. */
export function holds(log: Log, snapshot: Snapshot<unknown> | null, index: Index, term: Term): boolean {
  return termAt(log, index) === term || index <= (snapshot === null ? log.prevIndex : snapshot.index);
}

/**
 * Returns the lowest index at which the log `after` has an entry that `before` does not have. If there is none, returns
 * the index after its last entry.
 *
 * Entries are compared by object identity, because logs share what has not changed. After an append, this looks at only
 * one leaf of the tree that stores the entries; after a compaction or truncation, it looks at all remaining entries.
 */
export function firstChange(before: Log, after: Log): Index {
  if (before.prevIndex === after.prevIndex) return after.prevIndex + 1 + firstDifference(before.entries, after.entries);
  const end = Math.min(lastIndex(before), lastIndex(after));
  let index = Math.max(before.prevIndex, after.prevIndex) + 1;
  // Entries below the first log's start are new in the second.
  if (before.prevIndex > after.prevIndex) return after.prevIndex + 1;
  while (index <= end && entryAt(before, index) === entryAt(after, index)) index++;
  return index;
}

/** Whether two entries have the same content. */
export function sameEntry(left: Entry, right: Entry): boolean {
  if (left === right) return true;
  if (left.term !== right.term) return false;
  if (left.kind === "command") return right.kind === "command" && left.command === right.command;
  if (left.kind === "configuration")
    return right.kind === "configuration" && sameConfiguration(left.configuration, right.configuration);
  return right.kind === "noop";
}

/** Whether two configurations have the same members in the same roles, in any order. */
export function sameConfiguration(left: Configuration, right: Configuration): boolean {
  return (
    left === right ||
    (sameMembers(left.voters, right.voters) &&
      sameMembers(left.votersOutgoing, right.votersOutgoing) &&
      sameMembers(left.learners, right.learners) &&
      sameMembers(left.learnersNext, right.learnersNext))
  );
}

export function sameMembers(left: readonly string[], right: readonly string[]): boolean {
  return left.length === right.length && left.every((id) => right.includes(id));
}

/** A short text for an entry, for explanations. */
export function describeEntry(entry: Entry): string {
  switch (entry.kind) {
    case "command":
      return `command "${entry.command}" of term ${entry.term}`;
    case "noop":
      return `no-op of term ${entry.term}`;
    case "configuration":
      return `configuration ${describeConfiguration(entry.configuration)} of term ${entry.term}`;
  }
}

/** A configuration in etcd's notation: voters, then outgoing voters after `&&`, then learners in brackets. */
export function describeConfiguration(configuration: Configuration): string {
  const { voters, votersOutgoing, learners } = configuration;
  const joint = votersOutgoing.length === 0 ? "" : `&&(${votersOutgoing.join(" ")})`;
  const learning = learners.length === 0 ? "" : ` learners=(${learners.join(" ")})`;
  return `(${voters.join(" ")})${joint}${learning}`;
}
