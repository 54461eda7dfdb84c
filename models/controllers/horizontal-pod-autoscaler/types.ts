import type { Micros, OrderedMap } from "../../kernel/index.ts";
import type { HorizontalPodAutoscaler } from "../../machinery/kinds/index.ts";
import type { Selector } from "../../machinery/selectors.ts";
import type { ControllerTurn } from "../controller.ts";

/**
 * The settings of the horizontal pod autoscaler. Durations are in microseconds. Values in brackets are the defaults of
 * kube-controller-manager.
 */
export interface AutoscalerConfig {
  /** The interval between two syncs of an autoscaler [--horizontal-pod-autoscaler-sync-period, 15 s]. */
  readonly syncUs: Micros;
  /**
   * The window of past recommendations whose maximum limits a scale-down
   * [--horizontal-pod-autoscaler-downscale-stabilization, 5 min].
   */
  readonly downscaleStabilizationUs: Micros;
  /**
   * The time after a pod's start during which its CPU samples may be ignored
   * [--horizontal-pod-autoscaler-cpu-initialization-period, 5 min].
   */
  readonly cpuInitializationUs: Micros;
  /**
   * The time after a pod's start within which a change of readiness counts as its initial readiness
   * [--horizontal-pod-autoscaler-initial-readiness-delay, 30 s].
   */
  readonly initialReadinessDelayUs: Micros;
  /**
   * How far the ratio of usage to target may deviate from 1 without causing scaling
   * [--horizontal-pod-autoscaler-tolerance, 0.1].
   */
  readonly tolerance: number;
  /**
   * The window over which each metric sample is measured. A pod has no metrics until it has run this long
   * [metrics-server: 15 s].
   */
  readonly metricWindowUs: Micros;
}

export const AUTOSCALER_DEFAULTS: AutoscalerConfig = Object.freeze({
  syncUs: 15_000_000,
  downscaleStabilizationUs: 300_000_000,
  cpuInitializationUs: 300_000_000,
  initialReadinessDelayUs: 30_000_000,
  tolerance: 0.1,
  metricWindowUs: 15_000_000,
});

/**
 * An entry in an autoscaler's history: a recommended replica count, or the number of replicas that a scaling added or
 * removed, with its time on the local monotonic clock.
 */
export interface Sample {
  readonly replicas: number;
  readonly at: Micros;
}

/** The controller's in-memory history of one autoscaler. It is lost when the leader changes. */
export interface History {
  /** Recent replica counts recommended by the metrics, before stabilization and limits. */
  readonly recommendations: readonly Sample[];
  /** The recent scale-ups and scale-downs, each with the number of replicas added or removed. */
  readonly ups: readonly Sample[];
  readonly downs: readonly Sample[];
  /** The pod selector of the autoscaler's target, as of the last time that its metrics were read. */
  readonly selector?: Selector;
}

export type AutoscalerState = OrderedMap<History>;

export type AutoscalerStatus = NonNullable<HorizontalPodAutoscaler["status"]>;

export type AutoscalerTask =
  | { readonly step: "target" }
  | { readonly step: "scale"; readonly from: number; readonly to: number; readonly status: AutoscalerStatus }
  | { readonly step: "status" };

export type AutoscalerTurn = ControllerTurn<AutoscalerState, AutoscalerConfig>;
