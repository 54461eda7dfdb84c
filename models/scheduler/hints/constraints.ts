import type { Pod, TopologySpreadConstraint } from "../../machinery/kinds/index.ts";

/**
 * Returns the topology spread constraints that a pod must meet. The system defaults are not included, because they are
 * only preferences.
 */
export function hardConstraints({ spec }: Pod): readonly TopologySpreadConstraint[] {
  return (spec.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable !== "ScheduleAnyway",
  );
}
