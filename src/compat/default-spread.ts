import type { Node, Pod } from "../../models/machinery/kinds/index.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import { defaultSpreadOf } from "../../properties/scheduler/spread.ts";

/**
 * Adds the default spread constraints to a pod that has none. Returns null if a node lacks one of their keys, because
 * a pod's own constraints give such a node another score.
 */
export function withDefaultSpread(state: SchedulerState, nodes: readonly Node[], pod: Pod): Pod | null {
  const defaults = defaultSpreadOf(state, pod);
  if (defaults.length === 0) return pod;
  const hasKeys = ({ metadata }: Node) => defaults.every((one) => metadata.labels?.[one.topologyKey] !== undefined);
  return nodes.every(hasKeys) ? { ...pod, spec: { ...pod.spec, topologySpreadConstraints: defaults } } : null;
}
