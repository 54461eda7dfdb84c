import type { Micros } from "../../models/kernel/index.ts";
import type { Key, Lease, LeaseId } from "../../models/store/types.ts";
import { liveKeys } from "./content.ts";
import { driftBoundOf, leaseLedgerOf } from "./lease-ledger.ts";
import type { Member, StoreContext, StoreProperty } from "./store-property.ts";

/**
 * The tolerance in the check that a lease lasts for its whole TTL. It covers the errors that rounding times to whole
 * microseconds may add up to.
 */
const ROUNDING_US: Micros = 10;

/**
 * Checks that the end of a lease deletes exactly its own keys, and that a lease that no client has revoked lasts at
 * least for its TTL after a renewal.
 *
 * An acknowledged renewal counts from when the client sent it, because the client may rely on that under any leader.
 * Clocks are assumed to stay within the drift bound in the members' configuration.
 */
export const leaseKeysStay: StoreProperty = {
  id: "store/lease-keys-stay",
  kind: "always",
  summary: "A lease lasts for its TTL after each renewal, and its end deletes its own keys and no others.",
  source:
    'etcd, rpc.proto, LeaseGrant: "a lease which expires if the server does not receive a keepAlive within a given time to live period. All keys attached to the lease will be expired and deleted if the lease expires"; etcd#12528',
  monitor(context) {
    const ledger = leaseLedgerOf(context);
    const driftBound = driftBoundOf(context);
    ledger.listen({
      gone(lease, member) {
        checkNoKeyIsLeft(context, lease.id, member);
        if (lease.revokeAsked) return;
        const now = context.now();
        const end = lease.renewedAt + Math.floor(lease.ttlUs / driftBound) - ROUNDING_US;
        if (now >= end) return;
        const { id, ttlUs, grantedAt, renewedAt } = lease;
        context.violate(
          `${member.id} ends lease ${id} ${(now - renewedAt) / 1e6} s after its last renewal, but its TTL is ${ttlUs / 1e6} s, and nobody revoked it`,
          { lease: id, ttlUs, grantedAtUs: grantedAt, renewedAtUs: renewedAt, driftBound },
        );
      },
      revoked: (lease, deleted) => checkKeys(context, lease, deleted),
    });
    return ledger.feed.with();
  },
};

function checkKeys(
  context: StoreContext,
  { id }: Lease,
  deleted: readonly { readonly key: Key; readonly lease: LeaseId }[],
): void {
  const foreign = deleted.find(({ lease }) => lease !== id);
  if (foreign === undefined) return;
  const { key, lease } = foreign;
  const place = lease === 0 ? "on no lease" : `on ${lease}`;
  context.violate(`the end of lease ${id} deletes "${key}", which is ${place}`, { lease: id, key, attachedTo: lease });
}

/** Looks at the keys themselves, because a lease's own list of its keys may be incomplete. */
function checkNoKeyIsLeft(context: StoreContext, id: LeaseId, { state }: Member): void {
  for (const [key, { lease }] of liveKeys(state.raft.application))
    if (lease === id) context.violate(`lease ${id} is gone, and its key "${key}" is not`, { lease: id, key });
}
