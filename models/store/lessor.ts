import { at, mapDifference, mapEach } from "../kernel/index.ts";
import { leaseOf } from "./attachments.ts";
import { NOBODY, propose } from "./calls.ts";
import { note } from "./notes.ts";
import type { MemberTurn } from "./turn.ts";
import type { Lease, LeaseClock, LeaseId, Lessor, StoreState } from "./types.ts";

export const LEASE_TIMER = "lease";

const DEMOTED: Lessor = { primaryTerm: 0, clocks: [], confirming: null };

/** Whether this member leads and has taken over the leases: it counts down their time. */
export function isPrimary({ state: { raft, server } }: MemberTurn): boolean {
  return raft.leader !== null && server.lessor.primaryTerm === raft.currentTerm;
}

/**
 * Whether one of this member's Raft timers has fired, or it has become leader, within the last three heartbeat
 * intervals (etcd, isActive). If not, the member was paused or its disk hung, and another member may lead by now. A
 * member that is only partitioned counts as active.
 */
export function isActive({ now, state: { config, tickedAt } }: MemberTurn): boolean {
  return now - tickedAt < 3 * config.raft.heartbeatIntervalUs;
}

/** Resets this member's lease tracking after any member has gained or lost leadership. */
export function leadershipChanged(turn: MemberTurn): void {
  const { state } = turn;
  if (state.server.lessor.primaryTerm !== 0) turn.note(note.leaseDemoted);
  state.server.lessor = DEMOTED;
  turn.cancelTimer(LEASE_TIMER);
  if (state.raft.leader === null) return;
  state.tickedAt = turn.now;
  turn.arm(LEASE_TIMER, state.config.leaseCheckIntervalUs);
}

/**
 * Makes a new leader start counting down the leases, once it has applied the first entry of its term. By then it has
 * applied everything that earlier leaders committed, including the recorded remaining TTLs (checkpoints) of leases
 * (etcd, applyEntryNormal).
 */
export function takeOverLeases(turn: MemberTurn): void {
  const { leader, log, lastApplied, currentTerm } = turn.state.raft;
  if (leader === null || isPrimary(turn)) return;
  const term = lastApplied === log.prevIndex ? log.prevTerm : at(log.entries, lastApplied - log.prevIndex - 1)!.term;
  if (term === currentTerm) promote(turn);
}

/** Asks a quorum whether this member still leads (etcd, ensureLeadership). */
function confirm(turn: MemberTurn): void {
  const { server } = turn.state;
  const id = turn.newId("l");
  server.lessor = { ...server.lessor, confirming: id };
  turn.ask(id, { kind: "read" });
}

/**
 * Handles a quorum's confirmation of this member's leadership, by revoking or checkpointing the leases that are due.
 */
export function leadershipConfirmed(turn: MemberTurn): void {
  const { server } = turn.state;
  server.lessor = { ...server.lessor, confirming: null };
  if (isPrimary(turn)) actOnClocks(turn);
}

/** Handles a failure to confirm this member's leadership with a quorum. The next lease check tries again. */
export function leadershipDoubted({ state: { server } }: MemberTurn): void {
  server.lessor = { ...server.lessor, confirming: null };
}

/**
 * Starts counting down all leases on a new leader (etcd, lessor.Promote). Each lease gets the time that it had left at
 * its last checkpoint, plus one election timeout, because the previous leader may have renewed it since.
 */
function promote(turn: MemberTurn): void {
  const { config, raft, server } = turn.state;
  const extendUs = config.raft.electionTimeoutUs;
  const clocks: LeaseClock[] = [];
  mapEach(turn.store.leases, "", null, (lease) => {
    if (lease.remainingTtlUs > 0) turn.note(note.leaseCarriedOver);
    clocks.push(newClock(turn, lease.id, remainingOf(lease) + extendUs));
  });
  turn.note(note.leasePromoted);
  server.lessor = { primaryTerm: raft.currentTerm, clocks: inOrder(clocks), confirming: null };
}

function remainingOf({ remainingTtlUs, ttlUs }: Lease): number {
  return remainingTtlUs > 0 ? remainingTtlUs : ttlUs;
}

function newClock(turn: MemberTurn, id: LeaseId, leftUs: number): LeaseClock {
  return { id, expiresAt: turn.now + leftUs, revokingUntil: 0, checkpointAt: nextCheckpoint(turn) };
}

/** Returns the expiry countdown of a lease, or undefined if this member is not tracking that lease. */
export function clockOf({ state }: MemberTurn, lease: LeaseId): LeaseClock | undefined {
  return state.server.lessor.clocks.find(({ id }) => id === lease);
}

export function hasExpired(turn: MemberTurn, lease: LeaseId): boolean {
  const clock = clockOf(turn, lease);
  return clock !== undefined && clock.expiresAt <= turn.now;
}

/**
 * Restarts a lease's countdown with the remaining TTL of its last applied checkpoint, or else with its full TTL (etcd,
 * Lease.refresh).
 */
export function refresh(turn: MemberTurn, lease: Lease): void {
  const { server } = turn.state;
  const clocks = server.lessor.clocks.map((clock) =>
    clock.id === lease.id ? newClock(turn, lease.id, remainingOf(lease)) : clock,
  );
  server.lessor = { ...server.lessor, clocks };
}

function nextCheckpoint({ now, state }: MemberTurn): number {
  const { leaseCheckpointIntervalUs } = state.config;
  return leaseCheckpointIntervalUs === 0 ? Number.MAX_SAFE_INTEGER : now + leaseCheckpointIntervalUs;
}

function inOrder(clocks: LeaseClock[]): readonly LeaseClock[] {
  return clocks.sort((a, b) => a.id - b.id);
}

/**
 * Updates the leader's lease countdowns after commands have granted or revoked leases: it starts one for each new lease
 * and drops those of revoked leases. A lease counts as new even if another lease with the same id was revoked just
 * before.
 */
export function leasesApplied(
  turn: MemberTurn,
  before: StoreState,
  after: StoreState,
  granted: readonly LeaseId[],
): void {
  if (before.leases === after.leases || !isPrimary(turn)) return;
  const { server } = turn.state;
  const gone: LeaseId[] = [];
  mapDifference(before.leases, after.leases, (_key, old, now) => {
    if (now === undefined) gone.push(old!.id);
  });
  if (gone.length === 0 && granted.length === 0) return;
  const kept = server.lessor.clocks.filter(({ id }) => !gone.includes(id) && !granted.includes(id));
  const come: LeaseClock[] = [];
  for (const id of new Set(granted)) {
    const lease = leaseOf(after.leases, id);
    if (lease !== undefined) come.push(newClock(turn, id, lease.ttlUs));
  }
  server.lessor = { ...server.lessor, clocks: inOrder([...kept, ...come]) };
}

/**
 * Handles the leader's periodic lease timer: proposes to revoke the leases that have expired, and to record the
 * remaining TTL of those that are due for such a checkpoint. A leader that may have been paused first confirms its
 * leadership with a quorum.
 */
export function leaseTimer(turn: MemberTurn): void {
  const { config, raft, server } = turn.state;
  if (raft.leader === null) return;
  turn.arm(LEASE_TIMER, config.leaseCheckIntervalUs);
  const { confirming, clocks } = server.lessor;
  if (confirming !== null || !clocks.some((clock) => isDue(clock, turn.now))) return;
  if (isActive(turn)) actOnClocks(turn);
  else confirm(turn);
}

function isDue({ expiresAt, revokingUntil, checkpointAt }: LeaseClock, now: number): boolean {
  return (expiresAt <= now && revokingUntil <= now) || (checkpointAt <= now && expiresAt > now);
}

/**
 * Proposes revoking the leases that have expired, and proposes checkpoints for those that are due for one (etcd,
 * revokeExpiredLeases and checkpointScheduledLeases).
 */
function actOnClocks(turn: MemberTurn): void {
  const { now } = turn;
  const { config, server } = turn.state;
  const due = server.lessor.clocks.filter((clock) => isDue(clock, now));
  if (due.length === 0) return;
  const expired = due.filter(({ expiresAt }) => expiresAt <= now);
  const live = due.filter(({ expiresAt }) => expiresAt > now);
  const checkpoints = live.map(({ id, expiresAt }) => ({ id, remainingTtlUs: expiresAt - now }));
  const clocks = server.lessor.clocks.map((clock) => {
    if (expired.includes(clock)) return { ...clock, revokingUntil: now + 4 * config.leaseCheckIntervalUs };
    if (live.includes(clock)) return { ...clock, checkpointAt: nextCheckpoint(turn) };
    return clock;
  });
  server.lessor = { ...server.lessor, clocks };
  for (const { id } of expired) {
    turn.note(note.leaseExpired);
    propose(turn, NOBODY, turn.newId("e"), { kind: "leaseRevoke", id });
  }
  if (checkpoints.length === 0) return;
  turn.note(note.leaseCheckpointed);
  propose(turn, NOBODY, turn.newId("c"), { kind: "leaseCheckpoint", checkpoints });
}
