import type { Micros } from "../../models/kernel/index.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";
import { contestedPods, priorityOf } from "./feasible.ts";
import { isMarkedAsVictim } from "./victims.ts";

/** How long after the removal of its victims a pod may take to preempt again. Its backoff is at most 10 s. */
const RETRY_US: Micros = 60_000_000;

/**
 * Returns the nominated pods whose victims may keep returning, for as long as they do: a less important pod is being
 * deleted, or was removed recently, either on the nominated node or as a victim elsewhere.
 */
export function stillContestedPods(ledger: ClusterLedger, now: Micros): readonly Pod[] {
  return contestedPods(ledger).filter((pod) => {
    const mayBeVictim = (other: Pod) =>
      (other.spec.nodeName === pod.status?.nominatedNodeName || isMarkedAsVictim(other)) &&
      priorityOf(other) < priorityOf(pod);
    return (
      [...ledger.all<Pod>("pods").values()].some(({ object }) => isDeleting(object) && mayBeVictim(object)) ||
      ledger
        .changesBetween("pods", 0, ledger.revision)
        .some(({ before, after, atUs }) => after === null && now - atUs <= RETRY_US && mayBeVictim(before as Pod))
    );
  });
}
