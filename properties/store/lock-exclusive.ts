import type { HeldLease } from "../../models/client/types.ts";
import type { Micros, ProcessId } from "../../models/kernel/index.ts";
import type { Key, LeaseId } from "../../models/store/types.ts";
import { BoundedMap } from "../../src/engine/simulator/bounded-map.ts";
import { driftBoundOf, leaseLedgerOf } from "./lease-ledger.ts";
import type { StoreProperty } from "./store-property.ts";

/** A session's belief that it holds a lock, which lasts as long as its lease. */
interface Claim {
  readonly client: ProcessId;
  readonly lease: LeaseId;
  /** Until when the session's lease is valid, by the client's own clock. */
  readonly validUntil: Micros;
  /** When the session learned `validUntil`: by the client's clock, and in virtual time. */
  readonly localAt: Micros;
  readonly trueAt: Micros;
  /** Whether the client kept the lock after `validUntil`, so that it counts as a holder until it releases the lock. */
  readonly overstays: boolean;
}

/**
 * Checks that no two sessions hold the same lock at the same time. A session holds a lock until it releases it. If its
 * client is paused, the session cannot release the lock in time; its claim then ends when, by its own clock, its lease
 * may have expired.
 *
 * The exact reading of the other client's clock is unknown, so the property assumes the fastest allowed clock. A
 * session has no claim after another client has deleted its key or revoked its lease.
 */
export const lockExclusive: StoreProperty = {
  id: "store/lock-exclusive",
  kind: "always",
  summary: "No two sessions hold the same lock at the same time.",
  source:
    'etcd, client/v3/concurrency, Mutex: "implements the sync Locker interface with etcd"; mutual exclusion, for as long as clocks keep within their bound',
  monitor(context) {
    const ledger = leaseLedgerOf(context);
    const driftBound = driftBoundOf(context);
    const claims = new Map<Key, Map<LeaseId, Claim>>();
    const released = new BoundedMap<LeaseId, true>(4_096);

    function isVoid(lease: LeaseId): boolean {
      const record = ledger.record(lease);
      return released.has(lease) || (record !== undefined && (record.revokeAsked || record.keyTaken));
    }

    function isOver({ localAt, trueAt, validUntil, overstays }: Claim, now: Micros): boolean {
      return !overstays && localAt + Math.ceil((now - trueAt) * driftBound) >= validUntil;
    }

    function claim(client: ProcessId, name: Key, { id, validUntil }: HeldLease, localAt: Micros): void {
      if (isVoid(id)) return;
      const trueAt = context.now();
      const own: Claim = { client, lease: id, validUntil, localAt, trueAt, overstays: localAt >= validUntil };
      const rivals = claims.getOrInsert(name, new Map());
      for (const [lease, rival] of rivals) {
        if (lease === id) continue;
        if (isOver(rival, trueAt) || isVoid(lease)) {
          rivals.delete(lease);
          continue;
        }
        context.violate(`${rival.client} and ${client} both hold "${name}", by leases ${lease} and ${id}`, {
          lock: name,
          first: rival,
          second: own,
        });
      }
      rivals.set(id, own);
    }

    return ledger.feed.with({
      concerns: { changes: ["sessions"], messages: ["call"] },
      onStep(process, before, after, input) {
        if (before.kind !== "client" || after.kind !== "client" || before.sessions === after.sessions) return;
        for (let i = 0; i < after.sessions.length; i++) {
          const had = before.sessions[i]?.lease ?? null;
          const { lease } = after.sessions[i]!;
          if (had === lease) continue;
          if (lease !== null && lease.holds !== null) claim(process.id, lease.holds, lease, input.now);
          if (had !== null && had.holds !== null && lease?.holds !== had.holds) claims.get(had.holds)?.delete(had.id);
        }
      },
      onCrash({ id }) {
        for (const rivals of claims.values())
          for (const [lease, { client, overstays }] of rivals) if (client === id && overstays) rivals.delete(lease);
      },
      onSend(_process, _to, message) {
        if (message.kind === "call" && message.request.kind === "leaseRevoke") released.set(message.request.id, true);
      },
    });
  },
};
