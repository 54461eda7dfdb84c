import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { Index } from "../../models/raft/types.ts";
import type { Lease, LeaseClock, LeaseId, MemberConfig, ReadBatches, WaitingRead } from "../../models/store/types.ts";
import { type AppliedCommand, storeLedgerOf } from "./ledger.ts";
import type { StoreContext, StoreProperty } from "./store-property.ts";

/**
 * Checks that a new leader gives a lease only the time that its last checkpoint left. Without a checkpoint, the lease
 * gets its full TTL. The leader may add one election timeout, but changes of leader must not keep a lease alive
 * forever. A renewal that arrives at the same moment may be handled in the same step; then the lease has its full TTL.
 */
export const leaseTimeCarriedOver: StoreProperty = {
  id: "store/lease-time-carried-over",
  kind: "always",
  summary: "A new leader gives a lease only the time that the last checkpoint left.",
  source:
    'etcd, lessor.Promote: "promotes the lessor to be the primary lessor. [...] the lessor extends the expiry of leases by the extend duration"; checkpoints: etcd PR 9924 and PR 14253',
  monitor(context) {
    const ledger = storeLedgerOf(context);
    const times = new LoggedTimes();
    return ledger.monitor(
      { applied: (applied) => times.take(applied) },
      {
        concerns: { changes: ["lessor"] },
        onStep({ id }, before, after, input) {
          if (before.kind !== "member" || after.kind !== "member") return;
          const { primaryTerm, clocks } = after.server.lessor;
          if (primaryTerm === 0 || primaryTerm === before.server.lessor.primaryTerm) return;
          for (const clock of clocks) {
            const { leases, consistentIndex } = after.raft.application;
            const lease = ledger.incomplete ? mapGet(leases, String(clock.id)) : times.at(clock.id, consistentIndex);
            if (lease !== undefined && !isAskedFor(before.server.reads, clock.id))
              checkClock(context, id, after.config, clock, lease, input.now);
          }
        },
      },
    );
  },
};

type LeaseTimes = Pick<Lease, "ttlUs" | "remainingTtlUs">;

/** The TTL and the last checkpoint of each lease by the committed commands, whatever a member has made of them. */
class LoggedTimes {
  /** For each lease, its times from each log index on. They are undefined after a revocation. */
  readonly #versions = new Map<LeaseId, { readonly index: Index; readonly times: LeaseTimes | undefined }[]>();

  take({ index, command: { op } }: AppliedCommand): void {
    if (op.kind === "leaseRevoke") this.#set(op.id, index, undefined);
    if (op.kind === "leaseGrant" && this.at(op.id, index) === undefined)
      this.#set(op.id, index, { ttlUs: op.ttlUs, remainingTtlUs: 0 });
    if (op.kind !== "leaseCheckpoint") return;
    for (const { id, remainingTtlUs } of op.checkpoints) {
      const times = this.at(id, index);
      if (times !== undefined) this.#set(id, index, { ...times, remainingTtlUs });
    }
  }

  at(id: LeaseId, index: Index): LeaseTimes | undefined {
    return this.#versions.get(id)?.findLast((version) => version.index <= index)?.times;
  }

  #set(id: LeaseId, index: Index, times: LeaseTimes | undefined): void {
    this.#versions.getOrInsert(id, []).push({ index, times });
  }
}

/**
 * Whether a renewal of the lease waits for a quorum's confirmation. If it waits for the same confirmation as the new
 * leader's take-over of the leases, it is handled just after that.
 */
function isAskedFor({ asked, waiting }: ReadBatches, lease: LeaseId): boolean {
  const renews = ({ request }: WaitingRead) => request.kind === "leaseKeepAlive" && request.id === lease;
  return waiting.some(renews) || asked?.reads.some(renews) === true;
}

function checkClock(
  context: StoreContext,
  member: string,
  config: MemberConfig,
  { id, expiresAt }: LeaseClock,
  { ttlUs, remainingTtlUs }: LeaseTimes,
  now: Micros,
): void {
  const left = remainingTtlUs > 0 ? remainingTtlUs : ttlUs;
  const given = expiresAt - now;
  if (given >= left && given <= left + config.raft.electionTimeoutMaxUs) return;
  context.violate(`${member} takes over lease ${id} with ${given} us, where ${left} us of ${ttlUs} us are left`, {
    lease: id,
    member,
    givenUs: given,
    remainingTtlUs,
    ttlUs,
  });
}
