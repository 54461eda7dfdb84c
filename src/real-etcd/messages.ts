/** Translates between the requests and responses of the store model and etcd's messages in `etcd.proto`. */
import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import protobuf from "protobufjs";
import type { Micros, RequestId } from "../../models/kernel/index.ts";
import { errorResponse } from "../../models/store/state.ts";
import type {
  Command,
  ErrorCode,
  StoreRequest,
  StoreResponse,
  WatchCreate,
  WatchResponse,
} from "../../models/store/types.ts";
import { decodeMessage } from "../programs/sandbox/grpc/messages.ts";
import { loadGrpcMethods } from "../programs/sandbox/grpc/proto.ts";
import type { HttpAnswer, HttpRequest, StreamStart } from "../programs/sandbox/node/http.ts";

// biome-ignore lint/suspicious/noExplicitAny: a decoded message, whose fields etcd.proto gives
type Fields = Record<string, any>;

const PROTO = fileURLToPath(new URL("./etcd.proto", import.meta.url));
export const ETCD_METHODS = loadGrpcMethods([PROTO], 2 ** 31 - 1); // clientv3, defaultMaxCallRecvMsgSize
export const ETCD_TYPES = protobuf.loadSync(PROTO);

export const CLUSTER_TOKEN = "seatrial";
export const peerUrlOf = (member: string) => `http://${member}:2380`;
export const memberAt = (peerUrl: string) => new URL(peerUrl).hostname;

/** etcd derives the id of a founding member from its URL and the token (membership.computeMemberId). */
export function foundingIdOf(member: string): string {
  const hash = createHash("sha1").update(peerUrlOf(member) + CLUSTER_TOKEN);
  return String(hash.digest().readBigUInt64BE());
}

const SECOND_US = 1_000_000;
/** With this header, a member without a leader refuses a call and ends a stream (clientv3.WithRequireLeader). */
const REQUIRE_LEADER = { hasleader: "true" };

/** The texts of api/v3rpc/rpctypes/error.go. Any other error leaves the outcome unknown. */
const ERRORS = new Map<string, ErrorCode>([
  ["mvcc: required revision has been compacted", "compacted"],
  ["mvcc: required revision is a future revision", "futureRevision"],
  ["requested lease not found", "leaseNotFound"],
  ["lease already exists", "leaseExists"],
  ["too large lease TTL", "leaseTtlTooLarge"],
  ["key is not provided", "emptyKey"],
  ["too many operations in txn request", "tooManyOps"],
  ["duplicate key given in txn request", "duplicateKey"],
  ["no leader", "noLeader"],
  // The model has no learners. After either error, the call has had no effect, and clientv3 tries another member.
  ["rpc not supported for learner", "noLeader"],
  ["not leader", "notLeader"],
  ["too many requests", "tooManyRequests"],
  ["bad leader transferee", "badTransferee"],
  ["leader changed", "leaderChanged"],
]);

export function deadlineOf(timeoutUs: Micros): Record<string, string> {
  return { "grpc-timeout": `${Math.ceil(timeoutUs / 1000)}m` };
}

export function grpcCallOf(id: RequestId, request: StoreRequest, timeoutUs: Micros): HttpRequest {
  const { kind } = request;
  const isLogged = kind in ETCD_TYPES.lookupType("Command").fields;
  const isLocal = kind === "defragment" || (kind === "range" && request.serializable);
  return {
    grpc: kind[0]!.toUpperCase() + kind.slice(1),
    headers: { ...deadlineOf(timeoutUs), ...(!isLocal && REQUIRE_LEADER) },
    body: { ...fieldsOf(request), ...(isLogged && { call: id }) },
  };
}

function fieldsOf(request: StoreRequest): Fields {
  switch (request.kind) {
    case "txn": {
      const [success, failure] = [request.success, request.failure].map((ops) =>
        ops.map((op) => ({ [op.kind]: fieldsOf(op) })),
      );
      return {
        compare: request.compare.map(({ operand, ...rest }) => ({ ...rest, [rest.target]: operand })),
        success,
        failure,
      };
    }
    case "leaseGrant":
      return { id: request.id, seconds: Math.ceil(request.ttlUs / SECOND_US) };
    case "leaseTimeToLive":
      return { id: request.id, keys: true };
    default: {
      const { kind: _, ...fields } = request;
      return fields;
    }
  }
}

export function storeResponseOf(kind: StoreRequest["kind"], answer: HttpAnswer): StoreResponse {
  if ("error" in answer) return errorResponse("timeout");
  if (answer.code !== "OK") return errorResponse(ERRORS.get(answer.body.replace("etcdserver: ", "")) ?? "timeout");
  const [message] = [JSON.parse(answer.body)].flat();
  return message === undefined ? errorResponse("timeout") : (responseOf([kind, message]) as StoreResponse);
}

function responseOf([kind, { header, seconds, grantedSeconds, responses, ...fields }]: [string, Fields]): Fields {
  if (kind === "leaseKeepAlive" && seconds <= 0) return errorResponse("leaseNotFound");
  return {
    kind,
    revision: header?.revision ?? 0,
    ...(kind === "put" && { prevKv: null }),
    ...fields,
    ...(responses !== undefined && { responses: responses.flatMap(Object.entries).map(responseOf) }),
    ...(seconds !== undefined && { ttlUs: Math.max(-1, seconds * SECOND_US) }),
    ...(grantedSeconds !== undefined && { grantedTtlUs: grantedSeconds * SECOND_US }),
  };
}

export function watchCallOf(create: WatchCreate): StreamStart {
  return { stream: "open", grpc: "Watch", headers: REQUIRE_LEADER, body: { create } };
}

/** @param json a message of the stream, or null if the stream has ended */
export function watchResponseOf(watchId: string, sequence: number, json: string | null): WatchResponse {
  const { header, events = [], padding: _, ...fields } = json === null ? ({} as Fields) : JSON.parse(json);
  return {
    kind: "watchResponse",
    watchId,
    sequence,
    created: false,
    canceled: true,
    compactRevision: 0,
    fragment: false,
    ...fields,
    revision: header?.revision ?? 0,
    events: events.map((event: Fields) => ({ prevKv: null, ...event })),
  };
}

/** An entry of a real member's log. */
export interface RawEntry {
  readonly type: number;
  readonly term: number;
  readonly index: number;
  readonly data: Uint8Array;
}

const ENTRY_NORMAL = 0;

/** Returns the command in an entry, or null if the entry changes neither keys nor leases. */
export function commandIn({ type, index, data }: RawEntry, leaseTtlMinUs: Micros): Command | null {
  const decode = (name: string) => decodeMessage(ETCD_TYPES.lookupType(name), data) as Fields;
  if (type !== ENTRY_NORMAL || decode("Envelope")["header"] === undefined) return null;
  const [given] = Object.entries(decode("Command"));
  if (given === undefined) return null;
  const requestOf = ([kind, { call: _, ...fields }]: [string, Fields]): Fields => {
    const { id, seconds, compare, success, failure } = fields;
    if (kind === "leaseGrant") return { kind, id, ttlUs: Math.max(leaseTtlMinUs, seconds * SECOND_US) };
    if (kind !== "txn") return { kind, ...fields };
    return {
      kind,
      compare: compare.map(({ key, target, result, ...operands }: Fields) => ({
        key,
        target,
        result,
        operand: operands[target],
      })),
      success: success.flatMap(Object.entries).map(requestOf),
      failure: failure.flatMap(Object.entries).map(requestOf),
    };
  };
  // A leader revokes an expired lease without a call.
  return { id: given[1].call ?? `entry${index}`, op: requestOf(given) as Command["op"] };
}
