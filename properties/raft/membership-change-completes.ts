import { describeConfiguration, sameConfiguration } from "./log.ts";
import { currentLeader, describeMembers, inForce, inForceSince, isJoint, isMember, takesPart } from "./quorum.ts";
import type { Member, RaftProperty } from "./raft-property.ts";

export const membershipChangeCompletes: RaftProperty = {
  id: "raft/membership-change-completes",
  kind: "eventually",
  summary: "Every change of the membership is finished, and all members that are up know it.",
  source:
    'Raft 6: "once C_old,new has been committed [...] it is now safe for the leader to create a log entry describing C_new and replicate it to the cluster"',
  monitor: ({ processes }) => ({
    pending: () => findUnfinished(processes, true),
    // etcd's raft needs a request here. If a transfer of leadership has kept the leader from leaving a joint
    // configuration, it tries again only when it applies another entry (appliedTo).
    pendingBeforeProbes: () => findUnfinished(processes, false),
  }),
};

function findUnfinished(processes: readonly Member[], mustLeaveJoint: boolean): string | null {
  const leader = currentLeader(processes);
  if (leader === null) return `no member leads: ${describeMembers(processes)}`;
  const configuration = inForce(leader.state);
  const since = inForceSince(leader.state);
  const described = `configuration ${describeConfiguration(configuration)} of index ${since}`;
  if (since > leader.state.commitIndex) return `${described} is not committed`;
  if (mustLeaveJoint && isJoint(configuration) && leader.config.autoLeave) return `${described} is still joint`;
  for (const process of processes) {
    const { id, state } = process;
    if (takesPart(process) && isMember(configuration, id) && !sameConfiguration(inForce(state), configuration))
      return `${id} goes by configuration ${describeConfiguration(inForce(state))}, the leader by ${described}`;
  }
  return null;
}
