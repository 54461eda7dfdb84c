import type { ClusterTypes } from "../../models/cluster/types.ts";
import * as shared from "../../src/engine/checkers/shared-monitor.ts";
import type { ClusterContext } from "./cluster-property.ts";

/** {@link shared.sharedByRun}, for the monitors of a cluster. */
export const sharedByRun: <S>(make: (context: ClusterContext) => S) => (context: ClusterContext) => S =
  shared.sharedByRun;

/** {@link shared.SharedMonitor}, for the monitors of a cluster. */
export class FedOnce extends shared.SharedMonitor<ClusterTypes> {}
