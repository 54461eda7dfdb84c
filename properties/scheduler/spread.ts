/** A second implementation of topology spread constraints. */
import type {
  LabelSelector,
  Node,
  Pod,
  ReplicaSet,
  Service,
  StatefulSet,
  StringMap,
  TopologySpreadConstraint,
} from "../../models/machinery/kinds/index.ts";
import { HOSTNAME_LABEL, ZONE_LABEL } from "../../models/machinery/well-known.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import { cachedObject } from "../cluster/informers.ts";
import { controllerOf, selects } from "../cluster/objects.ts";
import { informed } from "./decisions.ts";

/**
 * Returns the default constraints of a pod that has none (podtopologyspread, systemDefaultConstraints): hosts and zones,
 * for the pods that its services and its owner select.
 */
export function defaultSpreadOf(state: SchedulerState, pod: Pod): readonly TopologySpreadConstraint[] {
  if ((pod.spec.topologySpreadConstraints ?? []).length > 0) return [];
  const labelSelector = ownSelector(state, pod);
  if (labelSelector === null) return [];
  const constraint = (topologyKey: string, maxSkew: number): TopologySpreadConstraint => ({
    maxSkew,
    topologyKey,
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector,
  });
  return [constraint(HOSTNAME_LABEL, 3), constraint(ZONE_LABEL, 5)];
}

/** The selector of the pod's services and owner; null if it has none (plugins/helper/spread.go, DefaultSelector). */
function ownSelector(state: SchedulerState, pod: Pod): LabelSelector | null {
  const { namespace, labels = {} } = pod.metadata;
  const matchLabels: Record<string, string> = {};
  for (const [, object] of informed(state, "services")) {
    const selector = (object as Service).spec?.selector as StringMap | undefined;
    if (object.metadata.namespace !== namespace || selector === undefined || Object.keys(selector).length === 0)
      continue;
    if (selects({ matchLabels: selector }, labels)) Object.assign(matchLabels, selector);
  }
  const owner = controllerOf(pod);
  const resource = owner?.kind === "ReplicaSet" ? "replicasets" : owner?.kind === "StatefulSet" ? "statefulsets" : null;
  const owned = resource && cachedObject(state, resource, `${namespace}/${owner?.name}`);
  const selector = (owned as ReplicaSet | StatefulSet | null)?.spec?.selector;
  Object.assign(matchLabels, selector?.matchLabels);
  const matchExpressions = selector?.matchExpressions ?? [];
  if (Object.keys(matchLabels).length === 0 && matchExpressions.length === 0) return null;
  return { matchLabels, matchExpressions };
}

/**
 * Returns the skew of a node's topology domain if the pod were placed on that node: how many more matching pods it
 * would have than the emptiest domain.
 */
export function skewWith(
  pods: readonly Pod[],
  nodes: readonly Node[],
  pod: Pod,
  on: Node,
  constraint: TopologySpreadConstraint,
): number {
  const { topologyKey, labelSelector, minDomains = 1 } = constraint;
  const counts = new Map<string, number>();
  for (const node of nodes) {
    const domain = node.metadata.labels?.[topologyKey];
    if (domain === undefined) continue;
    const here = pods.filter(
      ({ spec, metadata }) =>
        spec.nodeName === node.metadata.name &&
        metadata.namespace === pod.metadata.namespace &&
        metadata.deletionTimestamp === undefined &&
        selects(labelSelector, metadata.labels),
    ).length;
    counts.set(domain, (counts.get(domain) ?? 0) + here);
  }
  const least = counts.size < minDomains ? 0 : Math.min(...counts.values());
  const own = selects(labelSelector, pod.metadata.labels) ? 1 : 0;
  return (counts.get(on.metadata.labels?.[topologyKey] ?? "") ?? 0) + own - least;
}
