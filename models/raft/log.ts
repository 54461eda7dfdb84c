import { append, appendAll, at, drop, emptyVector, slice, take } from "../kernel/index.ts";
import type { Entry, Index, Log, Term } from "./types.ts";

export const EMPTY_LOG: Log = Object.freeze({ prevIndex: 0, prevTerm: 0, entries: emptyVector<Entry>() });

/** The index of the last entry. In an empty log, that of the last compacted entry. */
export function lastIndex(log: Log): Index {
  return log.prevIndex + log.entries.length;
}

/** The term of the last entry. In an empty log, that of the last compacted entry. */
export function lastTerm(log: Log): Term {
  return termAt(log, lastIndex(log));
}

/** The entry at an index, or undefined if it is compacted or past the end. */
export function entryAt(log: Log, index: Index): Entry | undefined {
  return at(log.entries, index - log.prevIndex - 1);
}

/** The term of the entry at an index; -1 if it is unknown, below the compaction, or past the end. */
export function termAt(log: Log, index: Index): Term {
  if (index === log.prevIndex) return log.prevTerm;
  const entry = at(log.entries, index - log.prevIndex - 1);
  return entry === undefined ? -1 : entry.term;
}

/** Whether the log has an entry with this index and term. The last compacted entry counts too. */
export function holds(log: Log, index: Index, term: Term): boolean {
  return termAt(log, index) === term;
}

/** Returns up to `count` entries starting at index `first`, which must not have been compacted. */
export function entriesFrom(log: Log, first: Index, count: number): readonly Entry[] {
  const start = first - log.prevIndex - 1;
  return slice(log.entries, start, start + count);
}

export function appendEntry(log: Log, entry: Entry): Log {
  return { prevIndex: log.prevIndex, prevTerm: log.prevTerm, entries: append(log.entries, entry) };
}

/** Replaces everything from `firstIndex` on by `entries`. `firstIndex` is at most one past the end. */
export function replaceFrom(log: Log, firstIndex: Index, entries: readonly Entry[]): Log {
  if (entries.length === 1 && firstIndex === lastIndex(log) + 1) return appendEntry(log, entries[0]!);
  const kept = take(log.entries, firstIndex - log.prevIndex - 1);
  return { prevIndex: log.prevIndex, prevTerm: log.prevTerm, entries: appendAll(kept, entries) };
}

/** Removes the entries up to `index`, which the log must hold. */
export function compactTo(log: Log, index: Index): Log {
  if (index <= log.prevIndex) return log;
  return {
    prevIndex: index,
    prevTerm: termAt(log, index),
    entries: drop(log.entries, index - log.prevIndex),
  };
}

/** An empty log that begins after a snapshot. */
export function logAfter(index: Index, term: Term): Log {
  return { prevIndex: index, prevTerm: term, entries: emptyVector() };
}

/**
 * Whether a log that ends at `lastLogIndex` and `lastLogTerm` is at least as up-to-date as `log`. Raft 5.4.1: "If the
 * logs have last entries with different terms, then the log with the later term is more up-to-date. If the logs end
 * with the same term, then whichever log is longer is more up-to-date."
 */
export function logIsUpToDate(log: Log, lastLogIndex: Index, lastLogTerm: Term): boolean {
  const ownTerm = lastTerm(log);
  if (lastLogTerm !== ownTerm) return lastLogTerm > ownTerm;
  return lastLogIndex >= lastIndex(log);
}

/**
 * Returns the largest index, up to `index`, whose term is at most `term`. Given an index and term from another member's
 * log, this is the last index at which the two logs may agree (etcd raft, log.findConflictByTerm).
 */
export function findConflictByTerm(log: Log, index: Index, term: Term): Index {
  let candidate = Math.min(index, lastIndex(log));
  while (candidate > log.prevIndex && termAt(log, candidate) > term) candidate--;
  return candidate;
}
