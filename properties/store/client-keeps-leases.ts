import type { StoreProperty } from "./store-property.ts";

export const clientKeepsLeases: StoreProperty = {
  id: "store/client-keeps-leases",
  kind: "always",
  summary:
    "A client renews its lease when a renewal is due, until the time for which it was asked to keep it, and no longer.",
  source:
    'etcd, clientv3, Lease.KeepAlive: "attempts to keep the given lease alive forever", until its context ends; lessor.sendKeepAliveLoop',
  monitor: (context) => ({
    onStep({ id }, before, after, input) {
      if (input.kind !== "timer" || before.kind !== "client" || after.kind !== "client") return;
      if (!input.name.startsWith("renew/")) return;
      const session = Number(input.name.slice("renew/".length));
      const was = before.sessions[session]?.lease ?? null;
      const is = after.sessions[session]?.lease ?? null;
      if (was === null || is?.id !== was.id) return;
      const renews = is.renewal !== null && is.renewal.id !== was.renewal?.id;
      if (renews === input.now < was.keepUntil) return;
      context.violate(
        renews
          ? `${id} renews lease ${was.id} ${(input.now - was.keepUntil) / 1000} ms after it was to leave it`
          : `${id} does not renew lease ${was.id}, which it is to keep`,
        { client: id, lease: was.id },
      );
    },
  }),
};
