/** The calls with which an operator changes and lists the members. The store model has no such calls. */
import type { StoreWorldTypes } from "../../models/client/types.ts";
import type { Micros, RequestId } from "../../models/kernel/index.ts";
import { requestId } from "../engine/harness/run/run.ts";
import type { World } from "../engine/simulator/world.ts";
import type { HttpAnswer, HttpRequest } from "../programs/sandbox/node/http.ts";
import { resolveMember } from "../raft-suites/store/requests.ts";
import type { MembershipOperation } from "../raft-suites/store/scenario.ts";
import { type Change, describeConfiguration, type Membership, membershipIn } from "./membership.ts";
import { deadlineOf, memberAt, peerUrlOf } from "./messages.ts";

export interface ClusterRequest {
  readonly kind: "cluster";
  /** Null only lists the members. */
  readonly change: (Change & { readonly isLearner: boolean }) | null;
}

export interface ClusterResponse {
  readonly kind: "cluster";
  readonly change: Change | null;
  readonly isOk: boolean;
  /** The configuration in the answer, or the error. */
  readonly text: string;
}

/** If one of two voters is removed, it may exit before the other learns of the commit (etcd-io/raft, README). */
const VOTERS_LEFT_MIN = 2;

export function asClusterRequest(body: { readonly kind: string }): ClusterRequest | null {
  return body.kind === "cluster" ? (body as ClusterRequest) : null;
}

export function asClusterResponse(response: { readonly kind: string }): ClusterResponse | null {
  return response.kind === "cluster" ? (response as ClusterResponse) : null;
}

export function callCluster(
  world: World<StoreWorldTypes>,
  to: string,
  id: RequestId,
  change: ClusterRequest["change"],
): void {
  world.request(to, id, { kind: "cluster", change } satisfies ClusterRequest as never);
}

export function performChange(
  world: World<StoreWorldTypes>,
  operation: MembershipOperation,
  index: number,
  self: string | null,
): void {
  const miss = (why: string) => world.skipOperation(index, why);
  const to = resolveMember(world, operation.to, self);
  const member = resolveMember(world, operation.member, self);
  if (to === null || member === null)
    return void miss(`there is no ${to === null ? operation.to : operation.member} for it`);
  if (operation.kind === "removeMember") {
    const { current, leaving } = membershipIn(world.processes);
    const left = current.voters.filter((voter) => voter !== member && !leaving.has(voter));
    if (current.voters.includes(member) && left.length < VOTERS_LEFT_MIN)
      return void miss(`${member} is not removed, because fewer than ${VOTERS_LEFT_MIN} voters might remain`);
    leaving.add(member);
  }
  const isLearner = operation.kind === "addMember" && operation.learner;
  callCluster(world, to, requestId(index, 0), { kind: operation.kind, member, isLearner });
}

export function clusterCallOf({ change }: ClusterRequest, membership: Membership, timeoutUs: Micros): HttpRequest {
  const headers = deadlineOf(timeoutUs);
  if (change === null) return { grpc: "MemberList", headers, body: { linearizable: true } };
  const { kind, member, isLearner } = change;
  if (kind === "addMember") return { grpc: "MemberAdd", headers, body: { peerUrls: [peerUrlOf(member)], isLearner } };
  return {
    grpc: kind === "removeMember" ? "MemberRemove" : "MemberPromote",
    headers,
    body: { id: membership.idOf(member) },
  };
}

export function clusterResponseOf(request: ClusterRequest, answer: HttpAnswer): ClusterResponse {
  if ("error" in answer) return { ...request, isOk: false, text: answer.error };
  if (answer.code !== "OK") return { ...request, isOk: false, text: answer.body };
  const members: { peerUrls: string[]; isLearner: boolean }[] = JSON.parse(answer.body).members;
  const named = (isLearner: boolean) =>
    members.flatMap((one) => (one.isLearner === isLearner ? one.peerUrls.map(memberAt) : []));
  return { ...request, isOk: true, text: describeConfiguration({ voters: named(false), learners: named(true) }) };
}

/** Describes a call in the words of etcdctl. */
export function describeChange(change: (Change & { readonly isLearner?: boolean }) | null): string {
  if (change === null) return "member list";
  return `member ${change.kind.replace("Member", "")} ${change.member}${change.isLearner ? " --learner" : ""}`;
}
