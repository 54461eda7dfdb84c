/**
 * The interface of plugins (kubernetes staging/src/k8s.io/kube-scheduler/framework/interface.go). Plugins are pure:
 * each step of a cycle returns what the next one needs.
 */
import type { KubeObject } from "../../machinery/kinds/index.ts";
import type { Listers } from "./listers.ts";
import type { NodeInfo } from "./node-info.ts";
import type { PodInfo } from "./pod-info.ts";
import type { Snapshot } from "./snapshot.ts";
import type { Status } from "./status.ts";
import type { TallyRequest } from "./tallies.ts";

export const SCORE_MAX = 100;

/** The input of a cycle: a pod, and the cluster as it is at the start. */
export interface Cycle {
  readonly pod: PodInfo;
  readonly snapshot: Snapshot;
  readonly listers: Listers;
}

/** The result of a plugin's preFilter. Its `state` is passed to the same plugin's filter. */
export interface PreFilterAnswer<F> {
  readonly status: Status | null;
  readonly state: F | null;
  /** The names of the only nodes to consider; null for all nodes. */
  readonly nodeNames: ReadonlySet<string> | null;
}

export interface PreScoreAnswer<S> {
  readonly status: Status | null;
  readonly state: S | null;
}

/** The objects that a plugin needs to have written before the pod is bound to its node. */
export interface Reservation {
  /** The objects with their new content. */
  readonly writes: readonly KubeObject[];
  /** The objects among `writes` whose content differs from what the informers show. */
  readonly changes: readonly KubeObject[];
}

/**
 * A scheduler plugin: a name, and a function for each extension point that it implements. A filter returns null if the
 * node can take the pod. `F` is the state that its preFilter passes to its filter, and `S` the state that its preScore
 * passes to its score.
 */
export interface Plugin<F = unknown, S = unknown> {
  readonly name: string;
  /**
   * Returns the tallies (pod counts by topology domain) that the plugin will read. The snapshot keeps them up to date
   * between cycles.
   */
  tallies?(cycle: Cycle): readonly TallyRequest[];
  /**
   * Whether the plugin's filter can reject any node at all in this cycle. Only for plugins without a preFilter;
   * defaults to true.
   */
  canRefuse?(cycle: Cycle): boolean;
  preEnqueue?(pod: PodInfo): Status | null;
  preFilter?(cycle: Cycle): PreFilterAnswer<F>;
  /**
   * Returns the plugin's filter state as if `pod` were added to the node, or removed from it if `change` is -1.
   * Preemption and nominated pods need this (PreFilterExtensions AddPod and RemovePod).
   */
  withPod?(state: F, cycle: Cycle, pod: PodInfo, info: NodeInfo, change: 1 | -1): F;
  filter?(state: F | null, cycle: Cycle, info: NodeInfo): Status | null;
  preScore?(cycle: Cycle, nodes: readonly NodeInfo[]): PreScoreAnswer<S>;
  score?(state: S | null, cycle: Cycle, info: NodeInfo): number;
  /** Scales the scores to 0 to 100. */
  normalise?(state: S | null, scores: readonly number[], nodes: readonly NodeInfo[]): readonly number[];
  reserve?(state: F | null, cycle: Cycle, info: NodeInfo): Reservation;
}

/** The preFilter result of a plugin that has no state and does not reject the pod. */
export const NO_ANSWER: PreFilterAnswer<never> = Object.freeze({ status: null, state: null, nodeNames: null });

export function refusal(status: Status): PreFilterAnswer<never> {
  return { status, state: null, nodeNames: null };
}

export function found<F>(state: F, nodeNames: ReadonlySet<string> | null = null): PreFilterAnswer<F> {
  return { status: null, state, nodeNames };
}
