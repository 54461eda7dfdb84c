import type { Session } from "../../models/client/types.ts";
import type { Micros } from "../../models/kernel/index.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that a client counts a lease's TTL from when it sent the grant or renewal, and allows for clock drift. The
 * leader counts from when it receives the request, which may be long before the response arrives, and its clock may run
 * faster.
 */
export const clientLeaseIsCertain: StoreProperty = {
  id: "store/client-lease-is-certain",
  kind: "always",
  summary:
    "A client relies on a lease for its TTL, less drift, from when it sent the grant or renewal, and holds a lock no longer.",
  source:
    'etcd, rpc.proto, LeaseGrant: "a lease which expires if the server does not receive a keepAlive within a given time to live period"; concurrency, Session.Done',
  monitor: (context) => ({
    onStep({ id }, before, after, { now }) {
      if (before.kind !== "client" || after.kind !== "client") return;
      for (const { index, lease, work } of after.sessions) {
        if (lease === null) continue;
        const limit = certainUntil(before.sessions[index]!, lease.id, lease.ttlUs / after.config.clockDriftBound);
        const evidence = { client: id, lease: lease.id, validUntilUs: lease.validUntil };
        if (lease.validUntil > limit)
          context.violate(
            `${id} relies on lease ${lease.id} for ${Math.ceil(lease.validUntil - limit) / 1000} ms too long`,
            evidence,
          );
        else if (lease.holds !== null && now >= lease.validUntil)
          context.violate(`${id} holds ${lease.holds} by lease ${lease.id}, which may have expired`, evidence);
        else if (lease.holds === null && work?.request.kind === "lock" && work.call === null)
          context.violate(`${id} holds ${work.request.name} without watching the end of lease ${lease.id}`, evidence);
      }
    },
  }),
};

/**
 * Returns the latest time until which a client session may consider its lease certainly valid after its next step. The
 * lease lasts `lastsUs` from when the session sent the grant or renewal, not from when it gets the response.
 */
function certainUntil({ lease, attempt }: Session, id: number, lastsUs: Micros): Micros {
  if (lease?.id !== id) return (attempt?.sentAt ?? Number.NEGATIVE_INFINITY) + lastsUs;
  return lease.renewal === null ? lease.validUntil : Math.max(lease.validUntil, lease.renewal.sentAt + lastsUs);
}
