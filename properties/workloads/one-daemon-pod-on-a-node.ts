import type { DaemonSet, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { eachSession } from "../controllers/leaders.ts";
import { checkCreations } from "./known-pods.ts";

/**
 * Checks that a DaemonSet's controller requests no second pod on a node, according to the controller's view. With
 * maxSurge there may be two pods while one replaces the other.
 */
export const oneDaemonPodOnANode: ClusterProperty = {
  id: "workloads/one-daemon-pod-on-a-node",
  kind: "always",
  components: ["daemonset"],
  summary: "A DaemonSet's controller requests no second pod on a node, except to surge.",
  source:
    'kubernetes concepts, DaemonSet: "A DaemonSet ensures that all (or some) Nodes run a copy of a Pod"; pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode; kubernetes#14528',
  monitor: eachSession((session) =>
    checkCreations<DaemonSet>(session, "daemonset", ({ owner }, known, pod) => {
      const node = nodeOf(pod);
      const surge = owner.spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0;
      const most = surge === 0 || surge === "0%" ? 1 : 2;
      const there = known.filter((one) => nodeOf(one) === node).length;
      return node === "" || there < most ? null : ` on ${node}, though it knows of ${there} there`;
    }),
  ),
};

/** The node that a daemon pod is on or made for (daemon/util, ReplaceDaemonSetPodNodeNameNodeAffinity). */
export function nodeOf({ spec }: Pod): string {
  if (spec.nodeName !== undefined && spec.nodeName !== "") return spec.nodeName;
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const fields = terms.flatMap(({ matchFields = [] }) => matchFields);
  return fields.find(({ key, operator }) => key === "metadata.name" && operator === "In")?.values?.[0] ?? "";
}
