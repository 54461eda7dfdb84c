import type { ClusterTypes } from "../../../models/cluster/types.ts";
import { mapEntries, type OrderedMap } from "../../../models/kernel/index.ts";
import type { EndpointSlice, KubeObject, Node, Pod, Service } from "../../../models/machinery/kinds/index.ts";
import { countUpTo } from "../../engine/simulator/collections.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import { type Recording, stateAfter } from "../../runner/web/recording.ts";
import {
  nodeStatusOf,
  podStatusOf,
  type Status,
  type StatusHistory,
  StatusRecorder,
  serviceStatusOf,
} from "../cluster/driver/status-history.ts";
import { storedObjects } from "../cluster/system/objects.ts";

/** The API objects after an event, together with the nodes and pods that are actually running at that time. */
export interface ClusterSnapshot {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly services: readonly Service[];
  readonly slices: readonly EndpointSlice[];
  /** The nodes that are up. Without simulated runtimes, all nodes and pods count as running. */
  readonly up: ReadonlySet<string>;
  /** The UIDs of the pods whose programs run. */
  readonly running: ReadonlySet<string>;
}

type View = ProcessView<ClusterTypes>;

interface Table {
  readonly objects: OrderedMap<KubeObject>;
}

/** Whether a state is the store of a small cluster, such as that of reconcilers, which is its whole API. */
export function isSmallStore(state: unknown): state is { readonly tables: Readonly<Record<string, Table>> } {
  return Object(state).tables !== undefined;
}

/** The objects in a store, whose revision tells which of several members is the newest. */
interface Stored {
  readonly revision: number;
  readonly objects: () => readonly KubeObject[];
}

/** Reads a member of the store, its recorded form, or the store that is the whole API of a component or reconciler. */
export function storeOf(state: unknown): Stored | null {
  const { kind, caches, raft, revision, objects } = Object(state);
  if (kind === "store") return { revision, objects: () => objects };
  if (kind !== "member" && !isSmallStore(state)) return null;
  const tables: readonly Table[] | undefined = isSmallStore(state) ? Object.values(state.tables) : caches;
  if (tables === undefined)
    return { revision: raft.application.revision, objects: () => storedObjects(raft.application.keys) };
  return {
    revision: 0,
    objects: () => tables.flatMap((table) => mapEntries(table.objects).map(([, object]) => object)),
  };
}

/** All objects that the store has at a moment. A member that is down counts with its last state. */
export function objectsAt(recording: Recording, moment: number): readonly KubeObject[] {
  const stores = recording.processes.flatMap((id) => {
    const { now, before } = stateAfter(recording, id, moment);
    return storeOf(now ?? before) ?? [];
  });
  return stores.toSorted((a, b) => b.revision - a.revision)[0]?.objects() ?? [];
}

/** The cluster at a moment. */
export function clusterAt(recording: Recording, moment: number): ClusterSnapshot {
  const states = recording.processes.map((id) => stateAfter(recording, id, moment).now as View["state"] | null);
  const objects = Map.groupBy(objectsAt(recording, moment), ({ kind }) => kind);
  const of = <Kind extends KubeObject>(kind: string) => (objects.get(kind) ?? []) as Kind[];
  const [nodes, pods] = [of<Node>("Node"), of<Pod>("Pod")];
  const runtimes = states.flatMap((state) => (state?.kind === "runtime" ? [state] : []));
  const containers = runtimes.flatMap((runtime) => runtime.containers).filter(({ state }) => state === "running");
  const hasRuntimes = recording.processes.some((id) => Object(recording.states.get(id)?.[0]?.state).kind === "runtime");
  return {
    nodes,
    pods,
    services: of<Service>("Service"),
    slices: of<EndpointSlice>("EndpointSlice"),
    up: new Set(hasRuntimes ? runtimes.map(({ config }) => config.node) : nodes.map(({ metadata }) => metadata.name)),
    running: new Set(hasRuntimes ? containers.map(({ podUid }) => podUid) : pods.map(({ metadata }) => metadata.uid!)),
  };
}

/** The number of points in time at which a run is sampled, which is about as many as a screen can show. */
const SAMPLES = 500;

/** The status of services, nodes and pods over a whole run. Null for a run without an API server. */
export function statusHistoryOf(recording: Recording): StatusHistory | null {
  const recorder = new StatusRecorder();
  const requests = requestsIn(recording);
  const shares = new Map<string, number>();
  const untilUs = recording.result.virtualUs;
  const moments = [...changesIn(recording), ...requests.map(({ moment }) => moment)].sort((a, b) => a - b);
  const timeOf = (moment: number) => recording.times[Math.floor(moment)]!;
  const columnOf = (moment: number) => Math.floor((timeOf(moment) / Math.max(1, untilUs)) * SAMPLES);
  let seen = 0;
  let isCluster = false;
  for (const [i, moment] of moments.entries()) {
    const next = moments[i + 1];
    if (next !== undefined && columnOf(next) === columnOf(moment)) continue;
    const cluster = clusterAt(recording, moment);
    if (cluster.nodes.length === 0) continue;
    isCluster = true;
    const until = countUpTo(requests, moment, (request) => request.moment);
    for (const [service, share] of answeredIn(requests.slice(seen, until))) shares.set(service, share);
    seen = until;
    recorder.take(timeOf(moment) / 1e6, statusesOf(cluster, shares));
  }
  return isCluster ? recorder.film(untilUs / 1e6) : null;
}

function statusesOf(cluster: ClusterSnapshot, shares: ReadonlyMap<string, number>): readonly Status[] {
  const { nodes, pods, services, slices, up, running } = cluster;
  return [
    ...services.map((service) => {
      const { namespace = "default", name } = service.metadata;
      return serviceStatusOf(service, slices, shares.get(`${namespace}/${name}`) ?? null);
    }),
    ...nodes.map((node) => nodeStatusOf(node, up.has(node.metadata.name))),
    ...pods.map((pod) => podStatusOf(pod, running.has(pod.metadata.uid ?? ""))),
  ];
}

/** The moments at which the store of a whole cluster changed, or a node went down or came back. */
function changesIn(recording: Recording): readonly number[] {
  const markOf = (state: unknown) => (Object(state).kind === "runtime" ? "up" : storeOf(state)?.revision || undefined);
  return [...recording.states.values()].flatMap((snapshots) =>
    snapshots.flatMap(({ moment, state }, i) => (markOf(state) === markOf(snapshots[i - 1]?.state) ? [] : [moment])),
  );
}

interface Request {
  readonly moment: number;
  /** The service that the request went to, as `namespace/name`, such as `default/web`. */
  readonly service: string;
  readonly isAnswered: boolean;
}

/** Returns the requests that simulated clients sent to services, in the order in which they finished. */
function requestsIn(recording: Recording): readonly Request[] {
  const requests: Request[] = [];
  for (const snapshots of recording.states.values()) {
    let last = 0;
    for (const { moment, state } of snapshots) {
      const client = state as View["state"] | null;
      if (client === null) last = 0;
      else if (client.kind !== "trafficClient") break;
      else
        for (const { number, plan, outcome } of client.results) {
          if (number <= last) continue;
          last = number;
          const target = client.config.plans.find(({ name }) => name === plan)?.target;
          if (target?.kind !== "service") continue;
          requests.push({ moment, service: `${target.namespace}/${target.name}`, isAnswered: outcome === "answered" });
        }
    }
  }
  return requests.sort((a, b) => a.moment - b.moment);
}

/** The share of answered requests, by service. */
function answeredIn(requests: readonly Request[]): ReadonlyMap<string, number> {
  const byService = [...Map.groupBy(requests, ({ service }) => service)];
  return new Map(byService.map(([service, all]) => [service, all.filter((one) => one.isAnswered).length / all.length]));
}
