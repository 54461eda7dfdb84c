import type { ClusterTypes } from "../../models/cluster/types.ts";
import * as shared from "../../src/engine/checkers/shared-monitor.ts";
import type { ClusterContext } from "./cluster-property.ts";

/** Wraps a factory so that all monitors of one cluster run share a single instance. See {@link shared.sharedByRun}. */
export const sharedByRun: <S>(make: (context: ClusterContext) => S) => (context: ClusterContext) => S =
  shared.sharedByRun;

/**
 * A monitor that several cluster properties share, and that receives each event only once. See
 * {@link shared.SharedMonitor}.
 */
export class FedOnce extends shared.SharedMonitor<ClusterTypes> {}
