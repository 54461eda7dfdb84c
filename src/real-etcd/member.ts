/** A real member as a process of the store suite. */

import { append, type Effect, emptyVector, type Input, type Machine, type Step } from "../../models/kernel/index.ts";
import type { Configuration, Entry, Log } from "../../models/raft/types.ts";
import { applyCommand } from "../../models/store/apply.ts";
import { INITIAL_STORE } from "../../models/store/state.ts";
import type { Command, MemberConfig, MemberState, MemberTypes, StoreState } from "../../models/store/types.ts";
import { COMMANDS } from "../../properties/store/commands.ts";
import type { ProgramConfig, ProgramTypes } from "../programs/sandbox/node/machine.ts";
import type { DiskRecord } from "../programs/sandbox/node/realm/disk-records.ts";
import { storeRefusal } from "../raft-suites/members/connections.ts";
import { isClientId } from "../raft-suites/store/scenario.ts";
import { readConsistentIndex } from "./backend.ts";
import { Bridge } from "./bridge.ts";
import { designedExitOf, FAILED_JOIN_LINE, isIdle } from "./launcher.ts";
import type { Membership } from "./membership.ts";
import { commandIn, type RawEntry } from "./messages.ts";
import { WalReader, type WrittenLog } from "./wal.ts";
import { BLOCKED_LINE } from "./watch-limits.ts";

/**
 * The state of the program, in the shape of a modelled member. Of that shape, `role`, `currentTerm` and `lastApplied`
 * are observed. `log` has the entries that the cluster has applied, and `application` has the content that the member
 * must have at `lastApplied`, or at the consistent index of an installed snapshot if that is higher. The other fields
 * keep their initial values.
 */
export type RealMemberState = ProgramTypes["state"] &
  MemberState & {
    readonly wal: WrittenLog;
    /** The configuration that the member must have at `lastApplied`. */
    readonly configuration: Configuration;
    readonly designedExit: ReturnType<typeof designedExitOf>;
    /** Describes an entry that this member has applied in place of the one that was first applied at its index. */
    readonly conflict: string | null;
  };

export interface RealMemberTypes
  extends Pick<ProgramTypes, "record" | "durable">,
    Pick<MemberTypes, "request" | "response"> {
  readonly state: RealMemberState;
  readonly message: ProgramTypes["message"] | MemberTypes["message"];
  readonly config: ProgramConfig & MemberConfig & { membership(): Membership };
}

/** The prefix of the line that a member prints before it applies an entry. */
export const APPLY_PREFIX = "seatrial:apply ";
export const ROLE_LINE = /became (?:pre-)?(leader|follower|candidate) at term (\d+)/;
/** A member logs this when the backend of a snapshot has replaced its own, and before it serves from the new one. */
const RESTORE_LINE = '"restoring mvcc store"';
const COMPACTION_LINE = /"compact tree index","revision":(\d+)/;

/** The notes of the model for which scenarios may wait, each with the line that etcd logs at that moment. */
export const NOTES: ReadonlyMap<string, RegExp> = new Map([
  ["election/won", /became leader at term/],
  ["election/leader-stepped-down", /stepped down to follower/],
  ["transfer/started", /starts to transfer leadership/],
  ["configuration/switched", /switched to configuration/],
  ["store/state-installed", /"applied snapshot"/],
  ["store/compaction/compacted", /"compact tree index"/],
  ["store/compaction/history-removed", /"finished scheduled compaction"/],
  ["store/defragmented", /"finished defragmenting directory"/],
  ["store/watch/blocked", new RegExp(BLOCKED_LINE)],
]);

/** The entries that the members of one run have applied, and the content of a correct store after each. */
export class AppliedLog {
  log: Log = { prevIndex: 0, prevTerm: 0, entries: emptyVector() };
  readonly contents: StoreState[] = [INITIAL_STORE];
  /** The revision after the command of each call. */
  readonly revisions = new Map<string, number>();
  readonly #first: (RawEntry & { readonly member: string })[] = [];

  /** Returns the conflict with the entries that were applied before, or null. */
  add({ id, leaseTtlMinUs, membership }: RealMemberTypes["config"], entry: RawEntry): string | null {
    const { index, term, data } = entry;
    const first = this.#first[index];
    if (first !== undefined) {
      if (first.term === term && Buffer.compare(first.data, data) === 0) return null;
      return `${id} applies an entry of term ${term} at index ${index}, where ${first.member} has applied another one of term ${first.term}`;
    }
    if (index !== this.contents.length)
      return `${id} applies index ${index}, but no member has applied index ${this.contents.length}`;
    this.#first[index] = { ...entry, member: id };
    membership().apply(entry);
    this.#append(entry, commandIn(entry, leaseTtlMinUs));
    return null;
  }

  #append({ index, term }: RawEntry, command: Command | null): void {
    const before = this.contents.at(-1)!;
    const entry: Entry =
      command === null ? { kind: "noop", term } : { kind: "command", term, command: COMMANDS.write(command) };
    this.log = { ...this.log, entries: append(this.log.entries, entry) };
    this.contents.push(command === null ? before : applyCommand(before, command, index).state);
    if (command !== null) this.revisions.set(command.id, this.contents.at(-1)!.revision);
  }
}

/**
 * Returns the machine of one member in one run. Like a program, it cannot repeat a step.
 *
 * @param blank the state of a modelled member at its first start
 */
export function realMember(
  program: Machine<ProgramTypes>,
  blank: MemberState,
  applied: AppliedLog,
): Machine<RealMemberTypes> {
  let config: RealMemberTypes["config"];
  let bridge: Bridge;
  let reader: WalReader;
  let inner: ProgramTypes["state"];
  let hasFailedToJoin = false;
  let disk: DiskRecord[];
  let restoredIndex = 0;

  function translate({ effects }: Step<ProgramTypes>): readonly Effect<RealMemberTypes>[] {
    return effects.flatMap((effect): readonly unknown[] =>
      effect.kind === "reply" ? bridge.fromProgram(effect.id, effect.response) : [effect],
    ) as Effect<RealMemberTypes>[];
  }

  function observe(before: RealMemberState | null, step: Step<ProgramTypes>): Step<RealMemberTypes> {
    const written = step.effects.flatMap((effect) => (effect.kind === "persist" ? (effect.record as DiskRecord) : []));
    disk.push(...written);
    const wal = reader.read(written);
    if (step.state === inner && wal === before?.wal) return { state: before, effects: translate(step) };
    inner = step.state;

    let { role, currentTerm, lastApplied } = (before ?? blank).raft;
    let conflict = before?.conflict ?? null;
    const printed: string[] = [];
    const notes: Effect<RealMemberTypes>[] = [];
    for (const line of inner.printed) {
      if (line.startsWith(APPLY_PREFIX)) {
        const { Type = 0, Term, Index, Data } = JSON.parse(line.slice(APPLY_PREFIX.length));
        conflict ??= applied.add(config, {
          type: Type,
          term: Term,
          index: Index,
          data: Buffer.from(Data ?? "", "base64"),
        });
        lastApplied = Math.max(lastApplied, Index);
        // The member prints an entry before it applies it, so only the earlier entries have certainly taken effect.
        bridge.noteCompaction(applied.contents[Index - 1]?.compactRevision ?? 0);
        continue;
      }
      printed.push(line);
      hasFailedToJoin ||= FAILED_JOIN_LINE.test(line);
      bridge.noteCompaction(Number(COMPACTION_LINE.exec(line)?.[1] ?? 0));
      if (line.includes(RESTORE_LINE)) restoredIndex = readConsistentIndex(disk) ?? 0;
      const change = ROLE_LINE.exec(line);
      if (change !== null) {
        role = change[1] as typeof role;
        currentTerm = Number(change[2]);
      }
      for (const [name, pattern] of NOTES) if (pattern.test(line)) notes.push({ kind: "note", name });
    }
    lastApplied = Math.min(Math.max(lastApplied, wal.snapshotIndex), applied.contents.length - 1);
    const raft = {
      ...blank.raft,
      role,
      currentTerm,
      lastApplied,
      log: applied.log,
      application: applied.contents[Math.max(lastApplied, restoredIndex)] ?? applied.contents[lastApplied]!,
    };
    const configuration = config.membership().at(lastApplied);
    const designedExit = designedExitOf(inner, config, config.membership(), hasFailedToJoin);
    const lessor = { ...blank.server.lessor, primaryTerm: role === "leader" ? currentTerm : 0 };
    const server = { ...blank.server, lessor };
    return {
      state: { ...inner, ...blank, printed, raft, server, wal, conflict, configuration, designedExit },
      effects: [...translate(step), ...notes],
    };
  }

  return {
    disk: program.disk as unknown as Machine<RealMemberTypes>["disk"],
    boot(records, own, reading) {
      hasFailedToJoin = false;
      disk = [...records] as DiskRecord[];
      restoredIndex = 0;
      config = own;
      bridge = new Bridge(config.requestTimeoutUs, applied.revisions, config.membership());
      reader = new WalReader();
      reader.read(disk);
      return observe(null, program.boot(records, config, reading));
    },
    step(state, input) {
      if (input.kind === "timer" || (input.kind === "receive" && !isClientId(input.from)))
        return observe(state, program.step(inner, input as Input<ProgramTypes>));
      if (input.kind === "receive" && isIdle(inner)) {
        const message = storeRefusal(input.message as MemberTypes["message"]);
        return { state, effects: message === null ? [] : [{ kind: "send", to: input.from, message }] };
      }
      const translated = bridge.toProgram(input as Parameters<Bridge["toProgram"]>[0]);
      if ("effects" in translated)
        return { state: { ...state, printed: [] }, effects: translated.effects as readonly Effect<RealMemberTypes>[] };
      return observe(state, program.step(inner, { kind: "request", now: input.now, wall: input.wall, ...translated }));
    },
  };
}
