import type { CancelTimer, SetTimer } from "../kernel/index.ts";
import type { RaftConfig } from "./types.ts";

/** The timer of a follower or candidate that fires when no message from a leader has arrived in time. */
export const ELECTION_TIMER = "election";
/** Leader: the next heartbeat is due. */
export const HEARTBEAT_TIMER = "heartbeat";
/** Leader: the next quorum check is due. */
export const CHECK_QUORUM_TIMER = "checkQuorum";
/** Leader: a transfer of leadership has taken too long. */
export const TRANSFER_TIMER = "transfer";

export const CANCEL_ELECTION: CancelTimer = cancel(ELECTION_TIMER);
export const CANCEL_HEARTBEAT: CancelTimer = cancel(HEARTBEAT_TIMER);
export const CANCEL_CHECK_QUORUM: CancelTimer = cancel(CHECK_QUORUM_TIMER);
export const CANCEL_TRANSFER: CancelTimer = cancel(TRANSFER_TIMER);

/**
 * Returns the effect that sets the election timer. The simulator draws its duration between the configured bounds. Raft
 * 5.2: "election timeouts are chosen randomly from a fixed interval".
 */
export function electionTimer(config: RaftConfig): SetTimer {
  return {
    kind: "setTimer",
    name: ELECTION_TIMER,
    minUs: config.electionTimeoutUs,
    maxUs: config.electionTimeoutMaxUs,
  };
}

/**
 * Returns the effect that sets the leader's timer for its next heartbeats. Raft 5.2: "Leaders send periodic heartbeats
 * to all followers in order to maintain their authority".
 */
export function heartbeatTimer(config: RaftConfig): SetTimer {
  return fixed(HEARTBEAT_TIMER, config.heartbeatIntervalUs);
}

/**
 * Returns the effect that sets the leader's timer for its next check that a quorum is active. Thesis 6.2: "A leader
 * steps down if an election timeout elapses without a successful round of heartbeats".
 */
export function checkQuorumTimer(config: RaftConfig): SetTimer {
  return fixed(CHECK_QUORUM_TIMER, config.electionTimeoutUs);
}

/**
 * Returns the effect that sets the leader's timer for aborting a leadership transfer. Thesis 3.10: "If leadership
 * transfer does not complete after about an election timeout, the prior leader aborts".
 */
export function transferTimer(config: RaftConfig): SetTimer {
  return fixed(TRANSFER_TIMER, config.electionTimeoutUs);
}

function fixed(name: string, us: number): SetTimer {
  return { kind: "setTimer", name, minUs: us, maxUs: us };
}

function cancel(name: string): CancelTimer {
  return Object.freeze({ kind: "cancelTimer" as const, name });
}
