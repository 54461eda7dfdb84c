/** How long a pod may stay under the NoExecute taints of a node (kubernetes pkg/controller/tainteviction). */
import type { Micros } from "../../models/kernel/index.ts";
import type { Node, Pod, Taint } from "../../models/machinery/kinds/index.ts";
import { OUT_OF_SERVICE_TAINT } from "../../models/machinery/well-known.ts";
import { tolerates } from "./desired.ts";
import { conditionOf } from "./objects.ts";

export const FOR_EVER: Micros = Number.POSITIVE_INFINITY;

export function evictingTaints(node: Node | undefined): readonly Taint[] {
  return node?.spec?.taints?.filter(({ effect }) => effect === "NoExecute") ?? [];
}

/**
 * Returns how long a pod tolerates all of the given NoExecute taints. For each taint, the first toleration that matches
 * applies.
 */
export function toleratedUs({ spec: { tolerations = [] } }: Pod, taints: readonly Taint[]): Micros {
  const times = taints.map((taint) => {
    const used = tolerations.find((toleration) => tolerates([toleration], taint));
    return used === undefined ? 0 : Math.max(0, used.tolerationSeconds ?? FOR_EVER) * 1_000_000;
  });
  return Math.min(...times);
}

export function isMarkedByTaint({ status }: Pod): boolean {
  return conditionOf(status?.conditions, "DisruptionTarget")?.reason === "DeletionByTaintManager";
}

export function isOutOfService({ spec }: Node): boolean {
  return spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE_TAINT) === true;
}
