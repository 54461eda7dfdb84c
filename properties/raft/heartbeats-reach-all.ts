import { firesEarly, memoryByProcess } from "../../src/engine/checkers/step-audit.ts";
import { inForce } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";
import { auditSteps, isTimer } from "./steps.ts";

/**
 * Checks that a leader sends to every member once per heartbeat interval. A peer whose next entry is compacted gets the
 * snapshot instead of a heartbeat.
 */
export const heartbeatsReachAll: RaftProperty = {
  id: "raft/heartbeats-reach-all",
  kind: "always",
  summary: "At each heartbeat interval, and no more often, a leader sends to every member, learners included.",
  source:
    'etcd raft, Config.HeartbeatTick: "a leader sends heartbeat messages to maintain its leadership every HeartbeatTick ticks"; Raft 5.2',
  monitor(context) {
    const lastOf = memoryByProcess(() => ({ sentAt: Number.NEGATIVE_INFINITY }));
    return auditSteps(context, ["timer"], (step) => {
      const { process, before, input, sent } = step;
      if (before.role !== "leader" || !isTimer(step, "heartbeat")) return null;
      const last = lastOf(process, before.currentTerm);
      if (firesEarly(step, last.sentAt, before.config.heartbeatIntervalUs))
        return `sends heartbeats again after ${(input.now - last.sentAt) / 1000} ms`;
      last.sentAt = input.now;
      const { voters, votersOutgoing, learners } = inForce(before);
      for (const group of [voters, votersOutgoing, learners])
        for (const id of group)
          if (id !== process.id && !sent.some(({ to }) => to === id)) return `sends ${id} no heartbeat`;
      return null;
    });
  },
};
