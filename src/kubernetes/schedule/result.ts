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

/** The output of `seatrial schedule --json`. */
export interface ScheduleResult {
  readonly format: 1;
  readonly seatrial: string;
  readonly node: string;
  readonly pods: readonly PodResult[];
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
  const { preFiltered, filtered, snapshot } = result!;
  const results: Record<string, NodeResult> = {};
  const add = (info: NodeInfo, status: Status | null, plugin: string | null, scores: ScoresOf | null) => {
    const answers = filterAnswers(result!, info);
    const scored = scores?.(info) ?? null;
    results[info.name] = {
      ...statusResult(status),
      plugin,
      ...(answers !== null && { filters: answers }),
      scores: scored?.scores ?? null,
      total: scored?.total ?? null,
    };
  };
  const refused = preFiltered?.status ?? null;
  const rejections = new Map(filtered?.rejections.map((one) => [one.info.name, one]) ?? []);
  const scores = scoresOf(result!);
  const feasible = new Set(filtered?.feasible.map(({ name }) => name) ?? []);
  for (const info of nodesOf(snapshot)) {
    const rejection = rejections.get(info.name);
    if (refused !== null) add(info, refused, preFiltered!.plugin, null);
    else if (rejection !== undefined) add(info, rejection.status, rejection.plugin, null);
    else if (feasible.has(info.name)) add(info, null, null, scores);
    else if (filtered?.absent != null) add(info, filtered.absent, preFiltered!.narrowedBy.join(", "), null);
  }
  return results;
}

type ScoresOf = (info: NodeInfo) => { readonly scores: Readonly<Record<string, ScoreResult>>; readonly total: number };

function scoresOf({ filtered, scored }: NonNullable<Placement["result"]>): ScoresOf | null {
  if (scored === null || filtered === null) return null;
  const places = new Map(filtered.feasible.map(({ name }, i) => [name, i]));
  return ({ name }) => {
    const i = places.get(name)!;
    const scores = Object.fromEntries(
      scored.plugins.map(({ plugin, raw, normalised, weight }) => [
        plugin,
        { raw: raw[i]!, normalised: normalised[i]!, weight },
      ]),
    );
    return { scores, total: scored.totals[i]! };
  };
}

function filterAnswers(
  { answers }: NonNullable<Placement["result"]>,
  { slot }: NodeInfo,
): Readonly<Record<string, StatusResult>> | null {
  if (answers === null) return null;
  return Object.fromEntries(answers.map(({ plugin, statuses }) => [plugin, statusResult(statuses[slot]!)]));
}
