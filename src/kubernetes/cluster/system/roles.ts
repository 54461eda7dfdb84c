import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { mapGet } from "../../../../models/kernel/index.ts";
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import type { MemberState } from "../../../../models/store/types.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import { type RaftMember, ROLE_NAMES, resolveRole } from "../../../raft-suites/members/raft-members.ts";

type View = ProcessView<ClusterTypes>;

/**
 * Roles that a scenario may use for a process: those of Raft for members of the store; `api`, the first running API
 * server; `managerLeader` and `schedulerLeader`, the first instance that believes it is active; `busyKubelet`, the
 * kubelet with the most pods. `kubeletOf/default/web-0` is the kubelet of that pod's node.
 */
export const CLUSTER_ROLES = [...ROLE_NAMES, "api", "managerLeader", "schedulerLeader", "busyKubelet"] as const;

const KUBELET_OF = "kubeletOf/";

/** Whether a name has the form `kubeletOf/NAMESPACE/POD`. */
export function isKubeletOf(name: string): boolean {
  return name.startsWith(KUBELET_OF);
}

/** The process that currently has a role, or null. */
export function resolveClusterRole(role: string, processes: readonly View[]): string | null {
  switch (role) {
    case "api":
      return idOf(processes, ({ kind }) => kind === "apiServer");
    case "managerLeader":
      return idOf(processes, (state) => state.kind === "controllerManager" && state.election.leading);
    case "schedulerLeader":
      return idOf(processes, (state) => state.kind === "scheduler" && state.election.leading);
    case "busyKubelet":
      return busyKubelet(processes);
    default:
      if (isKubeletOf(role)) return kubeletOf(role.slice(KUBELET_OF.length), processes);
      return resolveRole(role, membersOf(processes));
  }
}

/** The members of the store, as Raft sees them. */
export function membersOf(processes: readonly View[]): RaftMember[] {
  return processes
    .filter(({ config }) => config.kind === "member")
    .map(({ id, status, state }) => ({ id, status, state: (state as MemberState | null)?.raft ?? null }));
}

function idOf(processes: readonly View[], has: (state: NonNullable<View["state"]>) => boolean): string | null {
  return processes.find(({ status, state }) => status === "up" && state !== null && has(state))?.id ?? null;
}

function busyKubelet(processes: readonly View[]): string | null {
  let found: string | null = null;
  let most = 0;
  for (const { id, status, state } of processes) {
    if (status !== "up" || state?.kind !== "kubelet" || state.workers.size <= most) continue;
    most = state.workers.size;
    found = id;
  }
  return found;
}

/** The kubelet of a pod's node, as the first running API server that has the pod knows it. */
function kubeletOf(key: string, processes: readonly View[]): string | null {
  for (const { status, state } of processes) {
    if (status !== "up" || state?.kind !== "apiServer") continue;
    const cache = state.caches.find(({ resource }) => resource === "pods");
    const pod = cache === undefined ? undefined : (mapGet(cache.objects, key) as Pod | undefined);
    const node = pod?.spec.nodeName;
    if (node !== undefined)
      return processes.find(({ config }) => config.kind === "kubelet" && config.node === node)?.id ?? null;
  }
  return null;
}
