/** Topology spread constraints, parsed (plugins/podtopologyspread/common.go). */
import type { Node, Pod, StringMap, TopologySpreadConstraint } from "../../machinery/kinds/index.ts";
import { controllerOf } from "../../machinery/meta.ts";
import { EVERYTHING, NOTHING, type Selector, selectorOf, selectorOfLabels } from "../../machinery/selectors.ts";
import { HOSTNAME_LABEL as HOSTNAME, ZONE_LABEL } from "../../machinery/well-known.ts";
import type { Listers } from "../framework/listers.ts";
import { labelIn } from "../framework/node-affinity.ts";
import { bothSelectors, isEmptySelector, selectorError } from "../framework/selectors.ts";
import type { PodCriteria, Population, TallyRequest } from "../framework/tallies.ts";
import { EACH_NODE } from "../framework/topology.ts";

export type DefaultConstraint = Omit<TopologySpreadConstraint, "labelSelector">;

export interface PodTopologySpreadArgs {
  readonly defaultingType: "System" | "List";
  readonly defaultConstraints: readonly DefaultConstraint[];
}

export type Action = TopologySpreadConstraint["whenUnsatisfiable"];

export { HOSTNAME };

/** The constraints of pods that have none of their own (podtopologyspread/plugin.go, systemDefaultConstraints). */
const SYSTEM_DEFAULTS: readonly DefaultConstraint[] = Object.freeze([
  { topologyKey: HOSTNAME, whenUnsatisfiable: "ScheduleAnyway", maxSkew: 3 },
  { topologyKey: ZONE_LABEL, whenUnsatisfiable: "ScheduleAnyway", maxSkew: 5 },
] as const);

export interface Constraint {
  readonly maxSkew: number;
  readonly topologyKey: string;
  readonly selector: Selector;
  readonly minDomains: number;
  readonly honoursAffinity: boolean;
  readonly honoursTaints: boolean;
}

/**
 * Returns the pod's spread constraints whose `whenUnsatisfiable` is `action`, or the default ones if the pod has no
 * constraints. Returns an error message if one cannot be parsed.
 */
export function constraintsOf(
  pod: Pod,
  action: Action,
  args: PodTopologySpreadArgs,
  listers: Listers,
): readonly Constraint[] | string {
  const own = pod.spec.topologySpreadConstraints ?? [];
  return own.length > 0 ? read(own, pod, action) : defaultsFor(pod, action, args, listers);
}

function read(
  constraints: readonly TopologySpreadConstraint[],
  pod: Pod,
  action: Action,
): readonly Constraint[] | string {
  const result: Constraint[] = [];
  for (const one of constraints) {
    if (one.whenUnsatisfiable !== action) continue;
    const error = selectorError(one.labelSelector);
    if (error !== null) return error;
    result.push({
      maxSkew: one.maxSkew,
      topologyKey: one.topologyKey,
      selector: withLabelKeys(selectorOf(one.labelSelector), one.matchLabelKeys, pod.metadata.labels),
      minDomains: one.minDomains ?? 1,
      honoursAffinity: one.nodeAffinityPolicy !== "Ignore",
      honoursTaints: one.nodeTaintsPolicy === "Honor",
    });
  }
  return result;
}

/**
 * Extends a selector with matchLabelKeys, so that counted pods must have the same values for these keys as `labels`
 * (common.go, mergeLabelSetWithSelector).
 */
export function withLabelKeys(
  selector: Selector,
  keys: readonly string[] | undefined,
  labels: StringMap | undefined,
): Selector {
  if (keys === undefined || keys.length === 0 || labels === undefined) return selector;
  const wanted: Record<string, string> = {};
  for (const key of keys) if (labels[key] !== undefined) wanted[key] = labels[key];
  return Object.keys(wanted).length === 0 ? selector : bothSelectors(selectorOfLabels(wanted), selector);
}

/**
 * Returns the default spread constraints for a pod. They apply only if a Service or a controller selects the pod
 * (common.go, buildDefaultConstraints).
 */
function defaultsFor(
  pod: Pod,
  action: Action,
  { defaultingType, defaultConstraints }: PodTopologySpreadArgs,
  listers: Listers,
): readonly Constraint[] | string {
  const constraints = read(defaultingType === "System" ? SYSTEM_DEFAULTS : defaultConstraints, pod, action);
  if (typeof constraints === "string" || constraints.length === 0) return constraints;
  const selector = defaultSelector(pod, listers);
  return isEmptySelector(selector) ? [] : constraints.map((constraint) => ({ ...constraint, selector }));
}

/** Combines the selectors of the services and the controller of a pod (plugins/helper/spread.go, DefaultSelector). */
function defaultSelector(pod: Pod, listers: Listers): Selector {
  const { namespace = "", labels } = pod.metadata;
  const wanted: Record<string, string> = {};
  for (const { spec } of listers.services.list(namespace))
    if (spec.selector !== undefined && hasLabels(labels, spec.selector)) Object.assign(wanted, spec.selector);
  const ofServices = () => (Object.keys(wanted).length === 0 ? EVERYTHING : selectorOfLabels(wanted));
  const owner = controllerOf(pod);
  switch (owner === null ? "" : `${owner.apiVersion} ${owner.kind}`) {
    case "v1 ReplicationController":
      Object.assign(wanted, listers.replicationControllers.get(namespace, owner!.name)?.spec?.selector);
      return ofServices();
    case "apps/v1 ReplicaSet":
      return bothOf(ofServices(), listers.replicaSets.get(namespace, owner!.name)?.spec.selector);
    case "apps/v1 StatefulSet":
      return bothOf(ofServices(), listers.statefulSets.get(namespace, owner!.name)?.spec.selector);
    default:
      return ofServices();
  }
}

/** Whether all wanted labels are there (apimachinery labels.Set). */
function hasLabels(labels: StringMap | undefined, wanted: StringMap): boolean {
  for (const key of Object.keys(wanted)) if (labels?.[key] !== wanted[key]) return false;
  return true;
}

function bothOf(one: Selector, two: Parameters<typeof selectorOf>[0]): Selector {
  const selector = selectorOf(two);
  return selector.nothing ? one : bothSelectors(one, selector);
}

/** Whether a node has the topology keys of all constraints (common.go, nodeLabelsMatchSpreadConstraints). */
export function hasAllKeys(node: Node, constraints: readonly Constraint[]): boolean {
  for (const { topologyKey } of constraints) if (labelIn(node.metadata.labels, topologyKey) === undefined) return false;
  return true;
}

/**
 * Returns the request for a tally of the pods that a constraint counts in each topology domain (common.go,
 * countPodsMatchSelector, matchNodeInclusionPolicies).
 */
export function domainTally(constraint: Constraint, pod: Pod, keys: readonly string[]): TallyRequest {
  const { honoursAffinity, honoursTaints } = constraint;
  const isPicky =
    honoursAffinity &&
    (pod.spec.nodeSelector !== undefined ||
      pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined);
  const others = keys.filter((key) => key !== constraint.topologyKey);
  const population: Population | null =
    others.length === 0 && !isPicky && !honoursTaints
      ? null
      : { labels: others, affinityOf: isPicky ? pod : null, tolerationsOf: honoursTaints ? pod : null };
  return { ...podsOf(constraint, pod), topologyKey: constraint.topologyKey, population };
}

/** Returns the request for a tally of the pods that a constraint counts on each node. */
export function nodeTally(constraint: Constraint, pod: Pod): TallyRequest {
  return { ...podsOf(constraint, pod), topologyKey: EACH_NODE, population: null };
}

/**
 * Returns the criteria for the pods that a constraint counts: those in the pod's namespace that match the selector and
 * are not being deleted. An empty selector matches none.
 */
function podsOf({ selector }: Constraint, pod: Pod): PodCriteria {
  const counting = isEmptySelector(selector) ? NOTHING : selector;
  return { namespaces: [pod.metadata.namespace ?? ""], selectors: [counting], livingOnly: true };
}
