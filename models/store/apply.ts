import { unreachable } from "../kernel/index.ts";
import { applyCompact } from "./compaction.ts";
import { applyLeaseCheckpoint, applyLeaseGrant, applyLeaseRevoke } from "./leases.ts";
import { copyOfStore, errorResponse, type StoreDraft } from "./state.ts";
import { applyTxn } from "./txn.ts";
import type { Command, StoreResponse, StoreState } from "./types.ts";
import { applyDeleteRange, applyPut } from "./write.ts";

/** The result of applying a command: the store's new state, and the response for the caller. */
export interface Applied {
  readonly state: StoreState;
  readonly response: StoreResponse;
}

/**
 * Applies a command from the log to the store. The store's state includes the index of the last applied command, so
 * each command is applied exactly once, no matter where replay starts after a restart (etcd#13766).
 *
 * @returns for a command that was already applied: the unchanged state, and a `timeout` error, because the original
 *   response is lost
 */
export function applyCommand(state: StoreState, { op }: Command, index: number): Applied {
  if (index <= state.consistentIndex) return { state, response: errorResponse("timeout") };
  const store = copyOfStore(state);
  // The consistent index advances even if the command is rejected.
  store.consistentIndex = index;
  const response = apply(store, op);
  return { state: store, response };
}

function apply(store: StoreDraft, op: Command["op"]): StoreResponse {
  switch (op.kind) {
    case "put":
      return applyPut(store, op);
    case "deleteRange":
      return applyDeleteRange(store, op);
    case "txn":
      return applyTxn(store, op);
    case "compact":
      return applyCompact(store, op);
    case "leaseGrant":
      return applyLeaseGrant(store, op);
    case "leaseRevoke":
      return applyLeaseRevoke(store, op);
    case "leaseCheckpoint":
      return applyLeaseCheckpoint(store, op);
    default:
      return unreachable(op);
  }
}
