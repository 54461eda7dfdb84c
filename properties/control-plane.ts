import { apiServerProperties } from "./apiserver/index.ts";
import type { ClusterProperty } from "./cluster/cluster-property.ts";
import { sliceProperties } from "./network/index.ts";
import { nodeProperties } from "./node/index.ts";
import { appsProperties } from "./workloads/apps/index.ts";
import { batchProperties } from "./workloads/batch/index.ts";
import { workloadProperties } from "./workloads/index.ts";
import { lifecycleProperties } from "./workloads/lifecycle/index.ts";

/**
 * The safety and liveness properties of a control plane and its nodes. If one event violates several, the first in this
 * list is reported: those of API servers, then those of nodes, then those of controllers.
 */
export const controlPlaneProperties: readonly ClusterProperty[] = [
  ...apiServerProperties,
  ...nodeProperties,
  ...workloadProperties,
  ...appsProperties,
  ...batchProperties,
  ...lifecycleProperties,
  ...sliceProperties,
];
