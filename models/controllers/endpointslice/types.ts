import type { Micros } from "../../kernel/index.ts";
import type { EndpointSlice } from "../../machinery/kinds/index.ts";
import type { ControllerTurn } from "../controller.ts";
import type { Tracker } from "./tracker.ts";

/**
 * The settings of the EndpointSlice controller. Durations are in microseconds. Values in brackets are those of
 * kube-controller-manager.
 */
export interface EndpointSliceConfig {
  /** The maximum number of endpoints in one slice [max-endpoints-per-slice, 100]. */
  readonly maxEndpointsPerSlice: number;
  /** How long pod changes are batched before their Service is synced [endpointslice-updates-batch-period, 0]. */
  readonly updatesBatchUs: Micros;
  /**
   * The delay before a Service is synced after another client has changed one of its slices
   * [endpointSliceChangeMinSyncDelay, 1 s].
   */
  readonly sliceChangeDelayUs: Micros;
}

export const ENDPOINT_SLICE_DEFAULTS: EndpointSliceConfig = Object.freeze({
  maxEndpointsPerSlice: 100,
  updatesBatchUs: 0,
  sliceChangeDelayUs: 1_000_000,
});

export interface EndpointSliceState {
  readonly tracker: Tracker;
}

/** The EndpointSlice writes that a sync still has to make. The first of them is in flight. */
export interface EndpointSliceTask {
  readonly create: readonly EndpointSlice[];
  readonly update: readonly EndpointSlice[];
  readonly remove: readonly EndpointSlice[];
  /** Whether the node of some pod is missing from the cache, in which case the Service is synced again later. */
  readonly incomplete: boolean;
}

export type SliceTurn = ControllerTurn<EndpointSliceState, EndpointSliceConfig>;
