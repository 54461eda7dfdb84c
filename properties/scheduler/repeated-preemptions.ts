import type { Micros } from "../../models/kernel/index.ts";
import type { Pod, ReplicaSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { controllerOf, isDeleting } from "../cluster/objects.ts";
import { contestedPods, priorityOf, waitsForNode } from "./feasible.ts";
import { isMarkedAsVictim } from "./victims.ts";

/** How long after the removal of its victims a pod may take to preempt again. Its backoff is at most 10 s. */
const RETRY_US: Micros = 60_000_000;

/**
 * Returns the nominated pods whose victims may keep returning, for as long as they do: a less important pod is being
 * deleted, or was removed recently, either on the nominated node or as a victim elsewhere. If the pod is not
 * among the {@link contestedPods}, that victim must be one whose replacement returns to the node without a scheduler.
 */
export function stillContestedPods(ledger: ClusterLedger, now: Micros): readonly Pod[] {
  const contested = contestedPods(ledger);
  return ledger.objects<Pod>("pods").filter((pod) => {
    const node = pod.status?.nominatedNodeName ?? "";
    if (node === "" || !waitsForNode(pod)) return false;
    const mayBeVictim = (other: Pod) =>
      (other.spec.nodeName === node || isMarkedAsVictim(other)) &&
      priorityOf(other) < priorityOf(pod) &&
      (contested.includes(pod) || nodeOfTemplate(ledger, other) === node);
    return (
      [...ledger.all<Pod>("pods").values()].some(({ object }) => isDeleting(object) && mayBeVictim(object)) ||
      ledger
        .changesBetween("pods", 0, ledger.revision)
        .some(({ before, after, atUs }) => after === null && now - atUs <= RETRY_US && mayBeVictim(before as Pod))
    );
  });
}

/** Returns the node that the template of a pod's controller names. A custom resource may have any template. */
export function nodeOfTemplate(ledger: ClusterLedger, pod: Pod): string | undefined {
  const owner = ledger.byUid(controllerOf(pod)?.uid ?? "")?.object as Partial<ReplicaSet> | undefined;
  return owner?.spec?.template?.spec?.nodeName;
}
