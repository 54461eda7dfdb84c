import type { ClusterProperty } from "../../cluster/cluster-property.ts";

/** The documented promises of Jobs, CronJobs and disruption budgets. */
export const batchProperties: readonly ClusterProperty[] = [];
