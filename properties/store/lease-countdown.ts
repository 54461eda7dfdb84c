import { mapGet } from "../../models/kernel/index.ts";
import type { LeaseId } from "../../models/store/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { entryAt } from "../raft/log.ts";
import { commandOf } from "./ledger.ts";
import { auditMembers, type MemberStep, ownAnswers, TOPIC } from "./steps.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that the leader counts down every lease, and that only a grant or a renewal resets its time.
 * `store/lease-time-carried-over` checks the step in which a new leader takes over the leases.
 */
export const leaseCountdown: StoreProperty = {
  id: "store/lease-countdown",
  kind: "always",
  summary:
    "The leader counts down every lease. Only a grant or a renewal sets its time, to its TTL and no more; an expired lease is not renewed.",
  source:
    'etcd, lessor.Renew: "renews an existing lease. If the given lease does not exist or has expired, an error will be returned"; Lease.refresh',
  monitor: (context) =>
    auditMembers(context, "all", (step) => checkClocks(step) ?? checkRenewals(step), TOPIC.leases | TOPIC.storeMessage),
};

function checkClocks(step: MemberStep): string | null {
  const { before, after, input } = step;
  const { lessor } = after.server;
  const { leases } = after.raft.application;
  const isLeasesChanged = leases !== before.raft.application.leases;
  if (lessor.primaryTerm === 0 || (lessor === before.server.lessor && !isLeasesChanged)) return null;
  if (lessor.clocks.length !== leases.size) return `counts down ${lessor.clocks.length} of ${leases.size} leases`;
  for (const { id, expiresAt } of lessor.clocks) {
    const lease = mapGet(leases, String(id));
    if (lease === undefined) return `counts down lease ${id}, which is gone`;
    if (lessor.primaryTerm !== before.server.lessor.primaryTerm) continue;
    if (before.server.lessor.clocks.some((clock) => clock.id === id && clock.expiresAt === expiresAt)) continue;
    const isRenewed = ownAnswers(step).some((answer) => answer.kind === "leaseKeepAlive" && answer.id === id);
    if (!isRenewed && !isGranted(step, id)) return `changes the time of lease ${id} without a grant or a renewal`;
    // A checkpoint that is applied with the renewal leaves less; `store/lease-keys-stay` judges that.
    const givenUs = expiresAt - input.now;
    if (givenUs !== lease.ttlUs && lease.remainingTtlUs === 0)
      return `gives lease ${id} the wrong ${describeMismatch("time in ms", lease.ttlUs / 1000, givenUs / 1000)}`;
  }
  return null;
}

function isGranted({ before, after }: MemberStep, id: LeaseId): boolean {
  for (let index = before.raft.lastApplied + 1; index <= after.raft.lastApplied; index++) {
    const entry = entryAt(before.raft.log, index);
    const op = entry === undefined ? undefined : commandOf(entry)?.op;
    if (op?.kind === "leaseGrant" && op.id === id) return true;
  }
  return false;
}

function checkRenewals(step: MemberStep): string | null {
  const { before, after, input, sent } = step;
  if (sent.length === 0 || input.kind !== "receive") return null;
  if (input.message.kind !== "call" && input.message.kind !== "leaseCall") return null;
  const { request } = input.message;
  if (request.kind !== "leaseKeepAlive") return null;
  const [answer] = ownAnswers(step);
  const lease = mapGet(after.raft.application.leases, String(request.id));
  if (answer?.kind === "error" && answer.code === "leaseNotFound" && lease !== undefined)
    return `does not find lease ${request.id}, which it has`;
  if (answer?.kind !== "leaseKeepAlive") return null;
  const [was, is] = [before, after].map(({ server }) => server.lessor.clocks.find(({ id }) => id === request.id));
  if (was === undefined || was.expiresAt <= input.now)
    return `renews lease ${request.id}, which it does not count down or has expired`;
  if (answer.ttlUs === lease?.ttlUs && is?.expiresAt === input.now + answer.ttlUs) return null;
  return `promises lease ${request.id} ${answer.ttlUs / 1000} ms, and does not give it its whole TTL`;
}
