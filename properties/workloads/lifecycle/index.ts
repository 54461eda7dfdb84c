import type { ClusterProperty } from "../../cluster/cluster-property.ts";

/** The documented promises of garbage collection, namespaces, nodes and volumes. */
export const lifecycleProperties: readonly ClusterProperty[] = [];
