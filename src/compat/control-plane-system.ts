import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { ClusterScenario } from "../cluster/scenario/scenario.ts";
import { clusterSystem } from "../cluster/system/system.ts";
import type { System } from "../simulator/system.ts";

/** @deprecated Use `clusterSystem`. */
export function controlPlaneSystem({ system }: ClusterScenario): System<ClusterTypes> {
  return clusterSystem(system);
}
