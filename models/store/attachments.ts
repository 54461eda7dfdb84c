import { lowerBound, mapGet, mapSet, type OrderedMap } from "../kernel/index.ts";
import type { Key, Lease, LeaseId } from "./types.ts";

export const NO_LEASE: LeaseId = 0;

/** The key of a lease in the store's map of leases. */
export function leaseKey(id: LeaseId): string {
  return String(id);
}

/** The lease, or undefined if it was never granted or is revoked. */
export function leaseOf(leases: OrderedMap<Lease>, id: LeaseId): Lease | undefined {
  return mapGet(leases, leaseKey(id));
}

/** Whether a put may attach its key to the lease. */
export function isAttachable(leases: OrderedMap<Lease>, id: LeaseId): boolean {
  return id === NO_LEASE || leaseOf(leases, id) !== undefined;
}

/** Attaches a key to a lease, so that the key is deleted when the lease ends (etcd, lessor.Attach). */
export function attach(leases: OrderedMap<Lease>, id: LeaseId, key: Key): OrderedMap<Lease> {
  const lease = id === NO_LEASE ? undefined : leaseOf(leases, id);
  if (lease === undefined) return leases;
  const position = lowerBound(lease.keys, key);
  if (lease.keys[position] === key) return leases;
  return mapSet(leases, leaseKey(id), withKeys(lease, lease.keys.toSpliced(position, 0, key)));
}

/** Detaches a key from a lease, so that the key is no longer deleted when the lease ends (etcd, lessor.Detach). */
export function detach(leases: OrderedMap<Lease>, id: LeaseId, key: Key): OrderedMap<Lease> {
  const lease = id === NO_LEASE ? undefined : leaseOf(leases, id);
  if (lease === undefined) return leases;
  const position = lowerBound(lease.keys, key);
  if (lease.keys[position] !== key) return leases;
  return mapSet(leases, leaseKey(id), withKeys(lease, lease.keys.toSpliced(position, 1)));
}

function withKeys(lease: Lease, keys: readonly Key[]): Lease {
  return { id: lease.id, ttlUs: lease.ttlUs, remainingTtlUs: lease.remainingTtlUs, keys };
}
