import type { KubeletState } from "../../models/kubelet/types.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { Revision } from "../../models/store/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";

/** An older list could have a pod that has ended since, or lack one whose containers run. */
export const firstListsAreFresh: ClusterProperty = {
  id: "node/first-lists-are-fresh",
  kind: "always",
  summary: "The first list of a kubelet has every change of its pods from before its start.",
  source: "kubernetes#59848",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** By node: the last change of one of its pods. */
    const changed = new Map<string, Revision>();
    /** By kubelet without a list: that revision at its start. */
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
