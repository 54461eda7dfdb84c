import { type Micros, mapDelete, mapSet } from "../kernel/index.ts";
import { leaseKey, leaseOf } from "./attachments.ts";
import { errorResponse, type StoreDraft } from "./state.ts";
import type { LeaseCheckpoint, LeaseGrantRequest, LeaseRevokeRequest, StoreResponse } from "./types.ts";
import { beginWriting, deleteKeys, endWriting } from "./write.ts";

/** The maximum TTL of a lease: 9,000,000,000 seconds (etcd, lease.MaxLeaseTTL). */
export const LEASE_TTL_MAX_US: Micros = 9_000_000_000 * 1_000_000;

/**
 * Applies a lease grant (etcd, lessor.Grant). The id was chosen by the client. A TTL below the minimum was already
 * raised by the member that proposed the grant.
 */
export function applyLeaseGrant(store: StoreDraft, { id, ttlUs }: LeaseGrantRequest): StoreResponse {
  if (ttlUs > LEASE_TTL_MAX_US) return errorResponse("leaseTtlTooLarge");
  if (leaseOf(store.leases, id) !== undefined) return errorResponse("leaseExists");
  store.leases = mapSet(store.leases, leaseKey(id), { id, ttlUs, remainingTtlUs: 0, keys: [] });
  return { kind: "leaseGrant", revision: store.revision, id, ttlUs };
}

/** etcd, lessor.Revoke: deletes the keys of the lease in their order and at one revision, and then the lease. */
export function applyLeaseRevoke(store: StoreDraft, { id }: LeaseRevokeRequest): StoreResponse {
  const lease = leaseOf(store.leases, id);
  if (lease === undefined) return errorResponse("leaseNotFound");
  const writing = beginWriting(store);
  for (const key of lease.keys) deleteKeys(writing, { key, rangeEnd: "" });
  endWriting(writing);
  store.leases = mapDelete(store.leases, leaseKey(id));
  return { kind: "leaseRevoke", revision: store.revision };
}

/**
 * etcd, lessor.Checkpoint: records how much time leases have left, for the next leader. It ignores leases that are
 * gone.
 */
export function applyLeaseCheckpoint(store: StoreDraft, { checkpoints }: LeaseCheckpoint): StoreResponse {
  for (const { id, remainingTtlUs } of checkpoints) {
    const lease = leaseOf(store.leases, id);
    if (lease === undefined) continue;
    store.leases = mapSet(store.leases, leaseKey(id), { id, ttlUs: lease.ttlUs, remainingTtlUs, keys: lease.keys });
  }
  return { kind: "leaseCheckpoint", revision: store.revision };
}
