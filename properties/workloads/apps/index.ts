import type { ClusterProperty } from "../../cluster/cluster-property.ts";

/** The documented promises of Deployments, ReplicaSets, StatefulSets, DaemonSets and autoscalers. */
export const appsProperties: readonly ClusterProperty[] = [];
