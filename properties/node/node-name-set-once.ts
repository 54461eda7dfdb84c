import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";

export const nodeNameSetOnce: ClusterProperty = {
  id: "node/node-name-set-once",
  kind: "always",
  components: ["apiserver"],
  summary: "A pod is bound to at most one node, once.",
  source:
    'kubernetes pkg/registry/core/pod/storage/storage.go, setPodNodeAndMetadata: "pod %v is already assigned to node %q"; core/v1 PodSpec.NodeName',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    ledger.on<Pod>("pods", ({ key, before, after, revision }) => {
      const node = before?.spec.nodeName ?? "";
      if (node === "" || after === null || before?.metadata.uid !== after.metadata.uid) return;
      if (after.spec.nodeName !== node)
        context.violate(`pod ${key} was bound to ${node}, and is then bound to ${after.spec.nodeName ?? "none"}`, {
          uid: after.metadata.uid,
          revision,
        });
    });
    return ledger.with();
  },
};
