import { reading } from "../../src/engine/checkers/state-format.ts";
import { acknowledgedEntriesStay } from "./acknowledged-entries-stay.ts";
import { appendsAreAnswered } from "./appends-are-answered.ts";
import { campaignsFollowVotes } from "./campaigns-follow-votes.ts";
import { changesAreFinished } from "./changes-are-finished.ts";
import { changesAsRequested } from "./changes-as-requested.ts";
import { checkQuorum } from "./check-quorum.ts";
import { commitOnlyCurrentTerm } from "./commit-only-current-term.ts";
import { commitsArePrompt } from "./commits-are-prompt.ts";
import { committedEntriesStay } from "./committed-entries-stay.ts";
import { configurationInForce } from "./configuration-in-force.ts";
import { consistentReplies, consistentRepliesOfChain } from "./consistent-replies.ts";
import { durableAcknowledgements } from "./durable-acknowledgements.ts";
import { electedByQuorum } from "./elected-by-quorum.ts";
import { electionSafety } from "./election-safety.ts";
import { electionTimeout } from "./election-timeout.ts";
import { flowControl } from "./flow-control.ts";
import { heartbeatsReachAll } from "./heartbeats-reach-all.ts";
import { leaderAppendOnly } from "./leader-append-only.ts";
import { leaderCompleteness } from "./leader-completeness.ts";
import { leaderIsElected } from "./leader-is-elected.ts";
import { leaderStickiness } from "./leader-stickiness.ts";
import { leaseReadsInTime } from "./lease-reads-in-time.ts";
import { linearizableReads } from "./linearizable-reads.ts";
import { logBacktracking } from "./log-backtracking.ts";
import { logMatching } from "./log-matching.ts";
import { membersConverge } from "./members-converge.ts";
import { membershipChangeCompletes } from "./membership-change-completes.ts";
import { monotonicCommitIndex } from "./monotonic-commit-index.ts";
import { monotonicTerms } from "./monotonic-terms.ts";
import { oneChangePending } from "./one-change-pending.ts";
import { promotionCaughtUp } from "./promotion-caught-up.ts";
import { proposalsAreAdmitted } from "./proposals-are-admitted.ts";
import { proposalsSettle } from "./proposals-settle.ts";
import { quorumsIntersect } from "./quorums-intersect.ts";
import type { RaftProperty } from "./raft-property.ts";
import { readsAreConfirmed } from "./reads-are-confirmed.ts";
import { readsAreForwarded } from "./reads-are-forwarded.ts";
import { readsEnd } from "./reads-end.ts";
import { readsWaitForCommit } from "./reads-wait-for-commit.ts";
import { singleVote } from "./single-vote.ts";
import { snapshotsAreDue } from "./snapshots-are-due.ts";
import { snapshotsAreInstalled } from "./snapshots-are-installed.ts";
import { raftSituations } from "./sometimes/index.ts";
import { RAFT_STATE, ROLE_AND_TERM } from "./state-format.ts";
import { stateMachineSafety, stateMachineSafetyOfEntries } from "./state-machine-safety.ts";
import { termsAreRespected } from "./terms-are-respected.ts";
import { transferHandsOver } from "./transfer-hands-over.ts";
import { transferStartsElection } from "./transfer-starts-election.ts";
import { transferStopsProposals } from "./transfer-stops-proposals.ts";
import { transferTimesOut } from "./transfer-times-out.ts";
import { transferToVoter } from "./transfer-to-voter.ts";
import { votesAreAnswered } from "./votes-are-answered.ts";

export type { RaftProperty } from "./raft-property.ts";

reading(ROLE_AND_TERM, [electionSafety]);
reading(RAFT_STATE, [stateMachineSafetyOfEntries, consistentRepliesOfChain]);

/**
 * The properties of a Raft cluster. A run ends at the first violation. If one event violates several, the first in this
 * order is reported: the paper's five properties, then promises to clients, then the paper's rules, then liveness, then
 * the situations that a campaign must reach.
 */
export const raftProperties: readonly RaftProperty[] = reading(RAFT_STATE, [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  committedEntriesStay,
  stateMachineSafety,
  durableAcknowledgements,
  linearizableReads,
  consistentReplies,
  readsAreConfirmed,
  acknowledgedEntriesStay,
  monotonicTerms,
  singleVote,
  electedByQuorum,
  monotonicCommitIndex,
  commitOnlyCurrentTerm,
  configurationInForce,
  oneChangePending,
  quorumsIntersect,
  leaderStickiness,
  transferToVoter,
  transferStartsElection,
  promotionCaughtUp,
  transferStopsProposals,
  transferHandsOver,
  transferTimesOut,
  proposalsAreAdmitted,
  changesAsRequested,
  changesAreFinished,
  termsAreRespected,
  votesAreAnswered,
  electionTimeout,
  campaignsFollowVotes,
  checkQuorum,
  heartbeatsReachAll,
  appendsAreAnswered,
  commitsArePrompt,
  flowControl,
  logBacktracking,
  snapshotsAreDue,
  snapshotsAreInstalled,
  readsAreForwarded,
  readsWaitForCommit,
  leaseReadsInTime,
  leaderIsElected,
  membershipChangeCompletes,
  membersConverge,
  proposalsSettle,
  readsEnd,
  ...raftSituations,
]);
