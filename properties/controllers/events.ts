import type { ControllerManagerState } from "../../models/controllers/types.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../models/machinery/api.ts";
import type { Informer } from "../../models/machinery/client/types.ts";
import type { WorkQueue } from "../../models/machinery/client/workqueue.ts";

/** Names a sync in progress. A controller never has two syncs of one key at once. */
export interface SyncName {
  readonly controller: string;
  readonly key: string;
}

export type ControllerEvent =
  /** An informer has received a list, which skips the watch events before it. */
  | { readonly kind: "listed"; readonly resource: ResourceName }
  /** A worker has taken a key from the queue. A sync that makes no request may be left out. */
  | ({ readonly kind: "syncBegan" } & SyncName)
  /** No other request that waits for a response has this `id`. */
  | ({ readonly kind: "requested"; readonly id: string; readonly request: ApiRequest } & SyncName)
  /** The response is null if the controller has stopped waiting for it. */
  | { readonly kind: "answered"; readonly id: string; readonly response: ApiResponse | null }
  /** `isQueuedAgain`: the key waits for a retry, or was enqueued during the sync. */
  | ({ readonly kind: "syncEnded"; readonly isQueuedAgain: boolean } & SyncName);

/** One controller after a step. */
export interface ControllerReport {
  readonly name: string;
  /** The settings of the controller. */
  readonly config: unknown;
  /** Whether its informers have completed their first lists, so that it processes keys. */
  readonly started: boolean;
  readonly queue: WorkQueue;
  /** The data that a model keeps between syncs. */
  readonly state?: unknown;
}

/** One step of a group of controllers that share their informers. */
export interface ControllerStep {
  /** The informers after the watch events that they have seen so far. */
  readonly informers: readonly Informer[];
  readonly controllers: readonly ControllerReport[];
  readonly events: readonly ControllerEvent[];
}

/** The state of a manager that runs real controllers, which report their own events. */
export interface ReportingState extends ControllerManagerState {
  /** The events of the real controllers in the step that has led to this state. */
  readonly reported?: readonly ControllerEvent[];
  /** The errors that they have logged in that step. */
  readonly errors?: readonly string[];
}
