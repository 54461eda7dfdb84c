import { covers } from "./key-range.ts";
import type { DeleteRangeRequest, ErrorCode, Key, StoreRequest, TxnOp, TxnRequest } from "./types.ts";

/**
 * Validates a request without looking at the store's content (etcd, v3rpc/key.go). Returns the error code, or null if
 * the request is valid.
 */
export function validateRequest(request: StoreRequest, txnOpsMax: number): ErrorCode | null {
  switch (request.kind) {
    case "put":
    case "range":
    case "deleteRange":
      return request.key === "" ? "emptyKey" : null;
    case "txn":
      return validateTxn(request, txnOpsMax);
    default:
      return null;
  }
}

function validateTxn({ compare, success, failure }: TxnRequest, txnOpsMax: number): ErrorCode | null {
  if (Math.max(compare.length, success.length, failure.length) > txnOpsMax) return "tooManyOps";
  for (const { key } of compare) if (key === "") return "emptyKey";
  for (const { key } of success) if (key === "") return "emptyKey";
  for (const { key } of failure) if (key === "") return "emptyKey";
  return changesKeyTwice(success) || changesKeyTwice(failure) ? "duplicateKey" : null;
}

/**
 * Whether a transaction branch puts a key twice, or both puts and deletes it in either order, which is not allowed
 * (etcd, checkIntervals). Two deletions may overlap, because the second finds nothing. etcd's check ignores open-ended
 * deletions, so in etcd a key can change twice in one revision (etcd#22445); this check includes them.
 */
function changesKeyTwice(ops: readonly TxnOp[]): boolean {
  const deletions: DeleteRangeRequest[] = [];
  for (const op of ops) if (op.kind === "deleteRange") deletions.push(op);
  const puts = new Set<Key>();
  for (const op of ops) {
    if (op.kind !== "put") continue;
    if (puts.has(op.key) || deletions.some((deletion) => covers(deletion, op.key))) return true;
    puts.add(op.key);
  }
  return false;
}
