import type { KubeletState } from "../../models/kubelet/types.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { Revision } from "../../models/store/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";

/**
 * Checks that a kubelet's first list of pods is up to date. A stale list could contain a pod that has since terminated,
 * or lack one whose containers are running.
 */
export const firstListsAreFresh: ClusterProperty = {
  id: "node/first-lists-are-fresh",
  kind: "always",
  components: ["kubelet"],
  summary: "The first list of a kubelet has every change of its pods from before its start.",
  source: "kubernetes#59848",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** For each node, the revision of the last change to one of its pods. */
    const changed = new Map<string, Revision>();
    /**
     * For each kubelet that has not listed its pods yet, the revision of the last change to those pods before it
     * started.
     */
    const awaited = new Map<number, Revision>();
    ledger.on<Pod>("pods", ({ before, after, revision }) => {
      changed.set((after ?? before)?.spec.nodeName ?? "", revision);
    });
    return ledger.with({
      concerns: { changes: [], received: ["apiAnswer"], messages: [], notes: [] },
      onBoot({ index, config }) {
        if (config.kind === "kubelet") awaited.set(index, changed.get(config.node) ?? 0);
      },
      onStep({ id, index }, _before, after) {
        const revision = awaited.get(index);
        if (revision === undefined) return;
        const pods = (after as KubeletState).api.informers.find(({ spec }) => spec.resource === "pods");
        if (pods?.synced !== true) return;
        awaited.delete(index);
        if (Number(pods.resourceVersion) < revision)
          context.violate(
            `${id} starts from a list of version ${pods.resourceVersion}, but one of its pods had changed at ${revision}`,
          );
      },
    });
  },
};
