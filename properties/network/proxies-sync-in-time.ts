import type { Micros } from "../../models/kernel/index.ts";
import type { ProxyState } from "../../models/proxy/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/**
 * How long a proxy's sync must stay overdue before that is a violation. A proxy that was only delayed by its host is
 * late for a shorter time.
 */
const APART_US = 500_000;

/**
 * The factor by which a sync interval may be exceeded. A host's clock may speed up after a timer was set, so that the
 * timer fires late by that clock.
 */
const RATES_APART = 1.1;

export const proxiesSyncInTime: ClusterProperty = {
  id: "network/proxies-sync-in-time",
  kind: "always",
  components: ["proxy"],
  summary:
    "A proxy writes what it was told when the minimum interval is over, not before, and syncs once per maximum interval.",
  source: "kubernetes pkg/proxy/runner/bounded_frequency_runner.go; minSyncPeriod, syncPeriod",
  monitor(context) {
    /** When each proxy began to be late, by its own clock. */
    const lateSince = new Map<string, Micros>();
    return {
      concerns: { changes: ["kernel", "informers"] },
      onBoot: ({ id }) => void lateSince.delete(id),
      onStep({ id }, before, after, { now }) {
        if (after.kind !== "proxy") return;
        const { syncs, syncedAt } = before as ProxyState;
        if (
          syncs > 0 &&
          after.syncs > syncs &&
          now - syncedAt < Math.min(after.config.minSyncUs, after.config.maxSyncUs)
        )
          context.violate(`${id} syncs again after ${Math.round((now - syncedAt) / 1000)} ms`);
        const why = whyLate(after, now);
        if (why === null) {
          lateSince.delete(id);
          return;
        }
        const since = lateSince.get(id) ?? now;
        lateSince.set(id, since);
        if (now - since >= APART_US) context.violate(`${id} ${why}`);
      },
    };
  },
};

function whyLate({ syncs, syncedAt, pending, isFullDue, config }: ProxyState, now: Micros): string | null {
  if (syncs === 0) return null;
  const sinceMs = Math.round((now - syncedAt) / 1000);
  if ((pending.size > 0 || isFullDue) && now - syncedAt > config.minSyncUs * RATES_APART)
    return `knows of changes, but has not written its rules for ${sinceMs} ms`;
  return now - syncedAt > config.maxSyncUs * RATES_APART ? `has not written its rules for ${sinceMs} ms` : null;
}
