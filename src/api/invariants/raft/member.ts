/** A member of a user's Raft, in the form in which the properties of the Raft model read one. */
import { appendAll, emptyVector, type MachineTypes, take } from "../../../../models/kernel/index.ts";
import type { Entry, Index, Log, Term } from "../../../../models/raft/types.ts";
import { entryAt, lastIndex, UNREPORTED_TERM } from "../../../../properties/raft/log.ts";
import type { Member, MemberState } from "../../../../properties/raft/raft-property.ts";
import { samePlainData } from "../../../engine/checkers/plain-data.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import { identityOf } from "../functions.ts";
import type { CheckedStatus, RaftLogEntry } from "./status.ts";

/** A log may count from 0. */
const EMPTY_LOG: Log = { prevIndex: -1, prevTerm: UNREPORTED_TERM, entries: emptyVector() };

function stateOf(role: MemberState["role"], currentTerm: Term, log: Log, commitIndex: Index): MemberState {
  // Only properties that read no other field are used for users.
  return { role, currentTerm, log, commitIndex, lastApplied: commitIndex, snapshot: null } as MemberState;
}

/** The state in which each start of a process begins. */
const BLANK = stateOf("follower", 0, EMPTY_LOG, -1);

/** An entry with the user's command, from which it was made. */
type ShownEntry = Entry & { readonly given: unknown };

/**
 * A step is seen before its writes reach the disk, and a crash may undo it. That is harmless where other members had to
 * agree, but the only voter of a cluster elects itself and commits alone. So two things count only later:
 *
 * - A leader's commit of an entry counts from the step after the one that appended the entry.
 * - Until another member has reached a leader's term, its uncommitted entries are hidden, and a restart undoes its
 *   election.
 */
export class ObservedMember<T extends MachineTypes> {
  readonly id: string;
  readonly index: number;
  readonly host: string;
  readonly process: ProcessView<T>;
  /** The last status of the running process. Undefined: it has not started. Null: it is no member. */
  reported: CheckedStatus | null | undefined;
  state = BLANK;
  readonly durable = { log: EMPTY_LOG };
  /** Counts the restarts that followed an election which another member has seen. */
  incarnation = 0;
  /** The highest term of such an election before the last restart. The member must have stored that term. */
  ledBeforeRestart: Term = -1;
  /** The highest term in which it was seen, in any of its starts; -1: it has never had a status. */
  highestTerm: Term = -1;
  readonly #all: readonly ObservedMember<T>[];
  #lastLed: Term = -1;
  /** The user's last index at the previous step. */
  #lastIndex: Index = -1;
  /** Whether `state` leaves out something that is reported. */
  #isBehind = false;

  /** @param all the members of the run, this one included */
  constructor(process: ProcessView<T>, all: readonly ObservedMember<T>[]) {
    ({ id: this.id, index: this.index, host: this.host } = process);
    this.process = process;
    this.#all = all;
  }

  get status(): Member["status"] {
    const { status } = this.process;
    return status === "up" && !this.reported ? "down" : status;
  }

  get apart(): boolean {
    return this.process.apart === true;
  }

  /** The same object, for the properties of the model. */
  get view(): Member {
    return this as unknown as Member;
  }

  restart(): void {
    if (this.#isSeenByOthers(this.#lastLed)) {
      this.incarnation++;
      this.ledBeforeRestart = Math.max(this.ledBeforeRestart, this.#lastLed);
    }
    this.#lastLed = -1;
    this.#lastIndex = -1;
    this.reported = undefined;
    this.state = BLANK;
  }

  /** Takes the status after a step. `state` stays the same object if nothing has changed. */
  update(reported: CheckedStatus | null | undefined): void {
    const isSame = reported === this.reported && !this.#isBehind;
    this.reported = reported;
    if (isSame || !reported) return;
    const { term, role, firstIndex, log: entries } = reported;
    const last = firstIndex + entries.length - 1;
    const leads = role === "leader";
    const commit = Math.min(reported.commitIndex, last, leads ? this.#lastIndex : last);
    let length = entries.length;
    if (leads && !this.#isSeenByOthers(term))
      while (length > 0 && entries[length - 1]!.term === term && firstIndex + length - 1 > commit) length--;
    this.#isBehind = length < entries.length || commit < Math.min(reported.commitIndex, last);
    this.#lastIndex = last;
    this.highestTerm = Math.max(this.highestTerm, term);
    if (leads) this.#lastLed = term;

    const before = this.state;
    const log = logOf(before.log, firstIndex, entries, length);
    // A commit says nothing without its entry, which may be compacted already.
    const commitIndex = commit >= firstIndex ? commit : Math.min(before.commitIndex, firstIndex - 1);
    if (role !== before.role || term !== before.currentTerm || log !== before.log || commitIndex !== before.commitIndex)
      this.state = stateOf(role, term, log, commitIndex);
  }

  #isSeenByOthers(term: Term): boolean {
    return term >= 0 && this.#all.some((other) => other !== this && other.highestTerm >= term);
  }
}

/** The first `length` entries as a log. It shares with the previous log what has not changed, as the model's does. */
function logOf(previous: Log, firstIndex: Index, entries: readonly RaftLogEntry[], length: number): Log {
  const prevIndex = firstIndex - 1;
  const known = (i: number) => {
    const shown = entryAt(previous, firstIndex + i) as ShownEntry | undefined;
    return shown?.term === entries[i]!.term && samePlainData(shown.given, entries[i]!.command) ? shown : undefined;
  };
  let kept = 0;
  if (prevIndex === previous.prevIndex) {
    while (kept < length && known(kept) !== undefined) kept++;
    if (kept === length && lastIndex(previous) === prevIndex + length) return previous;
  }
  const rest = entries.slice(kept, length).map((entry, i) => known(kept + i) ?? entryOf(entry));
  return { prevIndex, prevTerm: UNREPORTED_TERM, entries: appendAll(take(previous.entries, kept), rest) };
}

function entryOf({ term, command }: RaftLogEntry): ShownEntry {
  const entry: Entry =
    command === undefined || command === null
      ? { kind: "noop", term }
      : { kind: "command", term, command: typeof command === "string" ? command : identityOf(command) };
  // Not enumerable, so that evidence shows each command once.
  return Object.defineProperty(entry, "given", { value: command }) as ShownEntry;
}
