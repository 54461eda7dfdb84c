import type { Command } from "../../models/store/types.ts";
import { entryAt, lastIndex } from "../raft/log.ts";
import { isBusy } from "../raft/steps.ts";
import { commandOf } from "./ledger.ts";
import { auditMembers, isTimer, type MemberStep } from "./steps.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that, at each lease check, the leader revokes exactly the expired leases and checkpoints the others. A leader
 * that has not ticked for three heartbeats asks a quorum first, and a busy leader cannot propose anything. The leader
 * repeats a revocation after four checks.
 */
export const leasesAreChecked: StoreProperty = {
  id: "store/leases-are-checked",
  kind: "always",
  summary:
    "At each check, the leader revokes exactly the leases that have expired, and records the time of the others once in each checkpoint interval.",
  source:
    'etcd, lessor.revokeExpiredLeases: "finds all leases past their expiry and sends them to expired channel for to be revoked"; checkpointScheduledLeases',
  monitor: (context) => auditMembers(context, ["timer"], check),
};

function check(step: MemberStep): string | null {
  const { before, after } = step;
  if (!isTimer(step, "lease") || before.raft.role !== "leader") return null;
  const ops: Command["op"][] = [];
  for (let index = lastIndex(before.raft.log) + 1; index <= lastIndex(after.raft.log); index++)
    ops.push(commandOf(entryAt(after.raft.log, index)!)!.op);
  const { config, raft, server, tickedAt } = before;
  const { now } = step.input;
  const isActive = now - tickedAt < 3 * config.raft.heartbeatIntervalUs && server.lessor.confirming === null;
  const mustAct = isActive && !isBusy(raft) && !isBusy(after.raft);
  const intervalUs = config.leaseCheckpointIntervalUs;
  const checkpoints = ops.flatMap((op) => (op.kind === "leaseCheckpoint" ? op.checkpoints : []));
  for (const { id, expiresAt, revokingUntil, checkpointAt } of server.lessor.clocks) {
    const leftUs = expiresAt - now;
    const isRevoked = ops.some((op) => op.kind === "leaseRevoke" && op.id === id);
    if (isRevoked && leftUs > 0) return `revokes lease ${id}, which has ${leftUs / 1000} ms left`;
    const isRevoking = now < revokingUntil && revokingUntil <= now + 4 * config.leaseCheckIntervalUs;
    if (mustAct && leftUs <= 0 && isRevoked === isRevoking)
      return isRevoked
        ? `revokes lease ${id} again too soon`
        : `does not revoke lease ${id}, which expired ${-leftUs / 1000} ms ago`;
    const recorded = checkpoints.find((checkpoint) => checkpoint.id === id)?.remainingTtlUs;
    const isDue = intervalUs > 0 && leftUs > 0 && (checkpointAt <= now || checkpointAt > now + intervalUs);
    if (recorded !== undefined && (!isDue || recorded !== leftUs))
      return `records ${recorded / 1000} ms for lease ${id}, which has ${leftUs / 1000} ms left and ${isDue ? "a" : "no"} checkpoint due`;
    const isBeingRenewed = server.waits.some(({ what, lease }) => what === "renewal" && lease === id);
    if (mustAct && isDue && recorded === undefined && !isBeingRenewed)
      return `does not record the time that lease ${id} has left`;
  }
  return null;
}
