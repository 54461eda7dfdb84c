/** Decides on a node for a pod, or says why there is none (kubernetes pkg/scheduler/schedule_one.go, schedulePod). */
import {
  type Filtered,
  filtered,
  NO_NOMINATIONS,
  type Nominations,
  type OwnAnswer,
  ownAnswers,
  type PreFiltered,
  preFiltered,
  rejectionOf,
} from "./filtering.ts";
import { type Diagnosis, fitError } from "./fit-error.ts";
import type { Listers } from "./listers.ts";
import type { NodeInfo } from "./node-info.ts";
import type { Cycle } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";
import { type Candidate, type Failure, preempt } from "./preemption.ts";
import type { Profile } from "./profile.ts";
import { bestOf, type Scored, scored } from "./scoring.ts";
import { indexed, nodeNamed, type Snapshot } from "./snapshot.ts";
import { codeOf, type Status } from "./status.ts";

export interface CycleOptions {
  /** The index of the node at which the search for feasible nodes begins. */
  readonly start: number;
  /**
   * A number that picks one of several equally good nodes, and determines where the search for preemption victims
   * begins.
   */
  readonly tieBreak: number;
  readonly nominations: Nominations;
  /** Whether to ask every filter about every node, and to score all nodes that fit. */
  readonly allPlugins: boolean;
}

export const USUAL: CycleOptions = Object.freeze({
  start: 0,
  tieBreak: 0,
  nominations: NO_NOMINATIONS,
  allPlugins: false,
});

export interface CycleResult {
  /**
   * The snapshot of nodes and pods that the scheduling cycle was given, extended by the indexes that the cycle has
   * built. Reusing it makes the next cycle faster.
   */
  readonly snapshot: Snapshot;
  readonly node: NodeInfo | null;
  /** The reason why no node was found, or null if one was. */
  readonly message: string | null;
  readonly preFiltered: PreFiltered | null;
  readonly filtered: Filtered | null;
  /** The scores of the feasible nodes; null unless there were several to choose from. */
  readonly scored: Scored | null;
  /** The node and victims that preemption has chosen; null if it was not tried, or found none. */
  readonly preemption: Candidate | null;
  /** Whether preemption was tried and failed, so that the pod loses its nomination. */
  readonly isNominationVoid: boolean;
  /**
   * For each filter plugin, its result for every node, even for nodes that another filter has rejected. Null unless the
   * cycle ran with the option `allPlugins`.
   */
  readonly answers: readonly OwnAnswer[] | null;
  readonly nextStart: number;
}

export function schedulePod(
  profile: Profile,
  listers: Listers,
  given: Snapshot,
  pod: PodInfo,
  options: CycleOptions = USUAL,
): CycleResult {
  const cycle = cycleOf(profile, listers, given, pod);
  const { snapshot } = cycle;
  const none: CycleResult = {
    snapshot,
    node: null,
    message: "no nodes available to schedule pods",
    preFiltered: null,
    filtered: null,
    scored: null,
    preemption: null,
    isNominationVoid: false,
    answers: null,
    nextStart: options.start,
  };
  if (snapshot.nodes.length === 0) return none;
  const answers = options.allPlugins ? ownAnswers(profile, cycle) : null;
  const prepared = preFiltered(profile, cycle);
  if (prepared.status !== null) {
    const { status } = prepared;
    const failure = { ...none, answers, preFiltered: prepared };
    if (codeOf(status) === "Error") return { ...failure, message: errorMessage(prepared) };
    return withPreemption(profile, cycle, options, failure, {
      filters: prepared.filters,
      rejections: [],
      absent: status,
    });
  }
  const { start, nominations, allPlugins } = options;
  const nominee = allPlugins ? null : nominatedNode(cycle, prepared, nominations);
  if (nominee !== null) {
    const alone = { feasible: [nominee], rejections: [], absent: null, nextStart: start };
    return { ...none, preFiltered: prepared, filtered: alone, node: nominee, message: null };
  }
  const result = filtered(profile, cycle, prepared, nominations, start % snapshot.nodes.length, allPlugins);
  const found = { ...none, answers, preFiltered: prepared, filtered: result, nextStart: result.nextStart };
  const [only] = result.feasible;
  const error = result.rejections.find(({ status }) => status.code === "Error");
  if (error !== undefined)
    return { ...found, message: `running "${error.plugin}" filter plugin: ${error.status.reasons.join(", ")}` };
  if (only === undefined) {
    const { rejections, absent } = result;
    return withPreemption(profile, cycle, options, found, { filters: prepared.filters, rejections, absent });
  }
  // A single node needs no scores.
  if (result.feasible.length === 1 && !allPlugins) return { ...found, node: only, message: null };
  const scores = scored(profile, cycle, result.feasible);
  if (scores.error !== null) return { ...found, scored: scores, message: scores.error.reasons.join(", ") };
  const node = bestOf(result.feasible, scores.totals, options.tieBreak);
  return { ...found, node, message: null, scored: scores };
}

/**
 * The node to which the pod is nominated, if it can take the pod. No other node is considered then (schedule_one.go,
 * evaluateNominatedNode).
 */
function nominatedNode(cycle: Cycle, { filters }: PreFiltered, nominations: Nominations): NodeInfo | null {
  const info = nodeNamed(cycle.snapshot, cycle.pod.pod.status?.nominatedNodeName ?? "");
  return info !== null && rejectionOf(cycle, filters, info, nominations) === null ? info : null;
}

/**
 * Creates the input of a scheduling cycle, and builds the tallies (pod counts by topology domain) that the plugins will
 * read from its snapshot.
 */
export function cycleOf(profile: Profile, listers: Listers, snapshot: Snapshot, pod: PodInfo): Cycle {
  const asked: Cycle = { pod, snapshot, listers };
  const requests = profile.filters.flatMap((plugin) => plugin.tallies?.(asked) ?? []);
  const scoring = profile.scores.filter(({ plugin }) => !profile.filters.includes(plugin));
  for (const { plugin } of scoring) requests.push(...(plugin.tallies?.(asked) ?? []));
  return { pod, listers, snapshot: indexed(snapshot, requests) };
}

function errorMessage({ plugin, status }: PreFiltered): string {
  return `running PreFilter plugin "${plugin}": ${status!.reasons.join(", ")}`;
}

/**
 * Tries preemption for a pod that fits nowhere (schedule_one.go, schedulingAlgorithm; runtime/framework.go,
 * RunPostFilterPlugins). In the failure message, the PostFilter plugins' messages come after the reasons for the nodes.
 */
function withPreemption(
  profile: Profile,
  cycle: Cycle,
  { nominations, tieBreak }: CycleOptions,
  failure: CycleResult,
  { filters, rejections, absent }: Failure,
): CycleResult {
  const { preFiltered: prepared, snapshot } = failure;
  const diagnosis: Diagnosis = {
    nodes: snapshot.nodes.length,
    statuses: rejections.map(({ status }) => status),
    absent,
    preFilter: prepared?.status?.reasons.join(", ") ?? null,
    postFilter: null,
  };
  const said: string[] = [];
  let isNominationVoid = false;
  for (const plugin of profile.postFilters) {
    if (plugin === "DynamicResources") {
      // When a PreFilter has ended the cycle, the real plugin does not find its state, and says only "not found".
      if (codeOf(prepared?.status ?? null) === "UnschedulableAndUnresolvable")
        return { ...failure, message: fitError({ ...diagnosis, postFilter: "not found" }) };
      said.push("no new claims to deallocate");
      continue;
    }
    const result = preempt(cycle, profile.preemption!, { filters, rejections, absent }, nominations, tieBreak);
    if (result.kind === "nomination") return { ...failure, message: fitError(diagnosis), preemption: result.candidate };
    said.push(result.message);
    isNominationVoid = result.isEligible;
  }
  return { ...failure, message: fitError({ ...diagnosis, postFilter: said.join(", ") }), isNominationVoid };
}

/** The plugin that keeps a pod out of the active queue, or null (PreEnqueue). */
export function gateOf(profile: Profile, pod: PodInfo): { readonly status: Status; readonly plugin: string } | null {
  for (const plugin of profile.preEnqueue) {
    const status = plugin.preEnqueue!(pod);
    if (status !== null) return { status, plugin: plugin.name };
  }
  return null;
}
