/** `seatrial/cluster`: a simulated Kubernetes cluster that your code drives. */

import { Cluster } from "./driver/cluster.ts";
import { ScenarioLog } from "./driver/events.ts";
import { scenarioWith } from "./scenario/scenario.ts";
import type { ClusterOptions } from "./system/system.ts";

export type * from "../../../models/machinery/kinds/index.ts";
export type { InjectedFault } from "./driver/cluster.ts";
export { type ClusterFaults, UnknownTargetError } from "./driver/faults.ts";
export type { ClusterHealth } from "./driver/health.ts";
export type { KubectlCommand } from "./system/requests.ts";
export { Cluster, type ClusterOptions };

/**
 * Starts a simulated cluster. The same options and calls give the same run.
 *
 *     const cluster = startCluster({ nodes: 3, objects: [deployment] });
 *     cluster.run(30_000);
 *     const fault = cluster.inject("nodeLost", { node: "node-1" });
 *     cluster.run(60_000);
 *     cluster.exec("get pods -o wide").output;
 *     cluster.heal(fault);
 *
 * With `record`, {@link Cluster.recording} returns a scenario of the suite `control-plane`. Each command and fault then
 * takes at least a microsecond.
 */
export function startCluster(options: ClusterOptions = {}, { record = false } = {}): Cluster {
  const log = record ? new ScenarioLog({ suite: "control-plane", system: options }) : undefined;
  return new Cluster(scenarioWith({ system: options }), undefined, log);
}
