import type { Micros } from "../../models/kernel/index.ts";
import type { Index } from "../../models/raft/types.ts";
import { lastIndex } from "./log.ts";
import { currentLeader, describeMembers, inForce, isMember, takesPart } from "./quorum.ts";
import type { Member, RaftContext, RaftProperty } from "./raft-property.ts";
import { graceUs } from "./settling.ts";

/**
 * Checks that all members eventually apply the leader's log. New entries may arrive all the time, so the property has a
 * target: the leader's last index at some moment. When all members have applied it, the target moves on. The property
 * is pending until the first target is met, and whenever a later one is not met within the grace time.
 *
 * The whole log must be applied without a further request. In etcd's raft, a leader appends an entry of its own term when
 * it is elected, and each reply to a heartbeat makes it send the entries that the follower lacks.
 */
export const membersConverge: RaftProperty = {
  id: "raft/members-converge",
  kind: "eventually",
  summary: "All members that are up, including learners, apply everything in the leader's log.",
  source:
    'Raft 5.3: "the leader retries AppendEntries RPCs indefinitely [...] until all followers eventually store all log entries"',
  monitor(context) {
    let target: Index = -1;
    let setAt: Micros = 0;
    let met = false;
    return {
      pending() {
        const leader = currentLeader(context.processes);
        if (leader === null) return `no member leads: ${describeMembers(context.processes)}`;
        const last = lastIndex(leader.state.log);
        // A new leader need not have the uncommitted entries of its predecessor.
        target = target < 0 ? last : Math.min(target, last);
        const behind = firstBehind(context, leader, target);
        if (behind === null) {
          if (target < last) setAt = context.now();
          target = last;
          met = true;
          return null;
        }
        if (met && context.now() - setAt <= graceUs(leader)) return null;
        return describeLag(behind, leader, target);
      },
      pendingBeforeProbes() {
        const leader = currentLeader(context.processes);
        if (leader === null) return `no member leads: ${describeMembers(context.processes)}`;
        const last = lastIndex(leader.state.log);
        const behind = firstBehind(context, leader, last);
        return behind && describeLag(behind, leader, last);
      },
    };
  },
};

function firstBehind(context: RaftContext, leader: Member, target: Index): Member | null {
  const configuration = inForce(leader.state);
  for (const process of context.processes) {
    if (!takesPart(process) || (process !== leader && !isMember(configuration, process.id))) continue;
    if (process.state.lastApplied < target) return process;
  }
  return null;
}

function describeLag(behind: Member, leader: Member, target: Index): string {
  return `${behind.id} has applied index ${behind.state.lastApplied} of ${target}, ${leader.id} leads and has committed index ${leader.state.commitIndex}`;
}
