import type { ErrorCode, Key, StoreRequest, TxnOp } from "../../models/store/types.ts";
import { answerTo, auditMembers, callOf, type MemberStep } from "./steps.ts";
import type { StoreProperty } from "./store-property.ts";

export const requestsAreValidated: StoreProperty = {
  id: "store/requests-are-validated",
  kind: "always",
  summary:
    "A member refuses exactly the requests with an empty key, more than `txnOpsMax` operations, or two changes of one key.",
  source: "etcd, v3rpc/key.go, checkTxnRequest: ErrGRPCEmptyKey, ErrGRPCTooManyOps, ErrGRPCDuplicateKey",
  monitor: (context) => auditMembers(context, ["call"], check),
};

const CODES: readonly ErrorCode[] = ["emptyKey", "tooManyOps", "duplicateKey"];

function check(step: MemberStep): string | null {
  const call = callOf(step);
  if (call === null) return null;
  const answer = answerTo(step, call.id);
  const actual = answer?.kind === "error" && CODES.includes(answer.code) ? answer.code : "valid";
  const expected = errorOf(call.request, step.after.config.txnOpsMax) ?? "valid";
  return actual === expected
    ? null
    : `judges ${call.id} as ${actual}, not ${expected}: ${JSON.stringify(call.request)}`;
}

function errorOf(request: StoreRequest, opsMax: number): ErrorCode | null {
  if (request.kind !== "txn") return "key" in request && request.key === "" ? "emptyKey" : null;
  const { compare, success, failure } = request;
  if ([compare, success, failure].some(({ length }) => length > opsMax)) return "tooManyOps";
  if ([...compare, ...success, ...failure].some(({ key }) => key === "")) return "emptyKey";
  return [success, failure].some(hasConflict) ? "duplicateKey" : null;
}

function hasConflict(ops: readonly TxnOp[]): boolean {
  return ops.some((put, i) => put.kind === "put" && ops.some((other, j) => i !== j && changes(other, put.key)));
}

function changes(op: TxnOp, key: Key): boolean {
  if (op.kind === "range") return false;
  if (op.kind === "put" || op.rangeEnd === "") return op.key === key;
  return op.key <= key && (op.rangeEnd === "\0" || key < op.rangeEnd);
}
