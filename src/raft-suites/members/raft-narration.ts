import type { Input } from "../../../models/kernel/index.ts";
import { entryAt, lastIndex, memberIds, newestConfiguration, termAt } from "../../../models/raft/index.ts";
import type {
  Configuration,
  Entry,
  RaftDurable,
  RaftMessage,
  RaftRecord,
  RaftState,
  RaftTypes,
} from "../../../models/raft/types.ts";
import { type NarratedLine, WEIGHT, type Weight } from "../../engine/narration/narrator.ts";
import { joinNames, quoteValue } from "../../engine/narration/text.ts";

/** A line of the narrated trace that describes a message, without its sender and receiver. */
export type MessageText = Omit<NarratedLine, "who" | "whom">;

/** Formats a range of log indexes as `entries 5 to 7`, or as `entry 5`. */
function entries(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`;
}

function indexes(first: number, last: number): string[] {
  const names: string[] = [];
  for (let index = Math.max(first, last - 20); index <= last; index++) names.push(`index ${index}`, `entry ${index}`);
  return names;
}

/** Describes a command of the log. */
export type CommandFormatter = (command: string) => string;

const QUOTED: CommandFormatter = (command) => quoteValue(command, 30);

function content(entry: Entry, commands: CommandFormatter): string {
  switch (entry.kind) {
    case "command":
      return commands(entry.command);
    case "noop":
      return "no-op";
    case "configuration":
      return configurationText(entry.configuration);
  }
}

function configurationText({ voters, votersOutgoing, learners }: Configuration): string {
  const joint = votersOutgoing.length === 0 ? "" : `, jointly with ${joinNames(votersOutgoing)}`;
  return `voters ${joinNames(voters)}${joint}${learners.length === 0 ? "" : `, learners ${joinNames(learners)}`}`;
}

export function describeRaftMessage(message: RaftMessage<unknown>, commands = QUOTED): MessageText {
  const { detail, change, plumbing } = WEIGHT;
  const term = "term" in message ? [`term ${message.term}`] : [];
  const say = (what: string, weight: Weight, about: readonly string[] = []) => ({
    what,
    weight,
    about: [...term, ...about],
  });
  switch (message.kind) {
    case "requestPreVote":
      return say(`asks for a pre-vote in term ${message.term}`, detail);
    case "requestPreVoteReply":
      return say(`${message.voteGranted ? "grants" : "refuses"} its pre-vote in term ${message.term}`, detail);
    case "requestVote":
      return say(
        `asks for a vote in term ${message.term}; its log ends with entry ${message.lastLogIndex} of term ${message.lastLogTerm}`,
        detail,
      );
    case "requestVoteReply":
      return message.voteGranted
        ? {
            ...say(`grants its vote in term ${message.term}`, change),
            eventKind: "vote",
            facts: [`vote in term ${message.term}`],
          }
        : say(`refuses its vote in term ${message.term}`, detail);
    case "appendEntries": {
      const { length } = message.entries;
      const first = message.prevLogIndex + 1;
      if (length === 0) return say(`heartbeat of term ${message.term}, round ${message.round}`, plumbing);
      const last = message.prevLogIndex + length;
      const what = length === 1 ? `: ${content(message.entries[0]!, commands)}` : "";
      const text = `sends ${entries(first, last)} as leader of term ${message.term}${what}`;
      return { ...say(text, detail, indexes(first, last)), alike: text };
    }
    case "appendEntriesReply":
      return message.success
        ? {
            ...say(`acknowledges the log up to entry ${message.matchIndex} (round ${message.round})`, plumbing, [
              `index ${message.matchIndex}`,
            ]),
            eventKind: "acknowledge",
            facts: [`acknowledged index ${message.matchIndex}`],
          }
        : say(`refuses the append: its log differs at entry ${message.matchIndex}`, detail);
    case "installSnapshot":
      return say(`sends a snapshot up to entry ${message.snapshot.index}`, change);
    case "installSnapshotReply":
      return say(`has installed the snapshot up to entry ${message.matchIndex}`, detail);
    case "timeoutNow":
      return say("hands over the leadership, and asks it to start an election at once", change);
    case "readIndex":
      return say(`forwards read ${message.id}`, detail, [message.id]);
    case "readIndexReply":
      return say(`confirms read ${message.id} at index ${message.readIndex}`, detail, [message.id]);
  }
}

/** Adds a line about a member. */
type Say = (weight: Weight, what: string, about?: readonly string[], more?: Partial<MessageText>) => void;

/** Returns the lines of the human-readable trace that describe how one step changed a Raft member's state. */
function changesOf(
  id: string,
  input: Input<RaftTypes<unknown>>,
  before: RaftState<unknown>,
  after: RaftState<unknown>,
  commands: CommandFormatter,
): NarratedLine[] {
  if (before === after) return [];
  const lines: NarratedLine[] = [];
  const say: Say = (weight, what, about = [], more = {}) =>
    lines.push({ who: id, what, weight, about: [`term ${after.currentTerm}`, ...about], ...more });
  const dropped = droppedFrom(before, after);
  if (dropped !== null)
    say(WEIGHT.change, `drops ${entries(dropped, lastIndex(before.log))}, which the leader's log does not have`, [
      ...indexes(dropped, lastIndex(before.log)),
    ]);
  roleChange(input, before, after, say);
  const was = newestConfiguration(before).configuration;
  const is = newestConfiguration(after).configuration;
  if (was !== is && JSON.stringify(was) !== JSON.stringify(is))
    say(WEIGHT.change, `has a new configuration: ${configurationText(is)}`, memberIds(is));
  if (after.commitIndex > before.commitIndex) {
    const first = before.commitIndex + 1;
    const entry = first === after.commitIndex ? entryAt(after.log, first) : undefined;
    const what = entry === undefined ? "" : ` of term ${entry.term}: ${content(entry, commands)}`;
    const committed = `commits ${entries(first, after.commitIndex)}${what}`;
    const isLeader = after.role === "leader";
    say(
      isLeader ? WEIGHT.change : WEIGHT.detail,
      committed,
      indexes(first, after.commitIndex),
      isLeader ? { eventKind: "commit", facts: indexes(first, after.commitIndex) } : { alike: `follower ${committed}` },
    );
  }
  return lines;
}

function roleChange(
  input: Input<RaftTypes<unknown>>,
  before: RaftState<unknown>,
  after: RaftState<unknown>,
  say: Say,
): void {
  const term = after.currentTerm;
  if (after.role === "leader" && (before.role !== "leader" || term !== before.currentTerm)) {
    const votes = before.votes.filter(({ granted }) => granted).map(({ from }) => from);
    if (input.kind === "receive" && !votes.includes(input.from)) votes.push(input.from);
    say(
      WEIGHT.turn,
      `becomes leader of term ${term}${votes.length === 0 ? "" : ` with the votes of ${joinNames(votes)}`}`,
      [],
      { eventKind: "elect", facts: [`term ${term}`] },
    );
  } else if (after.role === "candidate" && (before.role !== "candidate" || term !== before.currentTerm))
    say(WEIGHT.change, `becomes a candidate in term ${term}`);
  else if (after.role === "preCandidate" && before.role !== "preCandidate")
    say(WEIGHT.detail, `has not heard from a leader in time, and asks for pre-votes in term ${term + 1}`);
  else if (before.role === "leader" && after.role !== "leader") {
    const why = term > before.currentTerm ? `: it has seen term ${term}` : "";
    say(WEIGHT.turn, `steps down as leader of term ${before.currentTerm}${why}`, [`term ${before.currentTerm}`]);
  }
  if (after.leaderId !== before.leaderId && after.leaderId !== null && after.role === "follower")
    say(WEIGHT.detail, `follows ${after.leaderId} in term ${term}`, [after.leaderId]);
}

/** The index of the first entry that a step removed from the end of the log, or null. */
function droppedFrom({ log: before }: RaftState<unknown>, { log: after }: RaftState<unknown>): number | null {
  if (before === after) return null;
  const last = lastIndex(before);
  if (lastIndex(after) >= last && termAt(after, last) === termAt(before, last)) return null;
  if (after.prevIndex >= last) return null;
  for (let index = Math.max(before.prevIndex, after.prevIndex) + 1; index <= last; index++)
    if (termAt(after, index) !== termAt(before, index)) return index;
  return null;
}

/**
 * Returns the trace line for a record that a member writes to its disk.
 *
 * @param durable the content of the disk before the write
 */
export function recordText(
  { record, sync }: { readonly record: RaftRecord<unknown>; readonly sync: boolean },
  durable: RaftDurable<unknown>,
): MessageText {
  const phrase = writtenText(record, durable);
  // Members sync what others rely on.
  return sync ? phrase : { ...phrase, what: `${phrase.what}, but does not sync it`, weight: WEIGHT.change };
}

function writtenText(record: RaftRecord<unknown>, { hardState: before }: RaftDurable<unknown>): MessageText {
  switch (record.kind) {
    case "hardState": {
      const { currentTerm, votedFor } = record.hardState;
      const isSecond = before.currentTerm === currentTerm && before.votedFor !== null && before.votedFor !== votedFor;
      const vote = votedFor === null ? "" : `, and its vote for ${votedFor}`;
      const what = `writes term ${currentTerm}${vote}${isSecond ? `, after it has voted for ${before.votedFor}` : ""}`;
      return { what, weight: isSecond ? WEIGHT.turn : WEIGHT.detail, about: [`term ${currentTerm}`] };
    }
    case "entries": {
      const last = record.firstIndex + record.entries.length - 1;
      const what = `writes ${entries(record.firstIndex, last)}`;
      return { what, weight: WEIGHT.detail, about: indexes(record.firstIndex, last) };
    }
    case "snapshot":
      return { what: `writes a snapshot up to entry ${record.snapshot.index}`, weight: WEIGHT.detail, about: [] };
  }
}

/**
 * Returns the lines of the human-readable trace for one step of a Raft member: the message that it received, and the
 * changes to its state.
 */
export function narrateRaftStep(
  id: string,
  input: Input<RaftTypes<unknown>>,
  before: RaftState<unknown>,
  after: RaftState<unknown>,
  commands = QUOTED,
): NarratedLine[] {
  const lines: NarratedLine[] = [];
  if (input.kind === "receive" && input.from !== id)
    lines.push({ who: input.from, whom: id, ...describeRaftMessage(input.message, commands) });
  else if (input.kind === "timer")
    lines.push({ who: id, what: `timer ${input.name} fires`, weight: WEIGHT.plumbing, about: [] });
  return [...lines, ...changesOf(id, input, before, after, commands)];
}

/**
 * Returns a trace line that describes the unsaved state that a member loses when its process ends. Returns no line if
 * everything is on disk.
 */
export function narrateMemberExit(
  id: string,
  { currentTerm, votedFor, log }: RaftState<unknown>,
  { hardState, snapshot, log: written }: RaftDurable<unknown>,
): NarratedLine[] {
  const lost: string[] = [];
  const isLater = currentTerm > hardState.currentTerm;
  if (isLater) lost.push(`term ${currentTerm}`);
  if (votedFor !== null && (isLater || votedFor !== hardState.votedFor)) lost.push(`its vote for ${votedFor}`);
  const kept = Math.max(lastIndex(written), snapshot?.index ?? 0);
  const last = lastIndex(log);
  if (last > kept) lost.push(entries(kept + 1, last));
  if (lost.length === 0) return [];
  const about = [`term ${currentTerm}`, ...(last > kept ? indexes(kept + 1, last) : [])];
  return [{ who: id, what: `loses what is not on its disk: ${joinNames(lost)}`, weight: WEIGHT.change, about }];
}
