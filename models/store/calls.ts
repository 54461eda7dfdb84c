import { emptyOrderedMap, mapHas, mapSet, type RequestId } from "../kernel/index.ts";
import type { MemberId, Term } from "../raft/types.ts";
import { NO_LEASE } from "./attachments.ts";
import { commitBackend } from "./backend.ts";
import { askAboutLease } from "./lease-calls.ts";
import { note } from "./notes.ts";
import { range } from "./range.ts";
import { awaitRead } from "./reads.ts";
import type { MemberTurn } from "./turn.ts";
import { isReadOnly, isSerializable, readTxn } from "./txn.ts";
import type { Asker, Command, ErrorCode, LeaseId, PeerMessage, StoreRequest, StoreResponse, Wait } from "./types.ts";
import { validateRequest } from "./validate.ts";

export const CALLS_TIMER = "calls";
export const NOBODY: Asker = { kind: "nobody", process: "" };
export const OPERATOR: Asker = { kind: "operator", process: "" };

/** etcd's answers to `defragment` and `moveLeader` have no header (v3rpc/maintenance.go). */
const NO_REVISION = 0;

type Forward = Extract<PeerMessage, { kind: "forward" }>;

/** Handles a request from a client or the operator (etcd, v3_server.go). */
export function call(turn: MemberTurn, asker: Asker, id: RequestId, request: StoreRequest): void {
  const { config } = turn.state;
  const error = validateRequest(request, config.txnOpsMax);
  if (error !== null) {
    turn.note(note.callRefused);
    turn.refuse(asker, id, error);
    return;
  }
  switch (request.kind) {
    case "range":
      if (request.serializable) answerNow(turn, asker, id, range(turn.store, request));
      else awaitRead(turn, asker, id, request);
      return;
    case "txn":
      if (!isReadOnly(request)) propose(turn, asker, id, request);
      else if (isSerializable(request)) answerNow(turn, asker, id, readTxn(turn.store, request));
      else awaitRead(turn, asker, id, request);
      return;
    case "leaseGrant": {
      const ttlUs = Math.max(request.ttlUs, config.leaseTtlMinUs);
      propose(turn, asker, id, { kind: "leaseGrant", id: request.id, ttlUs });
      return;
    }
    case "put":
    case "deleteRange":
    case "compact":
    case "leaseRevoke":
      propose(turn, asker, id, request);
      return;
    case "leaseKeepAlive":
    case "leaseTimeToLive":
      askAboutLease(turn, asker, id, request);
      return;
    case "defragment":
      commitBackend(turn, true);
      turn.note(note.backendDefragmented);
      turn.answer(asker, id, { kind: "defragment", revision: NO_REVISION });
      return;
    case "moveLeader":
      moveLeader(turn, asker, id, request.to);
  }
}

/**
 * Handles a request to transfer leadership to `to` (etcd, EtcdServer.MoveLeader). The call ends when the target becomes
 * leader, for whatever reason, or when it times out.
 */
function moveLeader(turn: MemberTurn, asker: Asker, id: RequestId, to: MemberId): void {
  const { config, raft } = turn.state;
  if (raft.leader === null) {
    refuseWithoutLeadership(turn, asker, id);
    return;
  }
  wait(turn, asker, id, "transfer", NO_LEASE, to);
  if (to === config.raft.id) transfersEnded(turn);
  else turn.ask(id, { kind: "transferLeadership", to });
}

/** Answers the pending `moveLeader` calls whose target is now the leader. */
export function transfersEnded(turn: MemberTurn): void {
  const { raft, server } = turn.state;
  if (raft.leaderId === null) return;
  for (const { id, asker, transferee } of server.waits) {
    if (transferee !== raft.leaderId) continue;
    takeWait(turn, id);
    turn.answer(asker, id, { kind: "moveLeader", revision: NO_REVISION });
  }
}

function answerNow(turn: MemberTurn, asker: Asker, id: RequestId, response: StoreResponse): void {
  turn.note(note.readSerializable);
  turn.answer(asker, id, response);
}

/**
 * Puts a command into the log. A follower sends it to the leader, as etcd's raft forwards MsgProp. This member answers
 * the call when it applies the command.
 *
 * @param renews the lease whose renewal waits for this command
 */
export function propose(
  turn: MemberTurn,
  asker: Asker,
  id: RequestId,
  op: Command["op"],
  renews: LeaseId = NO_LEASE,
): void {
  const { config, raft } = turn.state;
  if (raft.leader === null && (raft.leaderId === null || !config.forwardProposals)) {
    refuseWithoutLeadership(turn, asker, id);
    return;
  }
  wait(turn, asker, id, renews === NO_LEASE ? "command" : "renewal", renews);
  const command = turn.rules.commands.write({ id, op });
  if (raft.leader !== null) {
    turn.ask(id, { kind: "propose", command });
    return;
  }
  turn.note(note.callForwarded);
  turn.send(raft.leaderId!, { kind: "forward", term: raft.currentTerm, id, command });
}

export function refuseWithoutLeadership(turn: MemberTurn, asker: Asker, id: RequestId): void {
  const known = turn.state.raft.leaderId !== null;
  turn.note(known ? note.callNotLeader : note.callNoLeader);
  turn.refuse(asker, id, known ? "notLeader" : "noLeader");
}

/**
 * Registers a call that the member will answer later, or fail after the request timeout. `what` says what the call
 * waits for, such as a command being applied or a leadership transfer. See {@link Wait} for the other parameters.
 */
export function wait(
  turn: MemberTurn,
  asker: Asker,
  id: RequestId,
  what: Wait["what"],
  lease: LeaseId = NO_LEASE,
  transferee: MemberId | null = null,
): void {
  const { config, server } = turn.state;
  const deadline = turn.now + config.requestTimeoutUs;
  server.waits = [...server.waits, { id, asker, deadline, what, lease, transferee }];
  turn.arm(CALLS_TIMER, config.readRetryIntervalUs);
}

/**
 * The number of forwarded request ids that a leader remembers in order to detect duplicates. It keeps at least this
 * many and at most twice as many, however long its term lasts. That is enough because a duplicate arrives soon after
 * the original.
 */
const FORWARDED_KEPT = 1000;

/** Handles a command that a follower has forwarded for its client, by proposing it. */
export function handleForward(turn: MemberTurn, { term, id, command }: Forward): void {
  if (!takesOnce(turn, term, id)) return;
  turn.note(note.forwardTaken);
  turn.ask(id, { kind: "propose", command });
}

/**
 * Whether this member should execute a request that another member has forwarded. It does so only as the leader of the
 * term in which the request was sent, and only once, because the network may duplicate messages between members.
 */
export function takesOnce(turn: MemberTurn, term: Term, id: RequestId): boolean {
  const { raft, server } = turn.state;
  if (raft.leader === null || raft.currentTerm !== term) {
    turn.note(note.forwardRefused);
    return false;
  }
  const none = emptyOrderedMap<true>();
  const { ids, earlier } = server.forwarded.term === term ? server.forwarded : { ids: none, earlier: none };
  if (mapHas(ids, id) || mapHas(earlier, id)) {
    turn.note(note.forwardDuplicate);
    return false;
  }
  const isFull = ids.size >= FORWARDED_KEPT;
  server.forwarded = { term, ids: mapSet(isFull ? none : ids, id, true), earlier: isFull ? ids : earlier };
  return true;
}

/** Removes the waiting call with this id and returns it. Returns null if there is no such call. */
export function takeWait({ state: { server } }: MemberTurn, id: RequestId): Wait | null {
  const found = server.waits.find((waiting) => waiting.id === id);
  if (found === undefined) return null;
  server.waits = server.waits.filter((other) => other !== found);
  return found;
}

/** Fails the waiting call with this id, if there is one, with the error `code`. */
export function failWait(turn: MemberTurn, id: RequestId, code: ErrorCode): void {
  const waited = takeWait(turn, id);
  if (waited !== null) turn.refuse(waited.asker, id, code);
}

/**
 * Ends calls that have waited too long (etcd: "etcdserver: request timed out"). Their commands may still be carried
 * out.
 */
export function expireWaits(turn: MemberTurn): void {
  const { server } = turn.state;
  const late = server.waits.filter(({ deadline }) => deadline <= turn.now);
  if (late.length > 0) server.waits = server.waits.filter(({ deadline }) => deadline > turn.now);
  for (const { id, asker } of late) {
    turn.note(note.callTimedOut);
    turn.refuse(asker, id, "timeout");
  }
}
