import { leaseLedgerOf } from "./lease-ledger.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that a renewal is acknowledged only if no member had applied the end of the lease when the client asked for
 * it. The response must not promise more time than the lease has.
 */
export const leaseRenewalHonest: StoreProperty = {
  id: "store/lease-renewal-honest",
  kind: "always",
  summary: "A lease that was already gone when a client asked to renew it is not renewed.",
  source:
    'etcd, lessor.Renew: "If the lease does not exist, an error will be returned"; leases are linearizable: etcd#15247, #20813',
  monitor(context) {
    const ledger = leaseLedgerOf(context);
    ledger.listen({
      answered(call, lease, response, member) {
        if (response.kind !== "leaseKeepAlive" || lease === undefined) return;
        const { id, goneAt, ttlUs } = lease;
        if (goneAt !== null && goneAt <= call.sentAt)
          context.violate(
            `${member.id} tells ${call.client} that lease ${id} is renewed, but the lease was gone before ${call.client} asked`,
            { lease: id, member: member.id, goneAtUs: goneAt, askedAtUs: call.sentAt },
          );
        else if (goneAt === null && response.ttlUs > ttlUs)
          context.violate(`${member.id} promises ${response.ttlUs} us of lease ${id}, which has ${ttlUs} us`, {
            lease: id,
            member: member.id,
            promisedUs: response.ttlUs,
            ttlUs,
          });
      },
    });
    return ledger.feed.with();
  },
};
