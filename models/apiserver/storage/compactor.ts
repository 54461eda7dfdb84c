import type { TxnRequest } from "../../store/types.ts";
import { note } from "../notes.ts";
import type { ServerTurn } from "../turn.ts";
import { type CallOutcome, callStore } from "./calls.ts";
import { getKey, valueInstead } from "./requests.ts";

/**
 * The etcd key that all API servers try to write in each compaction interval. The server that succeeds compacts the
 * store (etcd3/compact.go, compactRevKey).
 */
const COMPACT_REV_KEY = "compact_rev_key";

/**
 * Compacts the store once in each interval (etcd3/compact.go, compact). All servers try to write the same key. The
 * first one succeeds, and compacts up to the revision of the interval before; the others learn the key's new version.
 */
export function compactWhenDue(turn: ServerTurn): void {
  const { compactor, config } = turn.state;
  if (compactor.dueAt > turn.now) return;
  const { version, revision } = compactor;
  turn.state.compactor = { version, revision, dueAt: turn.now + config.compactionIntervalUs };
  const request: TxnRequest = {
    kind: "txn",
    compare: [{ key: COMPACT_REV_KEY, target: "version", result: "equal", operand: version }],
    success: [{ kind: "put", key: COMPACT_REV_KEY, value: String(revision), lease: 0, prevKv: false }],
    failure: [getKey(COMPACT_REV_KEY)],
  };
  callStore(turn, "compactor", "", request);
}

/** Handles the store's response to the compactor. After an error, the compactor tries again in the next interval. */
export function compactorAnswered(turn: ServerTurn, response: CallOutcome): void {
  if (response === null) return;
  if (response.kind === "compact") {
    turn.note(note.compacted);
    return;
  }
  if (response.kind !== "txn") return;
  const { version, revision, dueAt } = turn.state.compactor;
  if (response.succeeded) {
    turn.note(note.compactionWon);
    turn.state.compactor = { version: version + 1, revision: response.revision, dueAt };
    // In the first interval, there is no earlier revision.
    if (revision > 0) callStore(turn, "compactor", "", { kind: "compact", revision });
    return;
  }
  turn.note(note.compactionLost);
  const kv = valueInstead(response);
  turn.state.compactor = { version: kv === undefined ? 0 : kv.version, revision: response.revision, dueAt };
}
