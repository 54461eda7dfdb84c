import type { ProcessId } from "../../../models/kernel/index.ts";
import type { RaftMessage, RaftState } from "../../../models/raft/types.ts";
import { hashText } from "../../engine/simulator/hash.ts";
import { fieldBits, type ProcessView } from "../../engine/simulator/system.ts";

/** A process that is a Raft member, such as a member of the store. */
export interface RaftMember {
  readonly id: ProcessId;
  readonly status: ProcessView<never>["status"];
  readonly apart?: boolean;
  /** The member's Raft state. Null before its first boot. */
  readonly state: RaftState<unknown> | null;
}

/** Roles that a scenario may use instead of the name of a member. */
export const ROLE_NAMES = ["leader", "staleLeader", "follower", "candidate"] as const;

/**
 * The member that currently has a role, or null. `leader` is the leader with the highest term, `staleLeader` any other
 * member that believes it is the leader. `follower` and `candidate` are the first running members in that role.
 */
export function resolveRole(role: string, members: readonly RaftMember[]): ProcessId | null {
  const up = members.filter(({ status }) => status === "up") as (RaftMember & { state: RaftState<unknown> })[];
  if (role === "follower") return up.find(({ state }) => state.role === "follower")?.id ?? null;
  if (role === "candidate")
    return up.find(({ state }) => state.role === "candidate" || state.role === "preCandidate")?.id ?? null;
  const leaders = up.filter(({ state }) => state.role === "leader");
  if (leaders.length === 0) return null;
  const current = leaders.reduce((a, b) => (b.state.currentTerm > a.state.currentTerm ? b : a));
  if (role === "leader") return current.id;
  if (role === "staleLeader") return leaders.find((leader) => leader !== current)?.id ?? null;
  return null;
}

/**
 * Returns a set of voters that has no quorum without the lost members, or null if every configuration still has a
 * quorum. Checks every configuration that any of the members knows, and both halves of a joint one.
 */
export function quorumLost(
  lost: ReadonlySet<ProcessId>,
  members: readonly Pick<RaftMember, "state">[],
): readonly ProcessId[] | null {
  for (const { state } of members) {
    if (state === null) continue;
    for (const { configuration } of state.configurations)
      for (const half of [configuration.voters, configuration.votersOutgoing])
        if (half.length > 0 && half.filter((voter) => !lost.has(voter)).length <= half.length / 2) return half;
  }
  return null;
}

/** The reason why a cluster can make no progress, if too few members are left for a quorum; otherwise null. */
export function quorumExemption(members: readonly RaftMember[]): string | null {
  const isLost = ({ status, apart }: RaftMember) => status === "dead" || apart === true;
  const lost = new Set(members.filter(isLost).map(({ id }) => id));
  const left = members.filter((member) => !isLost(member));
  const half = lost.size === 0 ? null : quorumLost(lost, left);
  return half === null
    ? null
    : `no quorum is left: without ${[...lost].join(", ")}, too few of the voters ${half.join(", ")} remain`;
}

// ---- Digests for the trace hash, and changed fields for observers

/** A number for each kind of message, which is faster to add to a digest than its name. */
const KIND_DIGESTS = {
  requestPreVote: 0x1d8af0b3,
  requestPreVoteReply: 0x2f6b91c5,
  requestVote: 0x3a94d2e7,
  requestVoteReply: 0x4c51b7f9,
  appendEntries: 0x5e0f83ab,
  appendEntriesReply: 0x60d7a4bd,
  installSnapshot: 0x7295c6df,
  installSnapshotReply: 0x1453e8f1,
  timeoutNow: 0x2611fa03,
  readIndex: 0x38cf1c25,
  readIndexReply: 0x4a8d3e47,
} as const satisfies Record<RaftMessage<unknown>["kind"], number>;

/**
 * Returns a 32-bit hash of a Raft message.
 *
 * @param digestOf returns a 32-bit hash of an application's state
 */
export function digestRaftMessage<App>(message: RaftMessage<App>, digestOf: (application: App) => number): number {
  // Nearly all messages are of these two kinds. V8 reads a field faster when only one kind of message gets there.
  const { kind } = message;
  if (kind === "appendEntries")
    return (
      headOf(KIND_DIGESTS.appendEntries, message.term) ^
      hashPair(message.prevLogIndex, message.prevLogTerm) ^
      hashPair(message.leaderCommit, message.entries.length) ^
      message.round
    );
  if (kind === "appendEntriesReply")
    return (
      headOf(KIND_DIGESTS.appendEntriesReply, message.term) ^
      hashPair(message.matchIndex, message.success ? 1 : 2) ^
      hashPair(message.hintIndex, message.hintTerm)
    );
  const head = headOf(KIND_DIGESTS[kind], message.term);
  switch (kind) {
    case "requestPreVote":
    case "requestVote":
      return head ^ hashPair(message.lastLogIndex, message.lastLogTerm);
    case "requestPreVoteReply":
    case "requestVoteReply":
      return head ^ hashPair(message.voteGranted ? 1 : 2, 0);
    case "installSnapshot":
      return head ^ hashPair(message.snapshot.index, digestOf(message.snapshot.application));
    case "installSnapshotReply":
      return head ^ hashPair(message.matchIndex, message.round);
    case "timeoutNow":
      return head;
    case "readIndex":
      return head ^ hashText(message.id);
    case "readIndexReply":
      return head ^ hashText(message.id) ^ message.readIndex;
  }
}

export function isRaftKind(kind: string): boolean {
  return Object.hasOwn(KIND_DIGESTS, kind);
}

function headOf(kindDigest: number, term: number): number {
  return kindDigest ^ Math.imul(term, 0x9e3779b1);
}

function digestRole(role: RaftState<unknown>["role"]): number {
  switch (role) {
    case "follower":
      return 1;
    case "preCandidate":
      return 2;
    case "candidate":
      return 3;
    case "leader":
      return 4;
  }
}

/**
 * Returns a 32-bit hash of a member's Raft state.
 *
 * @param digestOf returns a 32-bit hash of an application's state
 */
export function digestRaftState<App>(state: RaftState<App>, digestOf: (application: App) => number): number {
  return (
    hashPair(state.currentTerm, state.commitIndex) ^
    hashPair(state.lastApplied, state.log.prevIndex + state.log.entries.length) ^
    hashPair(digestRole(state.role), digestOf(state.application))
  );
}

/** The fields of a member's state whose changes observers can subscribe to. */
export const RAFT_FIELDS = [
  "role",
  "currentTerm",
  "votedFor",
  "log",
  "commitIndex",
  "lastApplied",
  "application",
  "configurations",
  "leader",
] as const satisfies readonly (keyof RaftState<unknown>)[];

const BIT = fieldBits(RAFT_FIELDS);

/**
 * Returns a bit mask of the fields that differ between two Raft states, so that observers can subscribe to changes of
 * particular fields. The bits follow the order of {@link RAFT_FIELDS}, so the mask is valid for any system whose list
 * of fields begins with these.
 */
export function changedRaftFields(before: RaftState<unknown>, after: RaftState<unknown>): number {
  if (before === after) return 0;
  return (
    (before.role === after.role ? 0 : BIT.role) |
    (before.currentTerm === after.currentTerm ? 0 : BIT.currentTerm) |
    (before.votedFor === after.votedFor ? 0 : BIT.votedFor) |
    (before.log === after.log ? 0 : BIT.log) |
    (before.commitIndex === after.commitIndex ? 0 : BIT.commitIndex) |
    (before.lastApplied === after.lastApplied ? 0 : BIT.lastApplied) |
    (before.application === after.application ? 0 : BIT.application) |
    (before.configurations === after.configurations ? 0 : BIT.configurations) |
    (before.leader === after.leader ? 0 : BIT.leader)
  );
}

/** A 32-bit hash of two numbers. */
export function hashPair(a: number, b: number): number {
  const h = Math.imul(a ^ 0x7feb352d, 0x85ebca6b) ^ Math.imul(b + 0x68bc21eb, 0xc2b2ae35);
  return Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
}
