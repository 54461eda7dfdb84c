import type { ProcessId, RequestId } from "../kernel/index.ts";
import type { ApiRequest, ApiResponse, WatchEvent, WatchId } from "../machinery/api.ts";
import type { KubeObject } from "../machinery/kinds/index.ts";
import type { StoreResponse } from "../store/types.ts";
import type { ConversionTask } from "./kinds/custom/conversion.ts";

/** An event that a watch gets once its objects are converted. */
export interface PendingEvent extends WatchEvent {
  /** The object before a change, if the field selector can be checked only in the version of the watch. */
  readonly old?: KubeObject;
}

/** A piece of work, such as a batch of watch events, that waits for the response of a conversion webhook. */
export type Conversion = ConversionTask &
  (
    | {
        readonly kind: "answer";
        readonly client: ProcessId;
        readonly id: RequestId;
        readonly request: ApiRequest;
        readonly response: ApiResponse;
      }
    /**
     * Watch events that wait for their conversion. `later` holds the events that have arrived since the webhook was
     * called.
     */
    | {
        readonly kind: "events";
        readonly watchId: WatchId;
        readonly events: readonly PendingEvent[];
        readonly later: readonly PendingEvent[];
      }
    /**
     * A delete-collection request that waits for the listed objects to be converted, so that its field selector can
     * choose the ones to delete.
     */
    | { readonly kind: "collection"; readonly id: RequestId; readonly response: StoreResponse }
  );
