import type { Pod, ResourceQuota, Uid } from "../../models/machinery/kinds/index.ts";
import type { Revision } from "../../models/store/types.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { namespaceOf, quantityOf, same } from "../cluster/objects.ts";
import { admittedFromOf } from "./admissions.ts";

/**
 * Checks that admission charges each new pod to its quota, and only if the quota has room. The property counts the
 * charges, and not the pods that exist: the quota controller may count pods in a stale cache, and admission then admits
 * too many, as it does in Kubernetes.
 */
export const quotasHold: ClusterProperty = {
  id: "apiserver/quotas-hold",
  kind: "always",
  components: ["apiserver"],
  summary: "Each new pod is first added to its quota, and only if the quota has room.",
  source: "kubernetes apiserver pkg/admission/plugin/resourcequota/controller.go, checkQuotas",
  monitor(context) {
    const calls = callLedgerOf(context);
    const { ledger } = calls;
    const admittedFrom = admittedFromOf(context);
    /**
     * For each quota, the number of pods that were charged to it and do not exist yet, and the revision at which its
     * limits last changed.
     */
    const quotas = new Map<Uid, { added: number; since: Revision }>();
    /**
     * The pod counts that clients, such as the quota controller, have sent in updates of a quota's status. A stored
     * count above the limit is no violation if it is among these, because admission did not write it. Such an update
     * may be stored after its call has timed out.
     */
    const sent = new Set<string>();
    const countOf = (key: string, revision: Revision, { status }: ResourceQuota) =>
      `${key} ${revision} ${podsIn(status?.used)}`;
    calls.listen({
      resources: ["resourcequotas"],
      called({ request }) {
        if (request.verb !== "update") return;
        const quota = request.object as ResourceQuota;
        sent.add(countOf(keyOfRequest(request), Number(quota.metadata.resourceVersion), quota));
      },
    });
    ledger.on<ResourceQuota>("resourcequotas", ({ key, before, after, revision, beforeRevision }) => {
      const uid = (after ?? before)?.metadata.uid ?? "";
      const known = quotas.get(uid);
      if (after === null) quotas.delete(uid);
      else if (before === null || known === undefined || !same(before.status?.hard, after.status?.hard))
        quotas.set(uid, { added: 0, since: revision });
      else {
        const more = podsIn(after.status?.used) - podsIn(before.status?.used);
        if (more <= 0) return;
        known.added += more;
        const used = podsIn(after.status?.used);
        const hard = podsIn(after.status?.hard);
        // The controller writes what there is, even above the limit.
        if (used > hard && !sent.has(countOf(key, beforeRevision, after)))
          context.violate(`quota ${key} allows ${hard} pods, and an API server admits number ${used}`, { used, hard });
      }
    });
    ledger.on<Pod>("pods", ({ key, before, after }) => {
      if (before !== null || after === null) return;
      for (const { key: name, object: quota } of ledger.all<ResourceQuota>("resourcequotas").values()) {
        const known = quotas.get(quota.metadata.uid ?? "");
        if (known === undefined || namespaceOf(name) !== namespaceOf(key) || !limitsAllPods(quota)) continue;
        // The pod may have been admitted without the quota, or charged before its limits changed.
        if (admittedFrom(after) < known.since) continue;
        if (known.added > 0) known.added--;
        else context.violate(`pod ${key} is created, but quota ${name} has not counted it`);
      }
    });
    return calls.with();
  },
};

function podsIn(list: Readonly<Record<string, string | number>> | undefined): number {
  return quantityOf(list?.["pods"]);
}

function limitsAllPods({ spec, status }: ResourceQuota): boolean {
  return status?.hard?.["pods"] !== undefined && spec?.scopes === undefined && spec?.scopeSelector === undefined;
}
