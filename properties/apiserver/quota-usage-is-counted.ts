import { type Micros, mapDifference } from "../../models/kernel/index.ts";
import type { Informer } from "../../models/machinery/client/types.ts";
import type { KubeObject, Pod, ResourceQuota } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty, ClusterState } from "../cluster/cluster-property.ts";
import { apiOf, eachChangedInformer } from "../cluster/informers.ts";
import { isTerminal, keyOf, same } from "../cluster/objects.ts";
import { usageOf } from "../cluster/quota-usage.ts";
import { View } from "../cluster/view.ts";
import { cachedObjectsOf, quotaControllerOf, whyOtherLimits, whyOtherUsage } from "./quota-status.ts";

/**
 * Checks that the quota controller writes the right usage, and recounts as soon as usage is released. The periodic
 * recount would hide a missed release after five minutes, so the property inspects the controller's queue.
 */
export const quotaUsageIsCounted: ClusterProperty = {
  id: "apiserver/quota-usage-is-counted",
  kind: "always",
  components: ["resourcequota"],
  summary:
    "The quota controller writes the usage that its caches show, and counts again as soon as it sees a release or new limits.",
  source: "kubernetes pkg/controller/resourcequota/resource_quota_controller.go, syncResourceQuota, replenishQuota",
  monitor(context) {
    const calls = callLedgerOf(context);
    /** The wall-clock time of each controller manager in its last step. */
    const walls = new Map<string, Micros>();
    calls.listen({
      resources: ["resourcequotas"],
      called({ request }, { id, state }) {
        if (request.verb !== "update" || request.subresource !== "status" || state?.kind !== "controllerManager")
          return;
        const why = whyWrong(request.object as ResourceQuota, state, walls.get(id));
        if (why !== null) context.violate(`${id} writes a status for quota ${keyOf(request.object)} that ${why}`);
      },
    });
    return calls.with({
      concerns: { changes: ["informers", "slots"], messages: [], notes: [] },
      onStep({ id }, before, after, { wall }) {
        if (after.kind !== "controllerManager") return;
        walls.set(id, wall);
        if (calls.ledger.lastRevision("resourcequotas") === 0 || apiOf(before)!.informers === after.api.informers)
          return;
        const controller = quotaControllerOf(after);
        if (controller === undefined) return;
        // A controller that has just started counts every quota.
        const quotas =
          quotaControllerOf(before) === undefined
            ? new View(after.api.informers).all<ResourceQuota>("resourcequotas")
            : quotasToCount(apiOf(before)!.informers, after.api.informers);
        for (const quota of quotas) {
          const key = keyOf(quota);
          // The objects of a new definition cannot be counted before their first list.
          const awaitsList = controller.failuresOf(key) > 0 && after.api.informers.some(({ synced }) => !synced);
          const isDue = controller.worksOn(key) || awaitsList;
          const why = isDue ? null : whyWrong(quota, after);
          if (why !== null) context.violate(`${id} sees a change for quota ${key}, and leaves a status that ${why}`);
        }
      },
    });
  },
};

function whyWrong(quota: ResourceQuota, state: ClusterState, wall?: Micros): string | null {
  return whyOtherLimits(quota) ?? whyOtherUsage(quota, cachedObjectsOf(apiOf(state)!.informers), wall);
}

/**
 * Returns the quotas that the controller must recount after its informers changed from `before` to `after`: those that
 * are new or have new limits, and those that count an object which was deleted or has terminated.
 */
function quotasToCount(before: readonly Informer[], after: readonly Informer[]): readonly ResourceQuota[] {
  const quotas = () => new View(after).all<ResourceQuota>("resourcequotas");
  const found: ResourceQuota[] = [];
  eachChangedInformer(before, after, ({ objects, spec: { resource } }, earlier) => {
    if (earlier === undefined || resource === "events") return;
    mapDifference(earlier.objects, objects, (_key, oldObject, newObject) => {
      const old = oldObject as ResourceQuota | undefined;
      const now = newObject as ResourceQuota | undefined;
      if (resource === "resourcequotas" && now !== undefined) {
        if (old === undefined || !same(old.spec?.hard, now.spec?.hard)) found.push(now);
      } else if (old !== undefined && (now === undefined || hasEnded(old, now))) {
        const counts = ({ metadata, status }: ResourceQuota) =>
          metadata.namespace === old.metadata.namespace &&
          Object.keys(status?.hard ?? {}).some((name) => usageOf(name, resource, old) !== null);
        found.push(...quotas().filter(counts));
      }
    });
  });
  return found;
}

/**
 * Whether a pod has just reached a terminal phase. A pod that is being deleted is ignored, because it may already have
 * stopped counting against quotas.
 */
function hasEnded(old: KubeObject, now: KubeObject): boolean {
  return (
    old.kind === "Pod" &&
    old.metadata.deletionTimestamp === undefined &&
    !isTerminal(old as Pod) &&
    isTerminal(now as Pod)
  );
}
