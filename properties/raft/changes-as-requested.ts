import type { Configuration, MemberId, MembershipChange, RaftRequest } from "../../models/raft/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { describeConfiguration, entryAt, lastIndex, sameConfiguration } from "./log.ts";
import { inForce, inForceSince, isJoint } from "./quorum.ts";
import type { MemberState, RaftProperty } from "./raft-property.ts";
import {
  auditSteps,
  hasCommittedInTerm,
  isBusy,
  namesLeader,
  progressOf,
  type RaftStep,
  responseKind,
} from "./steps.ts";

/**
 * Checks that a leader accepts exactly the safe and valid membership changes, and appends the configuration that they
 * describe. A voter that is demoted in a joint configuration becomes a learner only when the joint configuration is
 * left.
 */
export const changesAsRequested: RaftProperty = {
  id: "raft/changes-as-requested",
  kind: "always",
  summary:
    "A leader accepts exactly the changes of the membership that are safe and valid, and appends the configuration that they describe.",
  source:
    'Raft 6; thesis 4.1: "When the leader receives a request to add or remove a server from its current configuration (C_old), it appends the new configuration (C_new) as an entry in its log"; etcd raft, confchange.Changer',
  monitor: (context) => auditSteps(context, ["request"], check),
};

type Request = Extract<RaftRequest, { readonly kind: "changeMembership" | "leaveJoint" }>;
type Role = "voter" | "learner" | "none";

/**
 * For each kind of membership change, the roles that the member may have before it, and the role that the member gets.
 */
const TRANSITIONS: Record<MembershipChange["kind"], { readonly from: readonly Role[]; readonly to: Role }> = {
  addVoter: { from: ["none"], to: "voter" },
  addLearner: { from: ["none"], to: "learner" },
  promoteLearner: { from: ["learner"], to: "voter" },
  demoteVoter: { from: ["voter"], to: "learner" },
  removeMember: { from: ["voter", "learner"], to: "none" },
};

function check(step: RaftStep): string | null {
  const { before, after, input } = step;
  if (input.kind !== "request" || (input.body.kind !== "changeMembership" && input.body.kind !== "leaveJoint"))
    return null;
  if (before.leader === null) return namesLeader(step) ? null : `does not lead, and does not say so to ${input.id}`;
  const expected = outcomeOf(before, input.body);
  const entry = entryAt(after.log, lastIndex(before.log) + 1);
  if (typeof expected === "string")
    return entry === undefined && responseKind(step) === "refused"
      ? null
      : `does not refuse ${input.id}, although ${expected}`;
  if (entry?.kind !== "configuration")
    return `does not append the configuration of ${input.id}, ${describeConfiguration(expected)}`;
  if (sameConfiguration(entry.configuration, expected)) return null;
  return `appends an entry for ${input.id} with the wrong ${describeMismatch("configuration", expected, entry.configuration)}`;
}

/** The configuration that a request asks for, or why the leader has to refuse it. */
function outcomeOf(state: MemberState, request: Request): Configuration | string {
  const now = inForce(state);
  if (isBusy(state)) return "it takes no proposals";
  if (inForceSince(state) > state.commitIndex) return "another change is pending";
  if (!hasCommittedInTerm(state)) return "it has committed nothing in its term";
  if (request.kind === "changeMembership")
    return isJoint(now) ? "the configuration is joint" : changed(state, request.changes, request.joint);
  if (!isJoint(now)) return "the configuration is not joint";
  return { voters: now.voters, votersOutgoing: [], learners: [...now.learners, ...now.learnersNext], learnersNext: [] };
}

function changed(state: MemberState, changes: readonly MembershipChange[], joint: boolean): Configuration | string {
  const now = inForce(state);
  if (changes.length === 0) return "it changes nothing";
  if (new Set(changes.map(({ member }) => member)).size < changes.length) return "it changes a member twice";
  const roles = new Map<MemberId, Role>();
  for (const id of now.voters) roles.set(id, "voter");
  for (const id of now.learners) roles.set(id, "learner");
  for (const { kind, member } of changes) {
    if (!TRANSITIONS[kind].from.includes(roles.get(member) ?? "none")) return `${kind} does not apply to ${member}`;
    const lag = lastIndex(state.log) - (progressOf(state, member)?.matchIndex ?? 0);
    if (kind === "promoteLearner" && lag > state.config.promotionLagMax) return `${member} lacks ${lag} entries`;
    roles.set(member, TRANSITIONS[kind].to);
  }
  const having = (role: Role) => [...roles.keys()].filter((id) => roles.get(id) === role);
  if (having("voter").length === 0) return "no voter would be left";
  const votersOutgoing = joint || changes.length > 1 ? now.voters : [];
  return {
    voters: having("voter"),
    votersOutgoing,
    learners: having("learner").filter((id) => !votersOutgoing.includes(id)),
    learnersNext: having("learner").filter((id) => votersOutgoing.includes(id)),
  };
}
