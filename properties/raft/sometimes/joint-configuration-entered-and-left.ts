import { inForce, isJoint } from "../quorum.ts";
import type { RaftProperty } from "../raft-property.ts";

/** A leader leaves a joint configuration after it is committed. */
export const jointConfigurationEnteredAndLeft: RaftProperty = {
  id: "raft/sometimes/joint-configuration-entered-and-left",
  kind: "sometimes",
  source: "Raft 6, cluster membership changes; fig. 11",
  monitor: (context) => ({
    concerns: { changes: ["configurations"] },
    onStep(_process, before, after) {
      if (after.configurations === before.configurations || after.role !== "leader") return;
      const previous = after.configurations.at(-2);
      if (previous !== undefined && isJoint(previous.configuration) && !isJoint(inForce(after))) context.reach();
    },
  }),
};
