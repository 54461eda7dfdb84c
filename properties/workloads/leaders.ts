import type { ElectionState } from "../../models/machinery/client/election.ts";
import type { Lease } from "../../models/machinery/kinds/index.ts";
import type { ClusterContext, ClusterProcess } from "../cluster/cluster-property.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { joinKey } from "../cluster/objects.ts";

/**
 * The lease that a process competes for, the process's own identity, and the lease's holder, which is empty if nobody
 * holds it.
 */
export interface Lead {
  readonly key: string;
  readonly identity: string;
  readonly holder: string;
}

/** Returns the leader election lease of a process and its holder, or null if the process takes part in no election. */
export function leadOf(ledger: ClusterLedger, { config, state }: ClusterProcess): Lead | null {
  if (config.kind !== "controllerManager" && config.kind !== "scheduler") return null;
  const { election } = config as { readonly election?: { readonly namespace: string; readonly name: string } };
  const { election: now } = state as { readonly election?: ElectionState };
  if (election === undefined || now === undefined || now === null) return null;
  const key = joinKey(election.namespace, election.name);
  return {
    key,
    identity: now.identity,
    holder: ledger.get<Lease>("leases", key)?.object.spec?.holderIdentity ?? "",
  };
}

/** Whether the managers run a controller that is disabled by default. */
export function runsController({ processes }: ClusterContext, name: string): boolean {
  return processes.some(({ config }) => config.kind === "controllerManager" && config.controllers?.includes(name));
}
