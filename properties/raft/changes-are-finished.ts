import { describeConfiguration, sameConfiguration } from "./log.ts";
import { inForce, inForceSince, isJoint, isVoter } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";
import { ACKNOWLEDGEMENTS, auditSteps, hasCommittedInTerm, type RaftStep } from "./steps.ts";

/**
 * Checks that, once a membership change is committed, the leader steps down if it is no longer a voter, and leaves a
 * joint configuration exactly if `autoLeave` is on. The leader may postpone leaving while it transfers leadership, or
 * has committed nothing in its term.
 */
export const changesAreFinished: RaftProperty = {
  id: "raft/changes-are-finished",
  kind: "always",
  summary:
    "When a change is committed, the leader leaves a joint configuration if and only if `autoLeave` is on, and steps down if it has no vote.",
  source:
    'Raft 6: "the leader steps down (returns to follower state) once it has committed the C_new log entry"; etcd raft, ConfState.AutoLeave',
  monitor: (context) => auditSteps(context, ["timer", ...ACKNOWLEDGEMENTS], check),
};

function check({ process, before, after }: RaftStep): string | null {
  if (before.leader === null || after.leader === null) return null;
  const was = inForce(before);
  const now = inForce(after);
  const { autoLeave } = after.config;
  if (inForceSince(after) !== inForceSince(before)) {
    const learners = [...was.learners, ...was.learnersNext];
    const left = { voters: was.voters, votersOutgoing: [], learners, learnersNext: [] };
    const mayLeave =
      autoLeave && isJoint(was) && inForceSince(before) <= after.commitIndex && hasCommittedInTerm(after);
    if (mayLeave && sameConfiguration(now, left)) return null;
    return `goes from ${describeConfiguration(was)} to ${describeConfiguration(now)} without a request`;
  }
  if (inForceSince(after) > after.commitIndex) return null;
  if (!isVoter(now, process.id)) return `still leads, although ${describeConfiguration(now)} is committed`;
  if (!isJoint(now) || !autoLeave || after.leader.leadTransferee !== null || !hasCommittedInTerm(after)) return null;
  return `does not leave ${describeConfiguration(now)}, which is committed`;
}
