import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { type Micros, mapGet } from "../../../../models/kernel/index.ts";
import { ATTACHMENTS } from "../../../../models/machinery/attachments.ts";
import type { Container, EndpointSlice, KubeObject, Pod, Service } from "../../../../models/machinery/kinds/index.ts";
import { isPodReady, isSidecar } from "../../../../models/machinery/pods.ts";
import { SERVICE_NAME_LABEL } from "../../../../models/machinery/well-known.ts";
import type { PortRule } from "../../../../models/proxy/index.ts";
import { behaviourOf } from "../../../../models/runtime/behaviours.ts";
import { closesAt, listenerAt } from "../../../../models/runtime/packets.ts";
import type { RuntimeConfig, RuntimeState } from "../../../../models/runtime/types.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import { type Address, LoadBalancers } from "./balancers.ts";
import { type Backend, backendService, backendsOf, hasBackends, isExternal, portOf, resolveAlias } from "./ingress.ts";
import { displayNameOf } from "./names.ts";

type View = ProcessView<ClusterTypes>;
type Runtime = { readonly state: RuntimeState; readonly config: RuntimeConfig };

/**
 * The view of a simulated cluster that is needed to compute which requests would be answered: its processes, lost
 * nodes, inspected kube-proxies and API objects.
 */
export interface RoutedCluster {
  readonly world: { readonly processes: readonly View[]; readonly now: Micros };
  /** Nodes without power or network. */
  readonly lost: ReadonlySet<string>;
  /**
   * The ids of the kube-proxy processes whose forwarding rules are inspected to compute which requests would be
   * answered.
   */
  readonly proxies: ReadonlySet<string>;
  objects<O extends KubeObject>(resource: string): readonly O[];
}

export type ObjectSource = Pick<RoutedCluster, "objects">;

/** The annotation of a pod that names the container which answers on the ports that no container declares. */
export const CONTAINER_ANNOTATION = "seatrial.dev/container";

/** Returns the name by which {@link Reachability.answeredShare} selects a backend. */
export function backendName({ namespace = "", service, port }: Backend): string {
  return `${namespace}/${service}:${port}`;
}

/** A Service, an Ingress or a route: where clients send requests. */
export type EntryPoint = KubeObject;

/** Computes which requests would be answered at one moment, from the proxies' rules and the running programs. */
export class Reachability {
  readonly #cluster: RoutedCluster;
  readonly #lost: ReadonlySet<string>;
  readonly #runtimes = new Map<string, Runtime>();
  readonly #proxies: readonly View[];
  readonly #nowUs: number;
  /** Whether a program answers, by node, address and port. */
  readonly #known = new Map<string, boolean>();
  #pods: ReadonlyMap<string | undefined, Pod> | undefined;
  /** Whether the same programs are running as in the earlier Reachability that was passed to the constructor. */
  readonly hasSamePrograms: boolean;
  /** A cache of the proxy rules whose targets all answer. It stays valid until the programs on some node change. */
  readonly #healthyRules: WeakSet<PortRule>;

  /** @param before an earlier Reachability of the same cluster, whose cached results are reused where possible */
  constructor(cluster: RoutedCluster, before: Reachability | null = null) {
    this.#cluster = cluster;
    this.#lost = cluster.lost;
    const { processes } = cluster.world;
    for (const process of processes)
      if (process.state?.kind === "runtime" && process.config.kind === "runtime" && this.#isUp(process))
        this.#runtimes.set(process.host, { state: process.state, config: process.config });
    this.#proxies = processes.filter((process) => cluster.proxies.has(process.id) && this.#isUp(process));
    this.#nowUs = cluster.world.now;
    this.hasSamePrograms = before !== null && this.#hasProgramsOf(before) && !this.#hasClosedSince(before.#nowUs);
    this.#healthyRules = before !== null && this.hasSamePrograms ? before.#healthyRules : new WeakSet();
  }

  /** Whether a program has ceased to listen after the given time. That changes no state of its runtime. */
  #hasClosedSince(sinceUs: number): boolean {
    const now = this.#nowUs;
    for (const { state, config } of this.#runtimes.values()) {
      if (state.operations.length === 0) continue;
      const times = state.containers.map((container) => closesAt({ state, config, now }, container));
      if (times.some((at) => at > sinceUs && at <= now)) return true;
    }
    return false;
  }

  #hasProgramsOf(before: Reachability): boolean {
    if (before.#runtimes.size !== this.#runtimes.size) return false;
    for (const [node, { state }] of this.#runtimes) {
      const old = before.#runtimes.get(node)?.state;
      const isSame =
        old?.containers === state.containers &&
        old.sandboxes === state.sandboxes &&
        old.operations === state.operations;
      if (!isSame) return false;
    }
    return true;
  }

  /** Whether a pod is ready, and its programs run on a node that can be reached. */
  isWorking(pod: Pod): boolean {
    const runtime = this.#runtimes.get(pod.spec.nodeName ?? "");
    if (runtime === undefined || pod.metadata.deletionTimestamp !== undefined || !isPodReady(pod)) return false;
    return runtime.state.containers.some(({ podUid, state }) => podUid === pod.metadata.uid && state === "running");
  }

  /** Whether a program of a pod takes connections, ready or not. */
  isListening(pod: Pod): boolean {
    const { spec, status } = pod;
    const port = (annotatedContainerOf(pod) ?? spec.containers[0])?.ports?.[0]?.containerPort ?? 0;
    return this.#answers({ ip: status?.podIP ?? "", port, node: spec.nodeName ?? "" });
  }

  /**
   * The time in milliseconds at which the next program begins or ceases to listen. No step of the simulation marks that
   * moment.
   */
  get nextListensAtMs(): number {
    const { now } = this.#cluster.world;
    let next = Number.POSITIVE_INFINITY;
    for (const { state, config } of this.#runtimes.values())
      for (const container of state.containers) {
        if (container.state !== "running") continue;
        const opensAt = container.startedNow + behaviourOf(config, container.image).startsAfterUs;
        for (const at of [opensAt, closesAt({ state, config, now }, container)]) if (at > now && at < next) next = at;
      }
    return next / 1000;
  }

  /**
   * Returns the fraction of requests that get an answer. For a Service, this is the lower of the fractions for internal
   * and for external clients; for an Ingress, the fraction of its worst backend.
   *
   * @param balancers the state of the load balancers. By default, they notice every change immediately
   * @param portNames the ports of a Service or the backends of an Ingress, of which the worst counts. The default is the
   *   first port, or all backends
   */
  answeredShare(entryPoint: EntryPoint, balancers = new LoadBalancers(), portNames: readonly string[] = []): number {
    if (hasBackends(entryPoint)) {
      const shares = backendsOf(entryPoint)
        .filter((backend) => portNames.length === 0 || portNames.includes(backendName(backend)))
        .map((backend) => this.#throughIngress(entryPoint, backend, balancers))
        .filter((share) => share !== null);
      return shares.length === 0 ? 0 : Math.min(...shares);
    }
    const service = entryPoint as Service;
    if (portNames.length === 0) return this.#atPort(service, balancers);
    return Math.min(...portNames.map((portName) => this.#atPort(service, balancers, portName)));
  }

  #atPort(service: Service, balancers: LoadBalancers, portName?: string): number {
    // In a cluster without proxies, requests go straight to the endpoints.
    if (this.#cluster.proxies.size === 0) return this.#shareOf(this.#namedBy(service, portName));
    return Math.min(this.#fromInside(service, portName), this.#fromOutside(service, balancers, portName));
  }

  /**
   * Returns the fraction of requests to an Ingress backend that get an answer, or null if the backend does not exist.
   * An ingress controller sends each request directly to a ready pod, bypassing the proxies.
   */
  #throughIngress(ingress: KubeObject, backend: Backend, balancers: LoadBalancers): number | null {
    const services = this.#cluster.objects<Service>("services");
    const given = backendService(ingress, backend, services);
    if (given === undefined) return null;
    const service = resolveAlias(given, services);
    const named = portOf(service, given === service ? backend.port : (portOf(given, backend.port) ?? backend).port);
    // Nothing outside the cluster is simulated, so assume that it answers.
    if (named === undefined) return service.spec.type === "ExternalName" ? 1 : null;
    if (isExternal(service)) return 1;
    const endpoints = this.#namedBy(service, named.name ?? "");
    const key = `${service.metadata.uid} ${named.port}`;
    return this.#shareOf(
      balancers.knownEndpoints(displayNameOf(ingress), key, endpoints, this.#cluster.world.now / 1000),
    );
  }

  /**
   * Returns the fraction of external requests to a Service that get an answer, over all nodes that a load balancer or
   * the clients of a node port send requests to.
   */
  #fromOutside(service: Service, balancers: LoadBalancers, portName?: string): number {
    const { type, externalTrafficPolicy } = service.spec;
    if (type !== "LoadBalancer" && type !== "NodePort") return 1;
    const { name, namespace = "", uid = "" } = service.metadata;
    const isLocal = externalTrafficPolicy === "Local";
    const near = new Set(isLocal ? this.#namedBy(service).map(({ node }) => node) : []);
    const shares: number[] = [];
    for (const proxy of this.#cluster.world.processes) {
      if (proxy.config.kind !== "proxy" || (!isLocal && !this.#cluster.proxies.has(proxy.id))) continue;
      const isUp = this.#isUp(proxy);
      const isUseful = isUp && (!isLocal || near.has(proxy.config.node));
      if (!balancers.uses(uid, proxy.host, isUseful, this.#cluster.world.now / 1000)) continue;
      const rules =
        isUp && proxy.state.kind === "proxy" ? (mapGet(proxy.state.kernel.rules, `${namespace}/${name}`) ?? []) : [];
      const rule = ruleFor(rules, portName);
      shares.push(rule === undefined ? 0 : this.#shareOf(isLocal ? rule.local : rule.cluster));
    }
    return shares.length === 0 ? 0 : shares.reduce((sum, share) => sum + share, 0) / shares.length;
  }

  /** Returns the fraction of in-cluster requests to a Service that get an answer, over all nodes that are up. */
  #fromInside(service: Service, portName?: string): number {
    const { name, namespace = "" } = service.metadata;
    if (service.spec.clusterIP === "None") return this.#shareOf(this.#namedBy(service, portName));
    const key = `${namespace}/${name}`;
    let sum = 0;
    for (const { state } of this.#proxies) {
      if (state.kind !== "proxy") continue;
      const rule = ruleFor(mapGet(state.kernel.rules, key) ?? [], portName);
      if (rule !== undefined) sum += this.#shareBehind(rule);
    }
    return this.#proxies.length === 0 ? 0 : sum / this.#proxies.length;
  }

  #shareBehind(rule: PortRule): number {
    if (this.#healthyRules.has(rule)) return 1;
    const share = this.#shareOf(rule.internalLocal ? rule.local : rule.cluster);
    if (share === 1) this.#healthyRules.add(rule);
    return share;
  }

  #isUp({ status, host }: View): boolean {
    return status === "up" && !this.#lost.has(host);
  }

  #shareOf(targets: readonly Address[]): number {
    const answering = targets.filter((target) => this.#answers(target)).length;
    return targets.length === 0 ? 0 : answering / targets.length;
  }

  #answers({ ip, port, node }: Address): boolean {
    return this.#known.getOrInsertComputed(`${node} ${ip}:${port}`, () => {
      const runtime = this.#runtimes.get(node);
      return runtime !== undefined && this.#listensOn(runtime, ip, port);
    });
  }

  /**
   * Whether a program on this runtime accepts connections at the IP address and port. If a container declares the port,
   * or the pod has a {@link CONTAINER_ANNOTATION}, only that container counts.
   */
  #listensOn({ state, config }: Runtime, ip: string, port: number): boolean {
    const { now } = this.#cluster.world;
    const { container } = listenerAt({ state, config, now }, ip, port, "open") ?? {};
    if (container === undefined || container === null) return false;
    this.#pods ??= new Map(this.#cluster.objects<Pod>("pods").map((pod) => [pod.metadata.uid, pod]));
    const pod = this.#pods.get(container.podUid);
    const declares = ({ ports }: Container) => ports?.some(({ containerPort }) => containerPort === port);
    const annotated = pod && annotatedContainerOf(pod);
    const declared =
      pod?.spec.containers.find(declares) ?? pod?.spec.initContainers?.filter(isSidecar).find(declares) ?? annotated;
    if (declared === undefined || declared.name === container.container) return true;
    const containers = state.containers.filter((one) => one.container === declared.name);
    return listenerAt({ state: { ...state, containers }, config, now }, ip, port, "open")?.container != null;
  }

  /**
   * Returns the ready endpoints of a Service, which are the addresses that DNS returns if it is headless. Uses the port
   * `portName`, or by default the first port.
   */
  #namedBy(service: Service, portName?: string): readonly Address[] {
    return slicesOf(service, this.#cluster.objects<EndpointSlice>("endpointslices")).flatMap(({ endpoints, ports }) => {
      const port = portName === undefined ? ports?.[0] : ports?.find(({ name = "" }) => name === portName);
      // Pods that lack a named target port are in a slice without that port.
      if (portName !== undefined && port === undefined) return [];
      return (endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready !== false)
        .map(({ addresses, nodeName = "" }) => ({ ip: addresses[0] ?? "", port: port?.port ?? 0, node: nodeName }));
    });
  }
}

function annotatedContainerOf({ metadata, spec }: Pod): Container | undefined {
  return spec.containers.find(({ name }) => name === metadata.annotations?.[CONTAINER_ANNOTATION]);
}

function ruleFor(rules: readonly PortRule[], portName: string | undefined): PortRule | undefined {
  return portName === undefined ? rules[0] : rules.find((rule) => rule.portName === portName);
}

export function slicesOf({ metadata }: KubeObject, slices: readonly EndpointSlice[]): readonly EndpointSlice[] {
  const { namespace = "default", name } = metadata;
  return slices.filter(
    (slice) => slice.metadata.namespace === namespace && slice.metadata.labels?.[SERVICE_NAME_LABEL] === name,
  );
}

const PROXIES_MAX = 8;

/**
 * Returns the ids of the proxies whose rules are inspected: all proxies in a small cluster, and an evenly spread sample
 * in a large one.
 */
export function sampleProxies(
  processes: readonly Pick<ProcessView<ClusterTypes>, "id" | "config">[],
): ReadonlySet<string> {
  const all = processes.filter(({ config }) => config.kind === "proxy").map(({ id }) => id);
  const step = Math.ceil(all.length / PROXIES_MAX);
  // Nodes are often in three zones in turn, and all three should have some.
  const apart = step % 3 === 0 ? step + 1 : step;
  return new Set(all.filter((_, i) => i % apart === 0));
}

const WATCHED: readonly string[] = ["pods", "nodes", "endpointslices", ATTACHMENTS];

/** Whether a step may change the outcome of requests, or what the API reports about pods and nodes. */
export function affectsAvailability(before: ClusterTypes["state"], after: ClusterTypes["state"]): boolean {
  if (after.kind !== "apiServer" || before.kind !== "apiServer") return true;
  return after.caches.some(
    ({ resource, objects }, i) => WATCHED.includes(resource) && objects !== before.caches[i]?.objects,
  );
}
