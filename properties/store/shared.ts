import type { StoreWorldTypes } from "../../models/client/types.ts";
import * as shared from "../../src/engine/checkers/shared-monitor.ts";
import type { StoreContext } from "./store-property.ts";

/** {@link shared.sharedByRun}, for the monitors of a store. */
export const sharedByRun: <S>(make: (context: StoreContext) => S) => (context: StoreContext) => S = shared.sharedByRun;

/** {@link shared.SharedMonitor}, for the monitors of a store. */
export class FedOnce extends shared.SharedMonitor<StoreWorldTypes> {}
