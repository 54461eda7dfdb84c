import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Machine, MachineTypes, ProcessId } from "../../../../models/kernel/index.ts";
import type { ProcessSpec, ProcessView, System } from "../../../engine/simulator/system.ts";
import type { ClusterSpec } from "../scenario/schema.ts";
import { clusterSystem } from "./system.ts";

/**
 * Returns a simulated cluster with additional processes (guests) that use its API from their own hosts. Fault targets
 * such as `managerLeader` never resolve to a guest, and the system is not required to survive the loss of one. `T`
 * covers the types of both the cluster and the guests.
 *
 * @param api the machine of the API servers, and the process that calls their admission webhooks
 */
export function clusterWithGuests<T extends MachineTypes>(
  spec: ClusterSpec,
  api: { readonly machine: unknown; readonly webhooks: ProcessId },
  guests: readonly ProcessSpec<T>[],
): System<T> {
  const cluster = clusterSystem(spec);
  const own = (all: readonly ProcessView<T>[]) =>
    all.slice(0, cluster.processes.length) as unknown as ProcessView<ClusterTypes>[];
  const processes = cluster.processes.map((process) =>
    process.config.kind === "apiServer"
      ? { ...process, machine: api.machine as Machine<T>, config: { ...process.config, webhooks: api.webhooks } }
      : process,
  );
  return {
    ...(cluster as unknown as System<T>),
    processes: [...(processes as ProcessSpec<T>[]), ...guests],
    resolve: (role, all) => cluster.resolve(role, own(all)),
    survives: (lost, all) => !guests.some(({ id }) => lost.has(id)) && cluster.survives(lost, own(all)),
  };
}
