import type { ErrorCode, StoreRequest } from "../../models/store/types.ts";
import { isReadRequest } from "../../src/engine/checkers/models/store.ts";
import { isBusy } from "../raft/steps.ts";
import { isSerializable } from "./calls.ts";
import { answerTo, auditMembers, callOf, type MemberStep } from "./steps.ts";
import type { MemberState, StoreProperty } from "./store-property.ts";

/**
 * Checks which calls a member serves, forwards or refuses. A linearizable read that waits for the next batch is not
 * checked. `store/requests-are-validated` checks invalid requests.
 */
export const callsAreRouted: StoreProperty = {
  id: "store/calls-are-routed",
  kind: "always",
  summary:
    "Any member answers a serializable read at once. It turns other calls away only if it has no leader, may not forward them, or leads and is busy.",
  source:
    'etcd, rpc.proto, RangeRequest.serializable: "served locally without needing to reach consensus with other nodes in the cluster"; etcd raft, Config.DisableProposalForwarding',
  monitor: (context) => auditMembers(context, ["call"], check),
};

const REFUSALS: readonly ErrorCode[] = ["noLeader", "notLeader", "tooManyRequests", "leaderChanged"];
const INVALID: readonly ErrorCode[] = ["emptyKey", "tooManyOps", "duplicateKey"];

function check(step: MemberStep): string | null {
  const call = callOf(step);
  if (call === null) return null;
  const { id, request } = call;
  const answer = answerTo(step, id);
  const error = answer?.kind === "error" ? answer : null;
  if (error !== null && INVALID.includes(error.code)) return null;
  const actual = error !== null && REFUSALS.includes(error.code) ? error.code : "taken";
  if ((request.kind === "range" || request.kind === "txn") && isSerializable(request))
    return answer !== null && actual === "taken"
      ? null
      : `does not answer the serializable read ${id} from its own content`;
  const expected = routeOf(step.before, request) ?? actual;
  if (actual !== expected) return `treats ${request.kind} ${id} as ${actual}, not as ${expected}`;
  const { leaderId } = step.before.raft;
  return actual === "taken" || error?.leaderHint === leaderId
    ? null
    : `refuses ${id} without naming ${leaderId} as leader`;
}

/**
 * Returns the error with which a member must refuse a request, `taken` if it must accept the request, or null if either
 * is acceptable.
 */
function routeOf({ config, raft, server }: MemberState, request: StoreRequest): ErrorCode | "taken" | null {
  if (request.kind === "defragment" || request.kind === "moveLeader") return null;
  const isAboutLease = request.kind === "leaseKeepAlive" || request.kind === "leaseTimeToLive";
  const isRead = !isAboutLease && isReadRequest(request);
  if (isRead && server.reads.asked !== null) return null;
  if (raft.role === "leader") return isAboutLease ? null : !isRead && isBusy(raft) ? "tooManyRequests" : "taken";
  if (raft.leaderId === null) return "noLeader";
  return (isRead ? config.raft.forwardReads : config.forwardProposals) ? "taken" : "notLeader";
}
