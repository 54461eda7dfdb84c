import { apiServerProperties } from "./apiserver/index.ts";
import type { ClusterProperty } from "./cluster/cluster-property.ts";
import { nodeProperties } from "./node/index.ts";
import { workloadProperties } from "./workloads/index.ts";

/**
 * Everything that must hold for a control plane and its nodes. If one event violates several properties, the first in
 * this list is reported: first what API servers promise, then what runs on the nodes, then what controllers do.
 */
export const controlPlaneProperties: readonly ClusterProperty[] = [
  ...apiServerProperties,
  ...nodeProperties,
  ...workloadProperties,
];
