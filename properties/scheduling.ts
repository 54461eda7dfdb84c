import { apiServerProperties } from "./apiserver/index.ts";
import type { ClusterProperty } from "./cluster/cluster-property.ts";
import { nodeProperties } from "./node/index.ts";
import { schedulerProperties } from "./scheduler/index.ts";
import { oneActingLeader } from "./workloads/one-acting-leader.ts";

const isNoSituation = ({ kind }: ClusterProperty) => kind !== "sometimes";

/** The properties of the scheduler suite: those of schedulers, API servers and nodes. */
export const schedulingProperties: readonly ClusterProperty[] = [
  ...apiServerProperties.filter(isNoSituation),
  ...nodeProperties.filter(isNoSituation),
  oneActingLeader,
  ...schedulerProperties,
];
