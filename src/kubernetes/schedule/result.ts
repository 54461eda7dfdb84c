import { qosClass } from "../../../models/machinery/pods.ts";
import type { NodeInfo } from "../../../models/scheduler/framework/node-info.ts";
import { nodesOf } from "../../../models/scheduler/framework/snapshot.ts";
import { codeOf, type Status } from "../../../models/scheduler/framework/status.ts";
import type { Placement } from "./place.ts";

export interface StatusResult {
  readonly status: string;
  readonly reasons: readonly string[];
}

export interface ScoreResult {
  readonly raw: number;
  /** The normalised score, from 0 to 100, before it is multiplied by the weight. */
  readonly normalised: number;
  readonly weight: number;
}

export interface NodeResult extends StatusResult {
  /** The plugin that refused the node, or null. */
  readonly plugin: string | null;
  /** The result of every filter plugin. Present only if all filters were run. */
  readonly filters?: Readonly<Record<string, StatusResult>>;
  /** The node's scores by plugin, or null if the node was not scored. */
  readonly scores: Readonly<Record<string, ScoreResult>> | null;
  /** The sum of the normalised scores, each multiplied by its weight. */
  readonly total: number | null;
}

export interface PodResult {
  readonly namespace: string;
  readonly name: string;
  readonly priority: number;
  readonly qosClass: string;
  readonly schedulerName: string;
  readonly node: string | null;
  readonly message: string | null;
  /** The node on which victims make room for the pod. */
  readonly nominatedNode: string | null;
  readonly victims: readonly string[];
  /** The results of preFilter plugins, other than plain success. Present only if all filters were run. */
  readonly preFilters?: Readonly<Record<string, StatusResult & { readonly nodeNames: readonly string[] | null }>>;
  /** Plugins that have skipped the scoring of this pod. */
  readonly notScoring: readonly string[];
  /** The nodes that were considered, by name. */
  readonly nodes: Readonly<Record<string, NodeResult>>;
}

/**
 * Converts a pod's placement to its entry in the output of `seatrial schedule`.
 *
 * @param withNodes whether to include the filter and score results of all nodes
 */
export function podResult(placement: Placement, withNodes: boolean): PodResult {
  const { pod, profile, result, node, message, preemption } = placement;
  const answers = result?.answers ?? null;
  const preFilters = answers?.filter(({ preFilter, nodeNames }) => preFilter !== null || nodeNames !== null);
  return {
    namespace: pod.namespace,
    name: pod.pod.metadata.name,
    priority: pod.priority,
    qosClass: qosClass(pod.pod),
    schedulerName: profile.schedulerName,
    node,
    message,
    nominatedNode: preemption?.info.name ?? null,
    victims: preemption?.victims.map(({ namespace, pod: victim }) => `${namespace}/${victim.metadata.name}`) ?? [],
    ...(preFilters !== undefined && {
      preFilters: Object.fromEntries(
        preFilters.map(({ plugin, preFilter, nodeNames }) => [plugin, { ...statusResult(preFilter), nodeNames }]),
      ),
    }),
    notScoring: result?.scored?.skipped ?? [],
    nodes: result === null || !withNodes ? {} : nodeResults(placement),
  };
}

function statusResult(status: Status | null): StatusResult {
  return { status: codeOf(status), reasons: status?.reasons ?? [] };
}

function nodeResults({ result }: Placement): Readonly<Record<string, NodeResult>> {
  const { preFiltered, filtered, scored, answers, snapshot } = result!;
  const results: Record<string, NodeResult> = {};
  const places = new Map(filtered?.feasible.map(({ name }, i) => [name, i]));
  const add = (info: NodeInfo, status: Status | null, plugin: string | null, place?: number) => {
    const filters = answers?.map((one) => [one.plugin, statusResult(one.statuses[info.slot]!)]);
    results[info.name] = {
      ...statusResult(status),
      plugin,
      ...(filters !== undefined && { filters: Object.fromEntries(filters) }),
      ...(place === undefined || scored === null ? { scores: null, total: null } : scoresAt(scored, place)),
    };
  };
  const refused = preFiltered?.status ?? null;
  const rejections = new Map(filtered?.rejections.map((one) => [one.info.name, one]) ?? []);

  for (const info of nodesOf(snapshot)) {
    const rejection = rejections.get(info.name);
    if (refused !== null) add(info, refused, preFiltered!.plugin);
    else if (rejection !== undefined) add(info, rejection.status, rejection.plugin);
    else if (places.has(info.name)) add(info, null, null, places.get(info.name));
    else if (filtered?.absent != null) add(info, filtered.absent, preFiltered!.narrowedBy.join(", "));
  }
  return results;
}

/** Returns the scores of the node at index `i` among the feasible ones. */
function scoresAt({ plugins, totals }: NonNullable<NonNullable<Placement["result"]>["scored"]>, i: number) {
  const scores = plugins.map(({ plugin, raw, normalised, weight }): [string, ScoreResult] => [
    plugin,
    { raw: raw[i]!, normalised: normalised[i]!, weight },
  ]);
  return { scores: Object.fromEntries(scores), total: totals[i]! };
}
