import { reading } from "../src/engine/checkers/state-format.ts";
import { apiServerProperties } from "./apiserver/index.ts";
import { storeInvariants } from "./apiserver/store-invariants.ts";
import type { ClusterProperty } from "./cluster/cluster-property.ts";
import { CLUSTER_STATE } from "./cluster/state-format.ts";
import { nodeProperties } from "./node/index.ts";
import { schedulerProperties } from "./scheduler/index.ts";
import { noLostWakeUps } from "./workloads/no-lost-wake-ups.ts";
import { oneActingLeader } from "./workloads/one-acting-leader.ts";

const isNoSituation = ({ kind }: ClusterProperty) => kind !== "sometimes";

/** The properties of the scheduler suite: those of schedulers, the store, API servers and nodes. */
export const schedulingProperties: readonly ClusterProperty[] = reading(CLUSTER_STATE, [
  ...storeInvariants,
  ...apiServerProperties.filter(isNoSituation),
  ...nodeProperties.filter(isNoSituation),
  oneActingLeader,
  ...schedulerProperties,
  noLostWakeUps,
]);
