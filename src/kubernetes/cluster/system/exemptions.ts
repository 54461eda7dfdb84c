import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import { quorumExemption } from "../../../raft-suites/members/raft-members.ts";
import { membersOf } from "./roles.ts";

type View = ProcessView<ClusterTypes>;

/**
 * Returns the reason why the whole cluster is exempt from converging, or null. It is exempt if it has lost the store's
 * quorum, or all processes of one kind. Exemptions of single objects are in `properties/exemptions`.
 */
export function lostProcessExemption(processes: readonly View[]): string | null {
  return quorumExemption(membersOf(processes)) ?? nobodyLeft(processes);
}

function nobodyLeft(processes: readonly View[]): string | null {
  for (const kind of ["apiServer", "controllerManager", "scheduler", "kubelet", "runtime"] as const) {
    const all = processes.filter(({ config }) => config.kind === kind);
    if (all.length > 0 && all.every(({ status }) => status === "dead")) return `no ${kind} is left`;
  }
  return null;
}
