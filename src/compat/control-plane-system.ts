import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { System } from "../engine/simulator/system.ts";
import type { ClusterScenario } from "../kubernetes/cluster/scenario/scenario.ts";
import { clusterSystem } from "../kubernetes/cluster/system/system.ts";

/** @deprecated Use `clusterSystem`. */
export function controlPlaneSystem({ system }: ClusterScenario): System<ClusterTypes> {
  return clusterSystem(system);
}
