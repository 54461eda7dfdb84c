import type { Micros } from "../../models/kernel/index.ts";
import { driftBoundOf, leaseLedgerOf } from "./lease-ledger.ts";
import { isMember, type StoreContext, type StoreProperty } from "./store-property.ts";

/**
 * Checks that a lease that is not renewed eventually ends, together with its keys. A lease is overdue when its TTL, and
 * some time for the leader to act, have passed since both the last renewal request and the last change of leader,
 * because a new leader may restart the countdown.
 */
export const leasesExpire: StoreProperty = {
  id: "store/leases-expire",
  kind: "eventually",
  summary: "A lease that nobody renews ends, and its keys with it.",
  source:
    'etcd, rpc.proto, LeaseGrant: "All keys attached to the lease will be expired and deleted if the lease expires"',
  monitor(context) {
    const ledger = leaseLedgerOf(context);
    const driftBound = driftBoundOf(context);
    const grace = graceUs(context);
    function pending(): string | null {
      const now = context.now();
      for (const { id, ttlUs, grantedAt, askedAt } of ledger.alive.values()) {
        const since = Math.max(grantedAt, askedAt, ledger.primaryAt);
        if (now - since > (ttlUs + grace) * driftBound)
          return `lease ${id} of ${ttlUs} us is still there, ${now - since} us after anybody asked to renew it or took it over`;
      }
      return null;
    }
    return ledger.feed.with({ pending, pendingBeforeProbes: pending });
  },
};

/**
 * Returns how long after its TTL a lease may still exist. A new leader adds an election timeout, then notices the
 * expiry and proposes the revocation, twice if necessary.
 */
function graceUs({ processes }: StoreContext): Micros {
  let grace = 0;
  for (const process of processes)
    if (isMember(process)) {
      const { raft, leaseCheckIntervalUs, requestTimeoutUs } = process.config;
      grace = Math.max(grace, 3 * raft.electionTimeoutMaxUs + 8 * leaseCheckIntervalUs + requestTimeoutUs);
    }
  return grace;
}
