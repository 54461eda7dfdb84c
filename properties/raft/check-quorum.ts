import type { Micros } from "../../models/kernel/index.ts";
import type { MemberId } from "../../models/raft/types.ts";
import { firesEarly, memoryByProcess } from "../../src/engine/checkers/step-audit.ts";
import { inForce, isMember, isQuorum, isVoter } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";
import { ACKNOWLEDGEMENTS, auditSteps, isOverdue, isTimer, type RaftStep } from "./steps.ts";

/**
 * Checks that, with `checkQuorum`, a leader steps down exactly if no quorum has answered it for an election timeout. A
 * member that was added during that period counts as having answered, because it has had no time to.
 */
export const checkQuorum: RaftProperty = {
  id: "raft/check-quorum",
  kind: "always",
  summary:
    "With `checkQuorum`, a leader steps down exactly if no quorum answered it for an election timeout; without, it leads on.",
  source:
    'etcd raft, Config.CheckQuorum: "Leader steps down when quorum is not active for an electionTimeout"; thesis 6.2',
  monitor(context) {
    const periodOf = memoryByProcess<Period>(() => ({ heard: [], heartbeats: 0, beganAt: null }));
    return auditSteps(context, ["timer", "request", ...ACKNOWLEDGEMENTS], (step) => {
      const { process, before, after, input } = step;
      if (before.role !== "leader" || after.currentTerm !== before.currentTerm) return null;
      const period = periodOf(process, before.currentTerm);
      if (before.configurations !== after.configurations) followMembers(step, period);
      if (isTimer(step, "checkQuorum") && before.config.checkQuorum) return endPeriod(step, period);
      if (after.role !== "leader")
        return isVoter(inForce(after), process.id) ? `steps down in term ${after.currentTerm} without a reason` : null;
      if (input.kind === "receive" && input.message.term === before.currentTerm && !period.heard.includes(input.from))
        period.heard.push(input.from);
      if (!before.config.checkQuorum || !isTimer(step, "heartbeat") || !isOverdue(step, ++period.heartbeats))
        return null;
      return `has not checked its quorum for ${period.heartbeats} heartbeats`;
    });
  },
};

/** The period since a leader's last quorum check. */
interface Period {
  heard: MemberId[];
  heartbeats: number;
  beganAt: Micros | null;
}

function followMembers({ before, after }: RaftStep, period: Period): void {
  const { voters, votersOutgoing, learners } = inForce(after);
  for (const id of [...voters, ...votersOutgoing, ...learners])
    if (!isMember(inForce(before), id) && !period.heard.includes(id)) period.heard.push(id);
}

function endPeriod(step: RaftStep, period: Period): string | null {
  const { process, before, after, input } = step;
  const { heard, beganAt } = period;
  Object.assign(period, { heard: [], heartbeats: 0, beganAt: input.now });
  if (beganAt !== null && firesEarly(step, beganAt, before.config.electionTimeoutUs))
    return `checks its quorum again after ${(input.now - beganAt) / 1000} ms`;
  const leads = after.role === "leader";
  const hasQuorum = isQuorum(inForce(before), [process.id, ...heard]);
  if (leads === hasQuorum) return null;
  return `${leads ? "leads on" : "steps down"} after an election timeout in which it added or heard from ${heard.join(", ") || "nobody"}`;
}
