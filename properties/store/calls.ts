import type { StoreWorldTypes } from "../../models/client/types.ts";
import { OUTCOME_UNKNOWN, type StoreRequest } from "../../models/store/types.ts";
import type { CallFormat } from "../../src/engine/checkers/history-recorder.ts";
import {
  isAnswer,
  isReadRequest,
  type StoreModelRequest,
  type StoreOp,
} from "../../src/engine/checkers/models/store.ts";

/**
 * Tells the history recorder how to recognize calls that read or write the store's content in the messages of clients.
 */
export const STORE_CALLS: CallFormat<StoreWorldTypes, StoreOp> = {
  messages: ["call"],
  invocation(message) {
    if (message.kind !== "call") return null;
    const { id, request } = message;
    return isAboutContent(request) ? { id, op: { request, response: null } } : null;
  },
  ended(before, after, visit) {
    if (before.kind !== "client" || after.kind !== "client" || before.sessions === after.sessions) return;
    for (let i = 0; i < before.sessions.length; i++) {
      const waited = before.sessions[i]!.attempt;
      if (waited !== null && waited.id !== after.sessions[i]?.attempt?.id) visit(waited.id);
    }
  },
  outcome(id, { request }, input) {
    if (input.kind !== "receive") return UNKNOWN;
    if (input.message.kind === "connectionRefused" && input.message.id === id) return NEVER;
    if (input.message.kind !== "answer" || input.message.id !== id) return UNKNOWN;
    const { response } = input.message;
    if (isAnswer(response)) return { kind: "returned", op: { request, response } };
    return response.kind === "error" && OUTCOME_UNKNOWN.includes(response.code) ? UNKNOWN : NEVER;
  },
};

const UNKNOWN = { kind: "unknown" } as const;
const NEVER = { kind: "never" } as const;

function isAboutContent(request: StoreRequest): request is StoreModelRequest {
  switch (request.kind) {
    case "put":
    case "range":
    case "deleteRange":
    case "txn":
    case "compact":
    case "leaseGrant":
    case "leaseRevoke":
      return true;
    default:
      return false;
  }
}

/** Whether a member may answer from its own content, which may be old. */
export function isSerializable(request: StoreModelRequest): boolean {
  if (request.kind === "range") return request.serializable;
  if (request.kind !== "txn" || !isReadRequest(request)) return false;
  for (const branch of [request.success, request.failure])
    for (const op of branch) if (op.kind !== "range" || !op.serializable) return false;
  return true;
}

/** A short text for a request, for explanations. */
export function describeRequest(request: StoreModelRequest): string {
  switch (request.kind) {
    case "put":
      return `put ${request.key}=${JSON.stringify(request.value)}`;
    case "range":
      return `${request.serializable ? "serializable read" : "read"} of ${describeKeys(request)}`;
    case "deleteRange":
      return `delete of ${describeKeys(request)}`;
    case "txn":
      return isReadRequest(request) ? "read-only transaction" : "transaction";
    case "compact":
      return `compaction to ${request.revision}`;
    case "leaseGrant":
      return `grant of lease ${request.id}`;
    case "leaseRevoke":
      return `revoke of lease ${request.id}`;
  }
}

function describeKeys({ key, rangeEnd }: { key: string; rangeEnd: string }): string {
  if (rangeEnd === "") return key;
  return rangeEnd === "\0" ? `all from ${JSON.stringify(key)}` : `${key}..${rangeEnd}`;
}
