import type { ClusterTypes } from "../../../models/cluster/types.ts";
import { mapEach } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { RESOURCES, resourceNamed } from "../../../models/machinery/resources.ts";
import type { StoreState } from "../../../models/store/types.ts";
import { STORED_OBJECTS } from "../../../properties/cluster/stored-objects.ts";
import { cachedObjects } from "../../cluster/system/exemptions.ts";
import type { ProcessView } from "../../simulator/system.ts";

type View = ProcessView<ClusterTypes>;

const CACHED = new Set(RESOURCES.map(({ name }) => name));

function serves({ status, state }: View): boolean {
  return status === "up" && state?.kind === "apiServer" && state.reflector.phase === "ready";
}

/**
 * Why a person's kubectl reaches no API server, in its words; null: it reaches one.
 *
 * @param lost hosts without power or network
 */
export function whyUnreachable(processes: readonly View[], lost: ReadonlySet<string>): string | null {
  const servers = processes.filter(({ config }) => config.kind === "apiServer");
  const near = servers.filter(({ host }) => !lost.has(host));
  if (near.some(serves)) return null;
  return near.length > 0
    ? `The connection to the server ${near[0]!.host}:6443 was refused - did you specify the right host or port?`
    : `Unable to connect to the server: dial tcp: lookup ${servers[0]!.host}: i/o timeout`;
}

/**
 * All objects of a resource. While an API server runs, they are as it has them. It keeps no cache of resources that no controller
 * works on: these are read from the store, as are all while no server runs.
 */
export function objectsIn<O extends KubeObject>(processes: readonly View[], resource: ResourceName): readonly O[] {
  if (CACHED.has(resource) && processes.some(serves)) return cachedObjects<O>(processes, resource);
  let latest: StoreState | null = null;
  for (const { state } of processes)
    if (state?.kind === "member" && state.raft.application.revision > (latest?.revision ?? 0))
      latest = state.raft.application;
  const prefix = `/registry/${resourceNamed(resource).storage}/`;
  const found: O[] = [];
  if (latest !== null)
    mapEach(latest.keys, prefix, `${prefix}\uffff`, (versions) => {
      const last = versions.at(-1);
      if (last !== undefined && last.version > 0) found.push(STORED_OBJECTS.decode(last) as O);
    });
  return found;
}
