import { reading } from "../src/engine/checkers/state-format.ts";
import { apiServerProperties } from "./apiserver/index.ts";
import { storeInvariants } from "./apiserver/store-invariants.ts";
import type { ClusterProperty } from "./cluster/cluster-property.ts";
import { CLUSTER_STATE } from "./cluster/state-format.ts";
import { sliceProperties } from "./network/index.ts";
import { nodeProperties } from "./node/index.ts";
import { appsProperties } from "./workloads/apps/index.ts";
import { batchProperties } from "./workloads/batch/index.ts";
import { rareSituations, workloadProperties } from "./workloads/index.ts";
import { lifecycleProperties } from "./workloads/lifecycle/index.ts";

reading(CLUSTER_STATE, rareSituations);

/**
 * The safety and liveness properties of a control plane and its nodes. If one event violates several, the first in this
 * list is reported: those of the store, then those of API servers, nodes and controllers.
 */
export const controlPlaneProperties: readonly ClusterProperty[] = reading(CLUSTER_STATE, [
  ...storeInvariants,
  ...apiServerProperties,
  ...nodeProperties,
  ...workloadProperties,
  ...appsProperties,
  ...batchProperties,
  ...lifecycleProperties,
  ...sliceProperties,
]);
