import { emptyOrderedMap, type Micros, type OrderedMap } from "../../kernel/index.ts";
import type { Taint } from "../../machinery/kinds/index.ts";
import type { ControllerTurn } from "../controller.ts";

/**
 * The settings of the node lifecycle controller. Durations are in microseconds. Values in brackets are those of
 * kube-controller-manager.
 */
export interface NodeLifecycleConfig {
  /** The time between two checks of all nodes [node-monitor-period, 5 s]. */
  readonly nodeMonitorPeriodUs: Micros;
  /** The time without a heartbeat after which a node's status is set to Unknown [node-monitor-grace-period, 50 s]. */
  readonly nodeMonitorGraceUs: Micros;
  /**
   * The time after which a new node that has never reported its status is set to Unknown [node-startup-grace-period, 60
   * s].
   */
  readonly nodeStartupGraceUs: Micros;
  /** The time between two NoExecute taints in a zone [node-eviction-rate, 0.1 per second]. */
  readonly evictionIntervalUs: Micros;
  /**
   * The time between two NoExecute taints in a partially disrupted zone [secondary-node-eviction-rate, 0.01 per
   * second].
   */
  readonly secondaryEvictionIntervalUs: Micros;
  /**
   * A partially disrupted zone with at most this many nodes gets no NoExecute taints [large-cluster-size-threshold,
   * 50].
   */
  readonly largeClusterThreshold: number;
  /** A zone is partially disrupted if at least this percentage of nodes is not ready [unhealthy-zone-threshold, 55]. */
  readonly unhealthyZonePercent: number;
}

export const NODE_LIFECYCLE_DEFAULTS: NodeLifecycleConfig = Object.freeze({
  nodeMonitorPeriodUs: 5_000_000,
  nodeMonitorGraceUs: 50_000_000,
  nodeStartupGraceUs: 60_000_000,
  evictionIntervalUs: 10_000_000,
  secondaryEvictionIntervalUs: 100_000_000,
  largeClusterThreshold: 50,
  unhealthyZonePercent: 55,
});

export type Ready = "True" | "False" | "Unknown";

/** The controller's observations of one node's health. Times are by the controller's monotonic clock. */
export interface NodeHealth {
  /** The time at which the controller last observed a new status heartbeat or a lease renewal from the node. */
  readonly probedAt: Micros;
  /**
   * The last observed lastHeartbeatTime of the node's Ready condition, or an empty string if it has no Ready condition.
   */
  readonly heartbeat: string;
  /** The last observed renewTime of the node's lease, or an empty string if there is none. */
  readonly renewTime: string;
  /** The Ready status at the last check; null if the node has never reported one. */
  readonly ready: Ready | null;
}

export type ZoneState = "initial" | "normal" | "partial" | "full";

/** A zone, with the queue of nodes that will get a NoExecute taint (nodelifecycle/scheduler, RateLimitedTimedQueue). */
export interface Zone {
  readonly state: ZoneState;
  /** The minimum time between two NoExecute taints in the zone. 0 means that no node is tainted at all. */
  readonly intervalUs: Micros;
  /**
   * The earliest time, on the local monotonic clock, at which the zone's rate limit allows the next node to get a
   * NoExecute taint.
   */
  readonly tokenAt: Micros;
  readonly queue: readonly string[];
  /** The names of the nodes that are waiting in the zone's queue for a NoExecute taint, as a set for fast lookups. */
  readonly queued: OrderedMap<1>;
}

export interface NodeLifecycleState {
  /** The health record of each node, by node name. */
  readonly health: OrderedMap<NodeHealth>;
  /** The state and taint queue of each zone, by zone key. */
  readonly zones: OrderedMap<Zone>;
  /** Whether no zone has a ready node. */
  readonly allDisrupted: boolean;
}

export const INITIAL: NodeLifecycleState = Object.freeze({
  health: emptyOrderedMap<NodeHealth>(),
  zones: emptyOrderedMap<Zone>(),
  allDisrupted: false,
});

export interface TaintChange {
  readonly add: readonly Taint[];
  readonly remove: readonly Taint[];
}

export type NodeLifecycleTask =
  | { readonly step: "status" }
  | { readonly step: "pod"; readonly rest: readonly string[]; readonly failed: boolean }
  /** Patches a node's taints (`patch`), or rereads the node after a conflict (`read`). */
  | {
      readonly step: "patch" | "read";
      readonly node: string;
      readonly change: TaintChange;
      /** The number of the attempt, from 1. */
      readonly tries: number;
    };

export type NodeTurn = ControllerTurn<NodeLifecycleState, NodeLifecycleConfig>;
