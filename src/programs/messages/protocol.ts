/** The messages of Jepsen's Maelstrom (its `doc/protocol.md`), and the form in which the common clients see them. */
import { isObject } from "../../../models/kernel/index.ts";
import { REFUSED } from "../../engine/harness/suite/client-tally.ts";
import { showBuffers } from "../../engine/narration/text.ts";
import { parseJson } from "../sandbox/json.ts";
import type { HttpAnswer, HttpRequest } from "../sandbox/node/http.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";

export type Body = Readonly<Record<string, unknown>>;

/** Maelstrom's services (`doc/services.md`). */
export const SERVICES: readonly unknown[] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

export const ERROR = { unavailable: 11, malformed: 12 };
export const STATUS = { absent: 404, mismatch: 412, refused: REFUSED };

/**
 * The names of the error codes, and their statuses in a history. A definite error has a status below 500, because its
 * request never takes effect. All other codes are indefinite.
 */
const ERRORS = new Map<unknown, readonly [name: string, status: number]>([
  [0, ["timeout", 504]],
  [1, ["node-not-found", STATUS.refused]],
  [10, ["not-supported", 405]],
  [ERROR.unavailable, ["temporarily-unavailable", STATUS.refused]],
  [ERROR.malformed, ["malformed-request", 400]],
  [13, ["crash", 500]],
  [14, ["abort", STATUS.refused]],
  [20, ["key-does-not-exist", STATUS.absent]],
  [21, ["key-already-exists", 422]],
  [22, ["precondition-failed", STATUS.mismatch]],
  [30, ["txn-conflict", 423]],
]);

const errorOf = (code: unknown) => ERRORS.get(code) ?? (["error", 500] as const);

/** Returns a client's request. Its `path` is the type of the message. */
export function rpc(type: string, fields?: Body): HttpRequest {
  return { method: "RPC", path: type, ...(fields && { body: fields }) };
}

export function isRpc(request: ProgramTypes["request"]): boolean {
  return "method" in request && request.method === "RPC";
}

export function fieldsOf({ body = {} }: HttpRequest): Body {
  return body as Body;
}

export function isIndefiniteError({ type, code }: Body): boolean {
  return type === "error" && errorOf(code)[1] >= 500;
}

export function answerOf({ type, msg_id: _id, in_reply_to: _request, ...fields }: Body): HttpAnswer {
  if (type !== "error")
    return { status: 200, code: String(type), body: Object.keys(fields).length === 0 ? "" : JSON.stringify(fields) };
  const [code, status] = errorOf(fields["code"]);
  return { status, code, body: JSON.stringify(fields) };
}

/** Returns null if the line is not a message. `envelope` is the whole message, as the node has written it. */
export function parseLine(line: string): { readonly envelope: Body; readonly body: Body } | null {
  const parsed = parseJson(line);
  if (!isObject(parsed) || typeof parsed["src"] !== "string" || !("body" in parsed)) return null;
  const { body } = parsed;
  // Nodes may send each other any body.
  return { envelope: parsed, body: isObject(body) ? body : { message: body } };
}

/** The start of the kind of every message between nodes. A fault that waits for it meets a message of any type. */
export const MESSAGE_GROUP = "message";

/** Wraps a line for the simulated network. Its kind includes its type, so that faults can aim at each type. */
export function networkMessage(line: string, { type }: Body): ProgramTypes["message"] {
  const isNamed = typeof type === "string" && type !== MESSAGE_GROUP && /^[\w.:/-]{1,40}$/.test(type);
  return { kind: isNamed ? `${MESSAGE_GROUP} ${type}` : MESSAGE_GROUP, text: line };
}

export function isNetworkMessage({ kind }: ProgramTypes["message"]): boolean {
  return kind.startsWith(MESSAGE_GROUP);
}

/** Shows a value that the host of a library has tagged with its type, such as a BigInt, without that tag. */
const withoutTags = (key: string, one: unknown) =>
  isObject(one) && "$type" in one ? (one["value"] ?? one) : showBuffers(key, one);

/** Describes a message as its type and its own fields, without the numbers that only match replies to requests. */
export function describeLine(line: string): string {
  const { type = MESSAGE_GROUP, msg_id: _id, in_reply_to: _request, ...fields } = parseLine(line)!.body;
  const content = Object.keys(fields).join() === "message" ? fields["message"] : fields;
  const shown = isObject(content)
    ? Object.fromEntries(Object.entries(content).filter(([, value]) => value !== type))
    : content;
  return `${typeof type === "string" ? type : JSON.stringify(type)} ${JSON.stringify(shown, withoutTags).replace(/^\{\}$/, "")}`;
}
