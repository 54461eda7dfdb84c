import type { StoreWorldTypes } from "../../models/client/types.ts";
import * as shared from "../../src/engine/checkers/shared-monitor.ts";
import type { StoreContext } from "./store-property.ts";

/** Wraps a factory so that all monitors of one store run share a single instance. See {@link shared.sharedByRun}. */
export const sharedByRun: <S>(make: (context: StoreContext) => S) => (context: StoreContext) => S = shared.sharedByRun;

/**
 * A monitor that several store properties share, and that receives each event only once. See
 * {@link shared.SharedMonitor}.
 */
export class FedOnce extends shared.SharedMonitor<StoreWorldTypes> {}
