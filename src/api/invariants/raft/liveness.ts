/**
 * The liveness properties of a user's Raft. The model's own liveness properties cannot be reused, because they demand
 * more than the paper does: a no-op in each term, and followers that name their leader.
 */
import type { MachineTypes, Micros } from "../../../../models/kernel/index.ts";
import type { Index } from "../../../../models/raft/types.ts";
import { leaderIsElected } from "../../../../properties/raft/leader-is-elected.ts";
import { membersConverge } from "../../../../properties/raft/members-converge.ts";
import { currentLeader, describeMembers, takesPart } from "../../../../properties/raft/quorum.ts";
import type { MonitorContext } from "../../../engine/checkers/property.ts";
import { hasExited } from "../exited.ts";
import { propertyMistake } from "../functions.ts";
import type { MemberMonitor, MemberProperty } from "./cluster.ts";
import type { ObservedMember } from "./member.ts";
import { membershipOf } from "./membership.ts";
import { type CheckedStatus, lastIndexOf } from "./status.ts";

/**
 * How long after the faults have ended the user's `raft` function may still have returned no status for any process.
 * After that, the function is reported as a mistake.
 */
const FIRST_STATUS_US: Micros = 5_000_000;
/**
 * How long the log position that all members must reach, for the liveness check, keeps advancing with a leader's log.
 * It is fixed after that, because a leader may append forever.
 */
const TARGET_MOVES_US: Micros = 2_000_000;

export const leaderIsFollowed: MemberProperty = {
  id: "raft/leader-is-elected",
  kind: "eventually",
  source: leaderIsElected.source,
  monitor: (members, context) =>
    withLeader(members, context, (leader, others) => {
      const { term } = leader.reported!;
      const other = others.find((member) => !follows(member, leader));
      if (other === undefined) return null;
      return `${other.id} is a ${other.reported!.role} in term ${other.reported!.term}, but ${leader.id} leads term ${term}`;
    }),
};

/** The replication target: the log index and commit index that all members must reach. */
interface Target {
  readonly term: number;
  readonly sinceUs: Micros;
  readonly lastIndex: Index;
  readonly commitIndex: Index;
}

export const logsConverge: MemberProperty = {
  id: "raft/logs-converge",
  kind: "eventually",
  source: membersConverge.source,
  monitor(members, context) {
    const targetOf = followTarget(context);
    const monitor = withLeader(members, context, (leader, others) =>
      findLack(leader, [leader, ...others], targetOf(leader.reported!)),
    );
    return { ...monitor, pendingBeforeProbes: watchReplication(members, context) };
  },
};

/**
 * Returns the part of `logsConverge` that needs no further request: a leader that all members follow copies its log to
 * them, and commits the entries of its term. A correct library may need a request for the rest. It may hold no election
 * while it is idle, and may tell followers the commit index only with the next entry.
 */
function watchReplication<T extends MachineTypes>(
  members: readonly ObservedMember<T>[],
  context: MonitorContext<T>,
): () => string | null {
  const targetOf = followTarget(context);
  return () => {
    const running = membershipOf(members).members.filter(isRunning);
    const leader = running.find(({ reported }) => reported?.role === "leader");
    if (leader === undefined || hasNoMajority(members)) return null;
    const others = running.filter((member) => member !== leader);
    if (!others.every((member) => follows(member, leader))) return null;
    const target = targetOf(leader.reported!);
    const lack = findLack(leader, others, { ...target, commitIndex: 0 }) ?? findLack(leader, [leader], target);
    return lack && `${lack}, and no further request arrives`;
  };
}

/** Returns a function that gives the present target for the status of the present leader. */
function followTarget({ now }: Pick<MonitorContext<MachineTypes>, "now">): (leader: CheckedStatus) => Target {
  let target: Target | undefined;
  return (leader) => {
    const { term, log } = leader;
    const sinceUs = target?.term === term ? target.sinceUs : now();
    if (target === undefined || now() - sinceUs <= TARGET_MOVES_US) {
      const lastIndex = lastIndexOf(leader);
      // Raft 5.4.2: a leader commits entries of earlier terms only together with one of its own.
      const commitIndex = log.at(-1)?.term === term ? lastIndex : Math.min(leader.commitIndex, lastIndex);
      target = { term, sinceUs, lastIndex, commitIndex };
    }
    return target;
  };
}

/** Describes the first of some members that falls short of the target, or returns null if all have reached it. */
function findLack<T extends MachineTypes>(
  leader: ObservedMember<T>,
  members: readonly ObservedMember<T>[],
  target: Target,
): string | null {
  for (const { id, reported } of members) {
    const lack = lackOf(reported!, leader.reported!, target);
    if (lack !== null) return `${id} ${lack}; ${leader.id} leads term ${target.term}`;
  }
  return null;
}

/**
 * Describes how a member falls short of the target, or returns null if it has reached it. A member may keep stale
 * entries beyond the end of the leader's log, until the leader appends there.
 */
function lackOf(status: CheckedStatus, leader: CheckedStatus, { lastIndex, commitIndex }: Target): string | null {
  if (lastIndexOf(status) < lastIndex) return `has the entries up to index ${lastIndexOf(status)} of ${lastIndex}`;
  const [own, wanted] = [status, leader].map(({ log, firstIndex }) => log[lastIndex - firstIndex]?.term);
  if (own !== undefined && wanted !== undefined && own !== wanted)
    return `has an entry of term ${own} at index ${lastIndex}, and the leader one of term ${wanted}`;
  // Compacted entries count as committed, even if the member has forgotten its commit index in a restart.
  const committed = Math.max(status.commitIndex, status.firstIndex - 1);
  return committed < commitIndex ? `has committed index ${committed} of ${commitIndex}` : null;
}

/**
 * Creates a monitor that waits until all running members have a status and one of them is the leader, and then calls
 * `pending`.
 */
function withLeader<T extends MachineTypes>(
  members: readonly ObservedMember<T>[],
  context: MonitorContext<T>,
  pending: (leader: ObservedMember<T>, others: readonly ObservedMember<T>[]) => string | null,
): MemberMonitor<T> {
  let firstPollUs: Micros | undefined;
  return {
    pending() {
      firstPollUs ??= context.now();
      if (members.every(({ highestTerm }) => highestTerm < 0) && context.now() - firstPollUs >= FIRST_STATUS_US)
        throw propertyMistake(
          members[0]!.optionName,
          "the function has returned no status for any process: expected { term, role, … }",
        );
      if (hasNoMajority(members)) return null;
      const counted = membershipOf(members).members;
      const running = counted.filter(isRunning);
      const silent = running.find(({ reported }) => !reported);
      if (silent !== undefined)
        return `${silent.id} has no status. If it is no member, the function raft must return null, not undefined`;
      const views = counted.map(({ view }) => view);
      const current = currentLeader(views);
      const leader = members.find(({ view }) => view === current);
      if (leader === undefined) return `no member leads: ${describeMembers(views) || "none has a status"}`;
      return pending(
        leader,
        running.filter((member) => member !== leader),
      );
    },
    exemptions: () => (hasNoMajority(members) ? [{ object: "the Raft cluster", reason: "no majority was left" }] : []),
  };
}

function follows<T extends MachineTypes>({ reported }: ObservedMember<T>, leader: ObservedMember<T>): boolean {
  return reported?.role === "follower" && reported.term === leader.reported!.term;
}

function isRunning<T extends MachineTypes>({ process }: ObservedMember<T>): boolean {
  return takesPart(process) && !hasExited(process);
}

function hasNoMajority<T extends MachineTypes>(members: readonly ObservedMember<T>[]): boolean {
  const { voters } = membershipOf(members);
  return voters.length > 0 && voters.filter(isRunning).length * 2 <= voters.length;
}
