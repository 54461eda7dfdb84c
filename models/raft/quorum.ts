import type { Configuration, MemberId, Progress } from "./types.ts";

/** The state of an election. `pending` means that the result depends on votes that have not arrived yet. */
export type VoteResult = "won" | "lost" | "pending";

/** The smallest number that is more than half of `count`. */
export function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * The largest value that a quorum has reached: of matchIndex for commitment, of ackedRound for leadership. The member
 * itself has reached `own`, which counts only if it is a voter.
 *
 * Raft 6: "Agreement (for elections and entry commitment) requires separate majorities from both the old and new
 * configurations". So for a joint configuration this is the smaller of two values. Infinity if there are no voters.
 */
export function quorumReached(
  configuration: Configuration,
  progress: readonly Progress[],
  field: "matchIndex" | "ackedRound",
  self: MemberId,
  own: number,
): number {
  const incoming = majorityReached(configuration.voters, progress, field, self, own);
  if (configuration.votersOutgoing.length === 0) return incoming;
  return Math.min(incoming, majorityReached(configuration.votersOutgoing, progress, field, self, own));
}

function majorityReached(
  voters: readonly MemberId[],
  progress: readonly Progress[],
  field: "matchIndex" | "ackedRound",
  self: MemberId,
  own: number,
): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY;
  const first = reachedBy(voters[0]!, progress, field, self, own);
  if (voters.length === 3) {
    // The usual cluster needs no list: the answer is the median.
    const second = reachedBy(voters[1]!, progress, field, self, own);
    const third = reachedBy(voters[2]!, progress, field, self, own);
    return Math.max(Math.min(first, second), Math.min(Math.max(first, second), third));
  }
  const descending = new Array<number>(voters.length);
  descending[0] = first;
  for (let i = 1; i < voters.length; i++) {
    const value = reachedBy(voters[i]!, progress, field, self, own);
    let at = i;
    for (; at > 0 && descending[at - 1]! < value; at--) descending[at] = descending[at - 1]!;
    descending[at] = value;
  }
  return descending[majority(voters.length) - 1]!;
}

function reachedBy(
  voter: MemberId,
  progress: readonly Progress[],
  field: "matchIndex" | "ackedRound",
  self: MemberId,
  own: number,
): number {
  if (voter === self) return own;
  for (let i = 0; i < progress.length; i++) {
    const peer = progress[i]!;
    if (peer.id === voter) return field === "matchIndex" ? peer.matchIndex : peer.ackedRound;
  }
  return 0;
}

/**
 * Returns whether the votes so far win or lose an election, or leave it pending. A joint configuration needs a majority
 * of both halves. Raft 5.2: "A candidate wins an election if it receives votes from a majority of the servers in the
 * full cluster".
 */
export function voteResult(
  configuration: Configuration,
  votes: readonly { readonly from: MemberId; readonly granted: boolean }[],
): VoteResult {
  const incoming = majorityVote(configuration.voters, votes);
  const outgoing = majorityVote(configuration.votersOutgoing, votes);
  if (incoming === "lost" || outgoing === "lost") return "lost";
  return incoming === "won" && outgoing === "won" ? "won" : "pending";
}

function majorityVote(
  voters: readonly MemberId[],
  votes: readonly { readonly from: MemberId; readonly granted: boolean }[],
): VoteResult {
  // etcd raft, quorum.MajorityConfig.VoteResult: "By convention, the elections on an empty config win". Joint ones need
  // this.
  if (voters.length === 0) return "won";
  const needed = majority(voters.length);
  let granted = 0;
  let refused = 0;
  for (const vote of votes) {
    if (!voters.includes(vote.from)) continue;
    if (vote.granted) granted++;
    else refused++;
  }
  if (granted >= needed) return "won";
  return voters.length - refused < needed ? "lost" : "pending";
}

/** Whether a quorum was heard from since the last check. The leader counts itself if it is a voter. */
export function quorumActive(configuration: Configuration, progress: readonly Progress[], self: MemberId): boolean {
  return (
    majorityActive(configuration.voters, progress, self) && majorityActive(configuration.votersOutgoing, progress, self)
  );
}

function majorityActive(voters: readonly MemberId[], progress: readonly Progress[], self: MemberId): boolean {
  if (voters.length === 0) return true;
  let active = voters.includes(self) ? 1 : 0;
  for (const peer of progress) if (peer.recentActive && voters.includes(peer.id)) active++;
  return active >= majority(voters.length);
}
