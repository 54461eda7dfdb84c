import { type ClockReading, type Effect, emptyOrderedMap, type Input, type Step } from "../kernel/index.ts";
import type { RaftMessage, RaftResponse, RaftState, RaftTypes } from "../raft/types.ts";
import { Applying } from "./applying.ts";
import {
  BACKEND_TIMER,
  backendTimer,
  commitWhenDue,
  compactionApplied,
  restoreBackend,
  SCRUB_TIMER,
  scrubTimer,
} from "./backend.ts";
import {
  CALLS_TIMER,
  call,
  expireWaits,
  failWait,
  handleForward,
  OPERATOR,
  takeWait,
  transfersEnded,
} from "./calls.ts";
import { handleLeaseAnswer, handleLeaseCall, renewAfterCheckpoint, retryPostponed } from "./lease-calls.ts";
import {
  LEASE_TIMER,
  leadershipChanged,
  leadershipConfirmed,
  leadershipDoubted,
  leasesApplied,
  leaseTimer,
  takeOverLeases,
} from "./lessor.ts";
import { note } from "./notes.ts";
import { batchConfirmed, batchRefused, retryReads } from "./reads.ts";
import { MemberTurn, type RaftStep } from "./turn.ts";
import type {
  ErrorCode,
  MemberConfig,
  MemberRules,
  MemberState,
  MemberTypes,
  ServerState,
  StoreDurable,
  StoreMessage,
  StoreState,
} from "./types.ts";
import {
  createWatch,
  eventsApplied,
  handleWatchMessage,
  PROGRESS_TIMER,
  progressTimer,
  SYNC_TIMER,
  stateInstalled,
  syncTimer,
} from "./watchers.ts";

/**
 * Starts a store member from its disk: Raft's state, and the keys and leases as last committed to its database (the
 * backend). All other state, such as watchers and waiting calls, begins empty.
 */
export function boot(
  rules: MemberRules,
  durable: StoreDurable,
  config: MemberConfig,
  clock: ClockReading,
): Step<MemberTypes> {
  const { state, effects } = rules.boot(new Applying(rules, []), durable.raft, config.raft, clock);
  const raft = restoreBackend(rules, state, durable.raft, durable.backend);
  const server: ServerState = {
    bootedAt: clock.now,
    ids: 0,
    waits: [],
    reads: { asked: null, waiting: [] },
    lessor: { primaryTerm: 0, clocks: [], confirming: null },
    watchers: [],
    forwarded: { term: 0, ids: emptyOrderedMap(), earlier: emptyOrderedMap() },
    committedIndex: durable.backend === null ? 0 : durable.backend.consistentIndex,
    timers: [],
  };
  const turn = new MemberTurn(rules, clock, { kind: "member", config, raft, server, tickedAt: clock.now });
  for (const effect of effects) turn.effects.push(effect as Effect<MemberTypes>);
  if (raft !== state) turn.note(note.backendRestored);
  if (turn.store.consistentIndex > raft.lastApplied) turn.note(note.backendAheadOfSnapshot);
  // The crash has interrupted the removal of old history (etcd, restore: scheduledCompact).
  if (turn.store.scrubbedRevision < turn.store.compactRevision) compactionApplied(turn);
  return finish(turn);
}

/** Processes one input. Most inputs go to Raft, and most of those change nothing outside Raft's state. */
export function step(rules: MemberRules, state: MemberState, input: Input<MemberTypes>): Step<MemberTypes> {
  const forRaft = raftInput(input);
  if (forRaft === null) {
    const turn = new MemberTurn(rules, input, state);
    take(turn, input);
    return finish(turn);
  }
  const { config, raft: before, server } = state;
  const applying = new Applying(rules, server.waits);
  const { state: raft, effects } = rules.step(applying, before, forRaft);
  const tickedAt = input.kind === "timer" ? input.now : state.tickedAt;
  const awaitsLeases = raft.leader !== null && server.lessor.primaryTerm !== raft.currentTerm;
  if (raft.application === before.application && sameLeadership(before, raft) && !awaitsLeases && !hasReply(effects))
    return {
      state: { kind: "member", config, raft, server, tickedAt },
      effects: effects as readonly Effect<MemberTypes>[],
    };
  const turn = new MemberTurn(rules, input, state);
  turn.state.tickedAt = tickedAt;
  turn.raftStepped(before, raft, effects, applying);
  return finish(turn);
}

function sameLeadership(before: RaftState<StoreState>, after: RaftState<StoreState>): boolean {
  return (
    (before.leader === null) === (after.leader === null) &&
    before.currentTerm === after.currentTerm &&
    before.leaderId === after.leaderId
  );
}

function hasReply(effects: readonly Effect<RaftTypes<StoreState>>[]): boolean {
  for (let i = 0; i < effects.length; i++) if (effects[i]!.kind === "reply") return true;
  return false;
}

/**
 * Returns a store member's input if it is a message or timer for the member's Raft, and null if the store handles it
 * itself.
 */
function raftInput(input: Input<MemberTypes>): Input<RaftTypes<StoreState>> | null {
  switch (input.kind) {
    case "receive":
      return isOfStore(input.message) ? null : (input as Input<RaftTypes<StoreState>>);
    case "timer":
      return isTimerOfStore(input.name) ? null : input;
    case "request":
      return null;
  }
}

function isOfStore(message: StoreMessage): message is Exclude<StoreMessage, RaftMessage<StoreState>> {
  switch (message.kind) {
    case "appendEntries":
    case "appendEntriesReply":
      return false;
    case "call":
    case "answer":
    case "watchCreate":
    case "watchCancel":
    case "watchProgress":
    case "watchAck":
    case "watchResponse":
    case "forward":
    case "leaseCall":
    case "leaseAnswer":
      return true;
    default:
      return false;
  }
}

function isTimerOfStore(name: string): boolean {
  switch (name) {
    case CALLS_TIMER:
    case LEASE_TIMER:
    case BACKEND_TIMER:
    case SCRUB_TIMER:
    case SYNC_TIMER:
    case PROGRESS_TIMER:
      return true;
    default:
      return false;
  }
}

function take(turn: MemberTurn, input: Input<MemberTypes>): void {
  switch (input.kind) {
    case "receive":
      receive(turn, input.from, input.message);
      return;
    case "timer":
      timerFired(turn, input.name);
      return;
    case "request":
      call(turn, OPERATOR, input.id, input.body);
  }
}

function receive(turn: MemberTurn, from: string, message: StoreMessage): void {
  switch (message.kind) {
    case "call":
      call(turn, { kind: "client", process: from }, message.id, message.request);
      return;
    case "watchCreate":
      createWatch(turn, from, message.watchId, message.create);
      return;
    case "watchCancel":
    case "watchProgress":
    case "watchAck":
      handleWatchMessage(turn, from, message);
      return;
    case "forward":
      handleForward(turn, message);
      return;
    case "leaseCall":
      handleLeaseCall(turn, from, message);
      return;
    case "leaseAnswer":
      handleLeaseAnswer(turn, message);
  }
}

function timerFired(turn: MemberTurn, name: string): void {
  const { config, server } = turn.state;
  turn.disarm(name);
  switch (name) {
    case CALLS_TIMER:
      expireWaits(turn);
      retryReads(turn);
      if (server.waits.length > 0 || server.reads.asked !== null) turn.arm(CALLS_TIMER, config.readRetryIntervalUs);
      return;
    case LEASE_TIMER:
      leaseTimer(turn);
      return;
    case BACKEND_TIMER:
      backendTimer(turn);
      return;
    case SCRUB_TIMER:
      scrubTimer(turn);
      return;
    case SYNC_TIMER:
      syncTimer(turn);
      return;
    case PROGRESS_TIMER:
      progressTimer(turn);
  }
}

/**
 * Ends a step of a store member. For each step that its Raft has taken in it, the store first reacts to the result, for
 * example by answering calls. These reactions may send requests to Raft, which add further Raft steps.
 */
function finish(turn: MemberTurn): Step<MemberTypes> {
  for (let i = 0; i < turn.raftSteps.length; i++) followUp(turn, turn.raftSteps[i]!);
  return turn.end();
}

function followUp(turn: MemberTurn, { before, after, replies, outcomes, granted, installed }: RaftStep): void {
  if (!sameLeadership(before, after)) {
    leadershipChanged(turn);
    transfersEnded(turn);
  }
  const old = before.application;
  const now = after.application;
  if (now !== old) {
    if (installed) stateInstalled(turn, old);
    else eventsApplied(turn, old, now);
    leasesApplied(turn, old, now, granted);
    // A snapshot may bring back history that this member had removed.
    if (now.compactRevision !== old.compactRevision || now.scrubbedRevision < old.scrubbedRevision)
      compactionApplied(turn);
    commitWhenDue(turn);
  }
  takeOverLeases(turn);
  retryPostponed(turn);
  for (const { wait, response } of outcomes) {
    if (takeWait(turn, wait.id) === null) continue;
    if (wait.what === "renewal") renewAfterCheckpoint(turn, wait);
    else turn.answer(wait.asker, wait.id, response);
  }
  for (const { id, response } of replies) raftReplied(turn, id, response);
}

function raftReplied(turn: MemberTurn, id: string, response: RaftResponse): void {
  const isConfirmation = turn.state.server.lessor.confirming === id;
  switch (response.kind) {
    case "committed":
      // The call was answered when the command was applied.
      return;
    case "superseded":
    case "unknown":
      turn.note(note.callLeaderChanged);
      failWait(turn, id, "leaderChanged");
      return;
    case "read":
      if (isConfirmation) leadershipConfirmed(turn);
      else batchConfirmed(turn, id);
      return;
    case "transferStarted":
      // The call is answered when the target leads.
      return;
    case "notLeader":
      if (isConfirmation) leadershipDoubted(turn);
      failWait(turn, id, response.leaderHint === null ? "noLeader" : "notLeader");
      batchRefused(turn, id, response.leaderHint === null ? "noLeader" : readRefusal(turn));
      return;
    case "refused":
      if (isConfirmation) leadershipDoubted(turn);
      failWait(turn, id, isTransfer(turn, id) ? "badTransferee" : "tooManyRequests");
      batchRefused(turn, id, "tooManyRequests");
  }
}

/**
 * Returns the error code for a read that a follower cannot serve although it knows a leader: `leaderChanged` if it
 * forwarded the read and then lost that leader, `notLeader` if it does not forward reads.
 */
function readRefusal({ state }: MemberTurn): ErrorCode {
  return state.config.raft.forwardReads ? "leaderChanged" : "notLeader";
}

function isTransfer({ state }: MemberTurn, id: string): boolean {
  return state.server.waits.some((wait) => wait.id === id && wait.what === "transfer");
}
