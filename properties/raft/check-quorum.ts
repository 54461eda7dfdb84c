import type { Micros } from "../../models/kernel/index.ts";
import type { Index, MemberId } from "../../models/raft/types.ts";
import { firesEarly, memoryByProcess } from "../../src/checkers/step-audit.ts";
import { inForce, inForceSince, isQuorum, isVoter } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";
import { ACKNOWLEDGEMENTS, auditSteps, isOverdue, isTimer, type RaftStep } from "./steps.ts";

/** A period in which the configuration changed is not judged: a new member counts as heard from. */
export const checkQuorum: RaftProperty = {
  id: "raft/check-quorum",
  kind: "always",
  summary:
    "With `checkQuorum`, a leader steps down exactly if no quorum answered it for an election timeout; without, it leads on.",
  source:
    'etcd raft, Config.CheckQuorum: "Leader steps down when quorum is not active for an electionTimeout"; thesis 6.2',
  monitor(context) {
    const periodOf = memoryByProcess<Period>(() => ({ heard: [], heartbeats: 0, beganAt: null, configuration: null }));
    return auditSteps(context, ["timer", ...ACKNOWLEDGEMENTS], (step) => {
      const { process, before, after, input } = step;
      if (before.role !== "leader" || after.currentTerm !== before.currentTerm) return null;
      const period = periodOf(process, before.currentTerm);
      period.configuration ??= inForceSince(before);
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

/** The time since a leader's last check. */
interface Period {
  heard: MemberId[];
  heartbeats: number;
  beganAt: Micros | null;
  /** The index of the configuration with which it began. */
  configuration: Index | null;
}

function endPeriod(step: RaftStep, period: Period): string | null {
  const { process, before, after, input } = step;
  const { heard, beganAt, configuration } = period;
  Object.assign(period, { heard: [], heartbeats: 0, beganAt: input.now, configuration: inForceSince(after) });
  if (beganAt !== null && firesEarly(step, beganAt, before.config.electionTimeoutUs))
    return `checks its quorum again after ${(input.now - beganAt) / 1000} ms`;
  const leads = after.role === "leader";
  const hasQuorum = isQuorum(inForce(before), [process.id, ...heard]);
  if (leads === hasQuorum || configuration !== inForceSince(before)) return null;
  return `${leads ? "leads on" : "steps down"} after an election timeout in which it heard from ${heard.join(", ") || "nobody"}`;
}
