import type { StoreWorldTypes } from "../../models/client/types.ts";
import { entryAt } from "../../properties/raft/log.ts";
import { commandOf } from "../../properties/store/ledger.ts";
import { type NarratedLine, type Narrator, WEIGHT } from "../engine/narration/narrator.ts";
import { noticeKindOf, type TraceEntry } from "../engine/simulator/trace.ts";
import { ProgramNarrator } from "../programs/program-narrator.ts";
import type { ProgramTypes } from "../programs/sandbox/node/machine.ts";
import type { DiskRecord } from "../programs/sandbox/node/realm/disk-records.ts";
import { requestText } from "../raft-suites/members/store-narration.ts";
import { OPERATOR, StoreNarrator } from "../raft-suites/store/narrator.ts";
import { isClientId } from "../raft-suites/store/scenario.ts";
import { readConsistentIndex } from "./backend.ts";
import { asClusterRequest, asClusterResponse, describeChange } from "./cluster-calls.ts";
import { ExpectedResults } from "./expected-results.ts";
import { isIdle } from "./launcher.ts";
import { type RealMemberState, ROLE_LINE } from "./member.ts";
import { describeConfiguration, membershipIn } from "./membership.ts";
import { BLOCKED_LINE } from "./watch-limits.ts";

type Entry = TraceEntry<StoreWorldTypes>;

/** Output, and the file calls that each start makes. */
const ROUTINE_LINE = /^(logs|prints|removes \S+\.touch|truncates \S+\.wal) /;
/** The few of etcd's many log lines that a story shows by default. */
const NOTABLE_LINE =
  /^logs .{0,12}(appl(ying|ied) snapshot|saved snapshot|server error|kvstore restored \(current-rev=(?!1 )|defragmenting|finished defragmenting)/;
const COMPACTION_LINE = /^logs (finished|resume) scheduled compaction .*compact-revision=(\d+)/;

/** Describes clients and their messages as the store suite does, and everything else of a member as that of a program. */
export class RealStoreNarrator implements Narrator<StoreWorldTypes> {
  readonly #store = new StoreNarrator();
  readonly #program = new ProgramNarrator();
  readonly #lastApplied = new Map<string, number>();
  readonly #expected = new ExpectedResults();
  readonly #shown = new Set<string>();
  /** The consistent index with which each member has last started. It skips the entries up to that one. */
  readonly #consistentIndex = new Map<string, number>();

  tell(entry: Entry): readonly NarratedLine[] {
    const { what, process } = entry;
    if (process === null) return [];
    const to =
      what.kind === "lost" ? what.to : what.kind === "effect" && what.effect.kind === "send" ? what.effect.to : "";
    if (isClientId(process.id) || isClientId(to) || (what.kind === "effect" && what.effect.kind === "reply"))
      return clusterLines(entry) ?? this.#ofClient(entry);
    if (what.kind !== "step")
      return [...this.#ofProgram("tell", entry), ...(noticeKindOf(what) === "stepResult" ? this.#applied(entry) : [])];
    const { input } = what;
    if (input.kind === "timer" || (input.kind === "receive" && !isClientId(input.from)))
      return [...this.#ofProgram("tell", entry), ...this.#applied(entry)];
    // Each narrator gets only its part of the step: the input, or the program's output.
    return [
      ...(clusterLines(entry) ?? this.#ofClient({ ...entry, what: { ...what, before: null as never } })),
      ...this.#ofProgram("tell", { ...entry, what: { ...what, input: { ...input, kind: "timer", name: "" } } }),
      ...this.#applied(entry),
    ];
  }

  tellStart(entry: Entry): readonly NarratedLine[] {
    const { process } = entry;
    if (process?.state.kind !== "member") return [];
    this.#lastApplied.delete(process.id);
    const { firstIndex, entries } = (process.state as RealMemberState).wal;
    const last = `index ${firstIndex + entries.length - 1}`;
    const what = isIdle(process.state as RealMemberState)
      ? "does not start etcd, because it is no member"
      : `has a write-ahead log up to ${last}`;
    return [
      { who: process.id, what, weight: WEIGHT.change, about: [last] },
      ...this.#backend(entry),
      ...this.#ofProgram("tellStart", entry),
    ];
  }

  shownState(state: StoreWorldTypes["state"]): unknown {
    if (state.kind !== "member") return state;
    const { raft, wal } = state as RealMemberState;
    return { role: raft.role, term: raft.currentTerm, lastApplied: raft.lastApplied, wal };
  }

  /** Shows the progress of watches, and hides the lines with which a client only passes a call or its answer on. */
  #ofClient(entry: Entry): readonly NarratedLine[] {
    const { what } = entry;
    const event = what.kind === "step" ? what.input : what.kind === "effect" ? what.effect : null;
    const message = event?.kind === "send" || event?.kind === "receive" ? event.message : null;
    const isPassedOn =
      (event?.kind === "request" && (event.body.kind === "call" || event.body.kind === "watch")) ||
      (event?.kind === "reply" && event.response.kind === "done" && event.response.outcome === "ok");
    return this.#store.tell(entry).map((line) => {
      if (isPassedOn) return { ...line, weight: WEIGHT.plumbing };
      if (message?.kind === "watchProgress")
        return this.#shownOnce({ ...line, what: `asks for the progress of watch ${message.watchId}` });
      return message?.kind === "watchResponse" && line.weight === WEIGHT.plumbing ? this.#shownOnce(line) : line;
    });
  }

  #shownOnce(line: NarratedLine): NarratedLine {
    if (this.#shown.has(line.what)) return line;
    this.#shown.add(line.what);
    return { ...line, weight: WEIGHT.detail };
  }

  #backend({ process }: Entry): readonly NarratedLine[] {
    const { id: who, state, recovered } = process!;
    const index = readConsistentIndex(recovered as unknown as readonly DiskRecord[]) ?? 0;
    this.#consistentIndex.set(who, index);
    if (index === 0) return [];
    const { revision } = this.#expected.at((state as RealMemberState).raft.log, index).state;
    const what = `has a backend with the consistent index ${index}, at which the store must have revision ${revision}`;
    return [{ who, what, weight: WEIGHT.turn, about: [`index ${index}`] }];
  }

  #ofProgram(method: "tell" | "tellStart", entry: Entry): readonly NarratedLine[] {
    const hasCrashed = (entry.process!.state as RealMemberState | null)?.exitCode;
    return this.#program[method](entry as unknown as TraceEntry<ProgramTypes>).map((line) => {
      // Even a long story keeps the compactions to a revision that its violation names.
      const [, eventKind, revision] = COMPACTION_LINE.exec(line.what) ?? [];
      if (eventKind !== undefined) return { ...line, eventKind, facts: [`revision ${revision}`] };
      const isRoutine = line.whom !== undefined || ROUTINE_LINE.test(line.what);
      const [, role, term] = ROLE_LINE.exec(line.what) ?? [];
      // The first election is in term 2.
      const isNewRole = role === "leader" || (role === "follower" && Number(term) > 2);
      const isNotable = isNewRole || NOTABLE_LINE.test(line.what) || line.what.includes(BLOCKED_LINE);
      if (hasCrashed || !isRoutine || isNotable) return line;
      const { role: _, ...plain } = line;
      return { ...plain, weight: WEIGHT.plumbing };
    });
  }

  #applied({ process }: Entry): readonly NarratedLine[] {
    const who = process!.id;
    const { raft, wal } = process!.state as RealMemberState;
    const lines: NarratedLine[] = [];
    const first = Math.max(this.#lastApplied.get(who) ?? 0, wal.snapshotIndex) + 1;
    for (let index = first; index <= raft.lastApplied; index++) {
      const version = membershipIn([process!]).versions.find((one) => one.index === index);
      if (version !== undefined) {
        const what = `applies index ${index}: ${describeChange(version.change)}, which gives ${describeConfiguration(version.configuration)}`;
        lines.push({ who, what, weight: WEIGHT.change, about: [`index ${index}`] });
      }
      const command = commandOf(entryAt(raft.log, index)!);
      if (command === null || command.op.kind === "leaseCheckpoint") continue;
      const consistentIndex = this.#consistentIndex.get(who) ?? 0;
      const what = `${index <= consistentIndex ? "skips" : "applies"} index ${index}: ${requestText(command.op)}`;
      const weight = index < consistentIndex ? WEIGHT.plumbing : WEIGHT.detail;
      const line = { who, what, weight, about: [`index ${index}`, command.id] };
      const { state, refusal } = this.#expected.at(raft.log, index);
      if (refusal === null || index <= consistentIndex) lines.push(line);
      else
        lines.push({
          ...line,
          what: `${what}, which must fail because ${refusal}, and leave revision ${state.revision}`,
          weight: WEIGHT.change,
          // A story cites the first line of each kind, so a frequent reason must not hide a rare one.
          eventKind: `must fail because ${refusal}`,
          // If the member carries it out, all its later revisions are wrong, so a violation may name any of them.
          facts: [`revision ${state.revision}`, "revision"],
        });
    }
    this.#lastApplied.set(who, raft.lastApplied);
    return lines;
  }
}

/** Returns the line for an operator's call about the membership or for its answer, and null for any other entry. */
function clusterLines({ what, process }: Entry): readonly NarratedLine[] | null {
  const lines = (who: string, whom: string, id: string, text: string, isChange: boolean) => [
    { who, whom, what: `${id}: ${text}`, weight: isChange ? WEIGHT.turn : WEIGHT.detail, about: [id] },
  ];
  if (what.kind === "step" && what.input.kind === "request") {
    const request = asClusterRequest(what.input.body);
    return (
      request && lines(OPERATOR, process!.id, what.input.id, describeChange(request.change), request.change !== null)
    );
  }
  if (what.kind !== "effect" || what.effect.kind !== "reply") return null;
  const answer = asClusterResponse(what.effect.response);
  if (answer === null) return null;
  const text = `${answer.isOk ? "OK, with" : "ERROR"} ${answer.text}`;
  return lines(process!.id, OPERATOR, what.effect.id, text, answer.change !== null);
}
