import type { Pod, ReplicaSet, StringMap } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Stored } from "../cluster/ledger.ts";
import { controllerOf, isActive, namespaceOf, selects, uidOf } from "../cluster/objects.ts";
import type { Exemptions } from "../exemptions/index.ts";
import { watchConvergence } from "./converging.ts";
import { runsController } from "./leaders.ts";
import { whyPending } from "./replicasets-converge.ts";

export const replicationControllersConverge: ClusterProperty = {
  id: "workloads/replication-controllers-converge",
  kind: "eventually",
  components: "cluster",
  summary:
    "Each ReplicationController owns the pods that it selects, has enough of them ready, and its status says so.",
  source:
    'kubernetes concepts, ReplicationController: "ensures that a specified number of pod replicas are running at any one time"',
  monitor: (context) =>
    watchConvergence<ReplicaSet>(context, "replicationcontrollers", (exemptions, stored) =>
      runsController(context, "replicationcontroller")
        ? (whyOtherPods(exemptions, stored) ?? whyPending(exemptions, stored))
        : null,
    ),
};

function whyOtherPods({ ledger }: Exemptions, { key, object }: Stored<ReplicaSet>): string | null {
  const selector = { matchLabels: object.spec.selector as StringMap };
  for (const pod of ledger.all<Pod>("pods").values()) {
    if (namespaceOf(pod.key) !== namespaceOf(key) || !isActive(pod.object)) continue;
    const owner = controllerOf(pod.object);
    const isSelected = selects(selector, pod.object.metadata.labels);
    if (isSelected && owner === undefined) return `ReplicationController ${key} has not adopted pod ${pod.key}`;
    if (!isSelected && owner?.uid === uidOf(object))
      return `ReplicationController ${key} has not released pod ${pod.key}`;
  }
  return null;
}
