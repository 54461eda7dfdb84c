import type { RequestId } from "../kernel/index.ts";
import { CALLS_TIMER } from "./calls.ts";
import { renewConfirmed } from "./lease-calls.ts";
import { note } from "./notes.ts";
import { range } from "./range.ts";
import type { MemberTurn } from "./turn.ts";
import { readTxn } from "./txn.ts";
import type { Asker, ErrorCode, StoreResponse, WaitingRead } from "./types.ts";

const NONE: readonly WaitingRead[] = [];

/**
 * Queues a linearizable read until Raft confirms it. If Raft is already confirming a batch of earlier reads, the new
 * read waits for the next batch, because it may have to see later writes (etcd, linearizableReadLoop; etcd#20418).
 */
export function awaitRead(turn: MemberTurn, asker: Asker, id: RequestId, request: WaitingRead["request"]): void {
  const { config, server } = turn.state;
  const read: WaitingRead = { id, asker, request, deadline: turn.now + config.requestTimeoutUs };
  const { asked, waiting } = server.reads;
  turn.arm(CALLS_TIMER, config.readRetryIntervalUs);
  if (asked !== null) {
    turn.note(note.readBatchJoined);
    server.reads = { asked, waiting: [...waiting, read] };
    return;
  }
  startBatch(turn, [read]);
}

function startBatch(turn: MemberTurn, reads: readonly WaitingRead[]): void {
  const id = turn.newId("r");
  turn.note(note.readBatchStarted);
  turn.state.server.reads = { asked: { id, at: turn.now, reads }, waiting: NONE };
  turn.ask(id, { kind: "read" });
}

/**
 * Answers the reads of a batch after Raft has confirmed that this member's state is recent enough for them, and starts
 * the next batch.
 */
export function batchConfirmed(turn: MemberTurn, id: RequestId): void {
  const { server } = turn.state;
  const { asked, waiting } = server.reads;
  if (asked === null || asked.id !== id) return;
  server.reads = { asked: null, waiting: NONE };
  for (const read of asked.reads) answerRead(turn, read);
  if (waiting.length > 0) startBatch(turn, waiting);
}

/** Fails the reads of a batch that Raft could not confirm, and starts the next batch. */
export function batchRefused(turn: MemberTurn, id: RequestId, code: ErrorCode): void {
  const { server } = turn.state;
  const { asked, waiting } = server.reads;
  if (asked === null || asked.id !== id) return;
  server.reads = { asked: null, waiting: NONE };
  for (const read of asked.reads) turn.refuse(read.asker, read.id, code);
  if (waiting.length > 0) startBatch(turn, waiting);
}

/**
 * Ends reads that have waited too long, and asks Raft again about a batch without an answer (etcd, readIndexRetryTime).
 */
export function retryReads(turn: MemberTurn): void {
  const { config, server } = turn.state;
  const { asked, waiting } = server.reads;
  if (asked === null) return;
  const isInTime = ({ deadline }: WaitingRead) => deadline > turn.now;
  const left = asked.reads.filter(isInTime);
  const leftWaiting = waiting.filter(isInTime);
  const late = [...asked.reads, ...waiting].filter((read) => !isInTime(read));
  for (const { id, asker } of late) {
    turn.note(note.callTimedOut);
    turn.refuse(asker, id, "timeout");
  }
  if (turn.now - asked.at >= config.readRetryIntervalUs) {
    const all = [...left, ...leftWaiting];
    server.reads = { asked: null, waiting: NONE };
    if (all.length === 0) return;
    turn.note(note.readRetried);
    startBatch(turn, all);
  } else if (late.length > 0) server.reads = { asked: { ...asked, reads: left }, waiting: leftWaiting };
}

function answerRead(turn: MemberTurn, { id, asker, request }: WaitingRead): void {
  switch (request.kind) {
    case "range":
      answerWith(turn, asker, id, range(turn.store, request));
      return;
    case "txn":
      answerWith(turn, asker, id, readTxn(turn.store, request));
      return;
    case "leaseKeepAlive":
      renewConfirmed(turn, asker, id, request);
  }
}

function answerWith(turn: MemberTurn, asker: Asker, id: RequestId, response: StoreResponse): void {
  if (response.kind === "error")
    turn.note(response.code === "compacted" ? note.readCompacted : note.readFutureRevision);
  turn.answer(asker, id, response);
}
