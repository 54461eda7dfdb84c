import type { Effect, MachineTypes, Micros, ProcessId, RequestId, Vector } from "../kernel/index.ts";

export type MemberId = ProcessId;
/** "Time is divided into terms of arbitrary length, numbered with consecutive integers." The first leader has term 1. */
export type Term = number;
/** The position of an entry in the log. The first entry has index 1. */
export type Index = number;

/**
 * The members of a cluster, and which of them may vote. While `votersOutgoing` is not empty the configuration is joint,
 * and "agreement (for elections and entry commitment) requires separate majorities from both the old and new
 * configurations" (Raft 6). The fields are those of etcd's ConfState.
 */
export interface Configuration {
  readonly voters: readonly MemberId[];
  readonly votersOutgoing: readonly MemberId[];
  /** Learners receive the log but have no vote. */
  readonly learners: readonly MemberId[];
  /** Voters of the outgoing half that become learners when the cluster leaves the joint configuration. */
  readonly learnersNext: readonly MemberId[];
}

/** An entry of the log. Its position is its index. */
export type Entry =
  | { readonly kind: "command"; readonly term: Term; readonly command: string }
  /** A leader appends it at the start of its term, to be able to commit (Raft 8). */
  | { readonly kind: "noop"; readonly term: Term }
  /** In force as soon as it is in the log, whether committed or not (Raft 6). */
  | { readonly kind: "configuration"; readonly term: Term; readonly configuration: Configuration };

/** The entries after the last compacted one. */
export interface Log {
  /** Index and term of the last compacted entry, just before the first one here. 0 if none was compacted. */
  readonly prevIndex: Index;
  readonly prevTerm: Term;
  readonly entries: Vector<Entry>;
}

/** The application's state after the entry at `index`. It replaces the log up to there. */
export interface Snapshot<App> {
  readonly index: Index;
  readonly term: Term;
  /** The latest configuration up to `index`. */
  readonly configuration: Configuration;
  readonly application: App;
}

/** The part of a member's state that must be "updated on stable storage before responding to RPCs" (Raft fig. 2). */
export interface HardState {
  readonly currentTerm: Term;
  readonly votedFor: MemberId | null;
}

/** A record that a member writes to its disk. */
export type RaftRecord<App> =
  | { readonly kind: "hardState"; readonly hardState: HardState }
  /** Replaces everything from `firstIndex` on by these entries. */
  | { readonly kind: "entries"; readonly firstIndex: Index; readonly entries: readonly Entry[] }
  /** Replaces the log up to the snapshot's index, or the whole log if that has no entry of this index and term. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot<App> };

/** The content of the disk. */
export interface RaftDurable<App> {
  readonly hardState: HardState;
  /** Null before the first snapshot. */
  readonly snapshot: Snapshot<App> | null;
  readonly log: Log;
}

/** The leader's view of another member's replication progress (etcd raft, tracker.Progress). */
export interface Progress {
  readonly id: MemberId;
  readonly matchIndex: Index;
  readonly nextIndex: Index;
  /**
   * The replication mode. `probe`: the leader sends one append at a time until the logs match. `replicate`: it sends
   * several appends without waiting. `snapshot`: it waits until the peer has installed a snapshot.
   */
  readonly mode: "probe" | "replicate" | "snapshot";
  /**
   * Whether the leader waits for the answer to an append before it sends another. This applies in `probe` mode, in
   * which the leader is still searching for where the logs match.
   */
  readonly paused: boolean;
  /**
   * The last index of each unanswered append to the peer, oldest first. This applies in `replicate` mode, in which the
   * leader sends several appends without waiting.
   */
  readonly inflight: readonly Index[];
  /**
   * The index of the snapshot that the leader has sent to the peer, while it waits for the peer to install it
   * (`snapshot` mode).
   */
  readonly pendingSnapshot: Index;
  /** The latest heartbeat round that the peer has answered. */
  readonly ackedRound: number;
  /** The peer was heard from since the last quorum check. */
  readonly recentActive: boolean;
}

/** A linearizable read that waits until a quorum confirms the leader, or until this member has applied `readIndex`. */
export interface PendingRead {
  readonly id: RequestId;
  /** The member whose client issued the read: this member itself, or the follower that forwarded it. */
  readonly from: MemberId;
  /** The leader's commitIndex when the read arrived; -1: not known yet. */
  readonly readIndex: Index;
  /**
   * The number of the leader's round of heartbeats that a quorum must answer to confirm this read, or -1 if the read
   * waits for no round.
   */
  readonly round: number;
}

/** A proposal that this member accepted as leader and has not answered yet. */
export interface PendingProposal {
  readonly id: RequestId;
  readonly index: Index;
  readonly term: Term;
}

export interface LeaderState {
  /** The progress of each other member of the configuration, in the order of `memberIds`. */
  readonly progress: readonly Progress[];
  /** The number of the latest heartbeat round. */
  readonly round: number;
  /**
   * The send times of the heartbeat rounds that no quorum has answered yet, from which the leader computes its lease
   * for reads. `roundSentAt[i]` belongs to round `round - length + 1 + i`.
   */
  readonly roundSentAt: readonly Micros[];
  /** Lease reads are safe before this local monotonic time. */
  readonly leaseUntil: Micros;
  readonly pendingReads: readonly PendingRead[];
  /** The member to which leadership is being transferred, or null. */
  readonly leadTransferee: MemberId | null;
  /** The leader has sent timeoutNow in this term, so leases are not safe until the term ends. */
  readonly leaseForfeited: boolean;
}

/** The in-memory state of one Raft member, including its log and the state of the replicated application. */
export interface RaftState<App> {
  readonly config: RaftConfig;
  readonly role: "follower" | "preCandidate" | "candidate" | "leader";
  readonly currentTerm: Term;
  readonly votedFor: MemberId | null;
  readonly leaderId: MemberId | null;
  readonly log: Log;
  readonly snapshot: Snapshot<App> | null;
  readonly commitIndex: Index;
  readonly lastApplied: Index;
  readonly application: App;
  /**
   * The snapshot's configuration, followed by the configurations in the log after the snapshot, oldest first. The last
   * one is the current configuration.
   */
  readonly configurations: readonly { readonly index: Index; readonly configuration: Configuration }[];
  /** For candidates: the answers to their requests for votes. */
  readonly votes: readonly { readonly from: MemberId; readonly granted: boolean }[];
  /** The state that only a leader keeps. Null unless this member is the leader. */
  readonly leader: LeaderState | null;
  readonly pendingProposals: readonly PendingProposal[];
  /**
   * Reads of this member's own clients: those that were passed on to the leader, and those that wait until an index is
   * applied.
   */
  readonly forwardedReads: readonly PendingRead[];
  /** When this member last heard from a leader of the current term, or booted (local monotonic time). */
  readonly leaderContactAt: Micros;
}

/** The configuration of a member's process. Durations are microseconds. */
export interface RaftConfig {
  readonly id: MemberId;
  /** The configuration with which the cluster was formed. All lists are empty for a member that joins later. */
  readonly initialConfiguration: Configuration;
  readonly heartbeatIntervalUs: Micros;
  /** The bounds of the random election timeout. */
  readonly electionTimeoutUs: Micros;
  readonly electionTimeoutMaxUs: Micros;
  /** Members ask for pre-votes before they campaign, so one that was cut off does not raise the term (thesis 9.6). */
  readonly preVote: boolean;
  /**
   * Whether a leader that does not hear from a quorum steps down, and members that hear from a leader ignore vote
   * requests.
   */
  readonly checkQuorum: boolean;
  /**
   * `readIndex`: a quorum confirms the leader for each read (thesis 6.4). `lease`: the leader relies on its clock
   * (thesis 6.4.1); needs `checkQuorum`.
   */
  readonly readMode: "readIndex" | "lease";
  /** How much faster one member's clock may run than another's: 1.1 is 10 %. It shortens leases. */
  readonly clockDriftBound: number;
  /** A leader sends further appends before the earlier ones are answered. */
  readonly pipelining: boolean;
  readonly inflightAppendsMax: number;
  readonly entriesPerAppendMax: number;
  /**
   * Whether a follower that rejects an append names a term for the leader to skip (Raft 5.3, last paragraph). Otherwise
   * the leader decrements nextIndex one entry at a time.
   */
  readonly fastBackup: boolean;
  /** How many applied entries make a new snapshot due; 0: never. */
  readonly snapshotEntries: number;
  /** The number of entries covered by a snapshot that stay in the log, so that slow followers can catch up. */
  readonly snapshotCatchUpEntries: number;
  /** How many proposals may wait for their commit. Further ones are refused. */
  readonly pendingProposalsMax: number;
  /** How many of the leader's entries a learner may lack when it is promoted. */
  readonly promotionLagMax: number;
  /** Whether followers forward their clients' reads to the leader. If false, they reject the reads. */
  readonly forwardReads: boolean;
  /** The leader leaves a joint configuration as soon as that is committed. */
  readonly autoLeave: boolean;
}

/**
 * The fields of a vote or pre-vote request, which describe the end of the candidate's log. `transfer` marks an election
 * that the leader has asked for; members never ignore such a request.
 */
interface VoteRequest {
  readonly term: Term;
  readonly lastLogIndex: Index;
  readonly lastLogTerm: Term;
  readonly transfer: boolean;
}

export type RaftMessage<App> =
  | ({ readonly kind: "requestPreVote" } & VoteRequest)
  | { readonly kind: "requestPreVoteReply"; readonly term: Term; readonly voteGranted: boolean }
  | ({ readonly kind: "requestVote" } & VoteRequest)
  | { readonly kind: "requestVoteReply"; readonly term: Term; readonly voteGranted: boolean }
  | {
      readonly kind: "appendEntries";
      readonly term: Term;
      readonly prevLogIndex: Index;
      readonly prevLogTerm: Term;
      readonly entries: readonly Entry[];
      readonly leaderCommit: Index;
      /** The heartbeat round in which the append was sent. The answer repeats it. */
      readonly round: number;
    }
  | {
      readonly kind: "appendEntriesReply";
      readonly term: Term;
      readonly success: boolean;
      /** After success, the last index at which the logs match. Else the prevLogIndex that was refused. */
      readonly matchIndex: Index;
      /** After a refusal, where the follower's log may agree (etcd's RejectHint and LogTerm). Else 0. */
      readonly hintIndex: Index;
      readonly hintTerm: Term;
      readonly round: number;
    }
  | { readonly kind: "installSnapshot"; readonly term: Term; readonly snapshot: Snapshot<App>; readonly round: number }
  | {
      readonly kind: "installSnapshotReply";
      readonly term: Term;
      readonly matchIndex: Index;
      readonly round: number;
    }
  | { readonly kind: "timeoutNow"; readonly term: Term }
  | { readonly kind: "readIndex"; readonly term: Term; readonly id: RequestId }
  | { readonly kind: "readIndexReply"; readonly term: Term; readonly id: RequestId; readonly readIndex: Index };

export type MembershipChange =
  | { readonly kind: "addVoter"; readonly member: MemberId }
  | { readonly kind: "addLearner"; readonly member: MemberId }
  | { readonly kind: "promoteLearner"; readonly member: MemberId }
  | { readonly kind: "demoteVoter"; readonly member: MemberId }
  | { readonly kind: "removeMember"; readonly member: MemberId };

export type RaftRequest =
  | { readonly kind: "propose"; readonly command: string }
  | { readonly kind: "read" }
  /** A single change takes one step (thesis 4.1). Several changes, or `joint`, take joint consensus (Raft 6). */
  | { readonly kind: "changeMembership"; readonly changes: readonly MembershipChange[]; readonly joint: boolean }
  /** Leaves a joint configuration if autoLeave is off. */
  | { readonly kind: "leaveJoint" }
  | { readonly kind: "transferLeadership"; readonly to: MemberId };

export type RaftResponse =
  /** The proposal is committed, and applied at this index. */
  | { readonly kind: "committed"; readonly index: Index; readonly term: Term; readonly result: string }
  /** Another entry was committed at this index. The proposal has not happened, and never will. */
  | { readonly kind: "superseded"; readonly index: Index; readonly term: Term }
  /** A snapshot has covered the index, so this member cannot tell the proposal's fate. */
  | { readonly kind: "unknown"; readonly index: Index; readonly term: Term }
  /** The application's answer, as of `readIndex` or later. */
  | { readonly kind: "read"; readonly readIndex: Index; readonly appliedIndex: Index; readonly result: string }
  | { readonly kind: "transferStarted"; readonly to: MemberId }
  /** Nothing happened. */
  | { readonly kind: "notLeader"; readonly leaderHint: MemberId | null }
  | { readonly kind: "refused"; readonly reason: string };

/** The state machine that Raft replicates. It is deterministic, its state is plain data, and its functions are pure. */
export interface Application<App> {
  readonly initial: App;
  /**
   * Applies a committed command, and returns the result for its proposer. `wanted` is false if nobody waits for the
   * result, as on followers: then it may be empty. The state must not depend on `wanted`.
   */
  apply(state: App, command: string, index: Index, wanted: boolean): { readonly state: App; readonly result: string };
  /** The answer to a read. */
  read(state: App): string;
}

export interface RaftTypes<App> extends MachineTypes {
  readonly state: RaftState<App>;
  readonly message: RaftMessage<App>;
  readonly request: RaftRequest;
  readonly response: RaftResponse;
  readonly record: RaftRecord<App>;
  readonly durable: RaftDurable<App>;
  readonly config: RaftConfig;
}

/**
 * The list that collects the effects of one step of a Raft member, such as messages, disk writes and timers. The
 * functions that implement Raft's rules append to it, and mutate nothing else.
 */
export type Effects<App> = Effect<RaftTypes<App>>[];
