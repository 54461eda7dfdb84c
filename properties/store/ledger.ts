import type { StoreWorldTypes } from "../../models/client/types.ts";
import type { RequestId } from "../../models/kernel/index.ts";
import type { Entry, Index, Term } from "../../models/raft/types.ts";
import type { Command, Revision } from "../../models/store/types.ts";
import { type CallListener, HistoryRecorder, type RecordedCall } from "../../src/engine/checkers/history-recorder.ts";
import { type StoreModelState, type StoreOp, storeModel } from "../../src/engine/checkers/models/store.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import { SharedMonitor, sharedByRun } from "../../src/engine/checkers/shared-monitor.ts";
import { Witness } from "../../src/engine/checkers/witness.ts";
import { entryAt } from "../raft/log.ts";
import { explainAnswer } from "./answers.ts";
import { STORE_CALLS } from "./calls.ts";
import { COMMANDS } from "./commands.ts";
import type { MemberState, StoreContext, StoreProcess } from "./store-property.ts";

/** A command that some member has applied. */
export interface AppliedCommand {
  readonly index: Index;
  readonly term: Term;
  readonly command: Command;
  /** The first member that applied it, and that member's term at the time. */
  readonly member: string;
  readonly memberTerm: Term;
  /** The store's revision after the command, according to the sequential model. */
  readonly revision: Revision;
}

/** Listens to calls, and to commands when the first member applies them. */
export interface LedgerListener extends CallListener<StoreOp> {
  applied?(applied: AppliedCommand): void;
}

/**
 * Records the calls of a run and its committed commands, together with the content that a sequential store would have
 * after those commands. All properties of a run share this ledger.
 */
export class StoreLedger {
  readonly recorder: HistoryRecorder<StoreWorldTypes, StoreOp>;
  readonly feed: SharedMonitor<StoreWorldTypes>;
  /** The order in which the members have applied the commands. */
  readonly witness = new Witness<StoreModelState, StoreOp>(storeModel, explainAnswer);
  /** The highest log index that any member of the store has applied. */
  upTo: Index = 0;
  /**
   * Whether members have applied commands that the ledger has not seen, so that its record cannot be used for checks.
   */
  incomplete = false;
  /** By index: the command that was applied there, if any. */
  readonly #commands: (AppliedCommand | undefined)[] = [];
  /** The store's revision after the command at each index. */
  readonly #revisions: Revision[] = [1];
  readonly #places = new Map<RequestId, AppliedCommand>();
  readonly #listeners = {
    invoked: new Listeners<RecordedCall<StoreOp>>(),
    returned: new Listeners<RecordedCall<StoreOp>>(),
    never: new Listeners<RecordedCall<StoreOp>>(),
    unknown: new Listeners<RecordedCall<StoreOp>>(),
    applied: new Listeners<AppliedCommand>(),
  };

  constructor() {
    this.recorder = new HistoryRecorder<StoreWorldTypes, StoreOp>(STORE_CALLS, {
      invoked: (call) => this.#listeners.invoked.tell(call),
      returned: (call) => this.#listeners.returned.tell(call),
      never: (call) => this.#listeners.never.tell(call),
      unknown: (call) => this.#listeners.unknown.tell(call),
    });
    this.feed = new SharedMonitor<StoreWorldTypes>({
      concerns: { changes: ["lastApplied", "sessions"], messages: STORE_CALLS.messages, notes: [] },
      onSend: (process, to, message) => this.recorder.onSend(process, to, message),
      onStep: (process, before, after, input) => {
        if (after.kind === "client") this.recorder.onStep(process, before, after, input);
        else if (after.raft.lastApplied > this.upTo) this.#advance(process, before as MemberState, after);
      },
      onCrash: (process) => {
        if (process.config.kind === "client") this.recorder.onCrash(process);
      },
    });
  }

  /**
   * Returns a monitor that keeps this record of calls and committed commands up to date, and registers `listener` with
   * it. The hooks in `own` run after the record has seen each event.
   */
  monitor(listener: LedgerListener, own: Monitor<StoreWorldTypes> = {}): Monitor<StoreWorldTypes> {
    this.#listeners.invoked.add(listener.invoked?.bind(listener));
    this.#listeners.returned.add(listener.returned?.bind(listener));
    this.#listeners.never.add(listener.never?.bind(listener));
    this.#listeners.unknown.add(listener.unknown?.bind(listener));
    this.#listeners.applied.add(listener.applied?.bind(listener));
    return this.feed.with(own);
  }

  /** The content of a sequential store after all applied commands. */
  get committed(): StoreModelState {
    return this.witness.latest;
  }

  /** The revision after the command at an index, or undefined if no member has applied it. */
  revisionAt(index: Index): Revision | undefined {
    return this.#revisions[index];
  }

  /** Where the command of a call was first applied, or undefined. */
  placeOf(id: RequestId): AppliedCommand | undefined {
    return this.#places.get(id);
  }

  commands(): readonly AppliedCommand[] {
    return this.#commands.filter((command) => command !== undefined);
  }

  #advance(process: StoreProcess, before: MemberState, after: MemberState): void {
    const end = after.raft.lastApplied;
    for (let index = this.upTo + 1; index <= end; index++) {
      // An entry that this step has compacted is still in the log before it.
      const entry = entryAt(after.raft.log, index) ?? entryAt(before.raft.log, index);
      if (entry === undefined) this.incomplete = true;
      this.#put(process, after, index, entry);
    }
    this.upTo = end;
  }

  #put({ id: member }: StoreProcess, { raft }: MemberState, index: Index, entry: Entry | undefined): void {
    const command = entry === undefined ? null : commandOf(entry);
    if (command !== null && command.op.kind !== "leaseCheckpoint")
      this.witness.append(command.id, { request: command.op, response: null });
    const { revision } = this.witness.latest;
    this.#revisions[index] = revision;
    if (entry === undefined || command === null) return;
    const applied = { index, term: entry.term, command, member, memberTerm: raft.currentTerm, revision };
    this.#commands[index] = applied;
    if (!this.#places.has(command.id)) this.#places.set(command.id, applied);
    this.#listeners.applied.tell(applied);
  }
}

/** The listeners for one kind of event. */
class Listeners<News> {
  readonly #all: ((news: News) => void)[] = [];

  add(listener: ((news: News) => void) | undefined): void {
    if (listener !== undefined) this.#all.push(listener);
  }

  tell(news: News): void {
    for (const listener of this.#all) listener(news);
  }
}

/** Returns the record of clients' calls and of the store's committed commands, which all monitors of a run share. */
export const storeLedgerOf: (context: StoreContext) => StoreLedger = sharedByRun(() => new StoreLedger());

/** The command of an entry, or null if it has none. */
export function commandOf(entry: Entry): Command | null {
  return entry.kind === "command" ? COMMANDS.read(entry.command) : null;
}
