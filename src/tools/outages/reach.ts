import type { ClusterTypes } from "../../../models/cluster/types.ts";
import { type Micros, mapGet } from "../../../models/kernel/index.ts";
import type { EndpointSlice, KubeObject, Pod, Service } from "../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import type { PortRule, Target } from "../../../models/proxy/index.ts";
import { listenerAt } from "../../../models/runtime/packets.ts";
import type { RuntimeConfig, RuntimeState } from "../../../models/runtime/types.ts";
import type { ProcessView } from "../../simulator/system.ts";
import { LoadBalancers } from "./balancers.ts";
import { type Backend, backendsOf, isIngress, portOf } from "./ingress.ts";

type View = ProcessView<ClusterTypes>;

/** A cluster to which clients send requests. */
export interface RoutedCluster {
  readonly world: { readonly processes: readonly View[]; readonly now: Micros };
  /** Nodes without power or network. */
  readonly lost: ReadonlySet<string>;
  /** The proxies whose rules are looked at. */
  readonly proxies: ReadonlySet<string>;
  objects<O extends KubeObject>(resource: string): readonly O[];
}

/** A Service or an Ingress: where clients send requests. */
export type EntryPoint = KubeObject;

/** What requests would meet at one moment, from the tables of all proxies and the programs that run. */
export class Reachability {
  readonly #trial: RoutedCluster;
  readonly #runtimes = new Map<string, { readonly state: RuntimeState; readonly config: RuntimeConfig }>();
  readonly #proxies: readonly View[];
  /** Whether a program answers, by node, address and port. */
  readonly #known = new Map<string, boolean>();
  /** Whether the same programs run as at the earlier look. */
  readonly hasSamePrograms: boolean;
  /** Rules of which all targets answer. They go on to do so until the programs on some node change. */
  readonly #whole: WeakSet<PortRule>;

  /** @param before an earlier look at the same trial: this one then costs less */
  constructor(trial: RoutedCluster, before: Reachability | null = null) {
    this.#trial = trial;
    const { processes } = trial.world;
    for (const process of processes)
      if (process.state?.kind === "runtime" && process.config.kind === "runtime" && this.#isUp(process))
        this.#runtimes.set(process.host, { state: process.state, config: process.config });
    this.#proxies = processes.filter((process) => trial.proxies.has(process.id) && this.#isUp(process));
    this.hasSamePrograms = before !== null && this.#hasProgramsOf(before);
    this.#whole = before !== null && this.hasSamePrograms ? before.#whole : new WeakSet();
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

  /**
   * The share of requests that get an answer: to a Service, from the worse side if there are clients inside and outside; through an
   * Ingress, for its worst backend.
   *
   * @param balancers what load balancers remember; left out: they know everything at once
   */
  answeredShare(front: EntryPoint, balancers = new LoadBalancers()): number {
    if (isIngress(front)) {
      const shares = backendsOf(front)
        .map((backend) => this.#throughIngress(front, backend))
        .filter((share) => share !== null);
      return shares.length === 0 ? 0 : Math.min(...shares);
    }
    const service = front as Service;
    return Math.min(this.#fromInside(service), this.#fromOutside(service, balancers));
  }

  /** An ingress controller sends each request to a ready pod, and not through a proxy. Null: the backend does not exist. */
  #throughIngress({ metadata }: KubeObject, { service: name, port }: Backend): number | null {
    const { namespace = "default" } = metadata;
    const service = this.#trial
      .objects<Service>("services")
      .find((one) => one.metadata.name === name && one.metadata.namespace === namespace);
    const named = service === undefined ? undefined : portOf(service, port);
    if (service === undefined || named === undefined) return null;
    // What is outside the cluster is not simulated.
    if (Object.keys(service.spec.selector ?? {}).length === 0) return 1;
    return this.#shareOf(this.#namedBy(service, named.name ?? ""));
  }

  /** The share over all nodes to which a load balancer sends requests, or clients of node ports. */
  #fromOutside(service: Service, balancers: LoadBalancers): number {
    const { type, externalTrafficPolicy } = service.spec;
    if (type !== "LoadBalancer" && type !== "NodePort") return 1;
    const { name, namespace = "", uid = "" } = service.metadata;
    const isLocal = externalTrafficPolicy === "Local";
    const near = new Set(isLocal ? this.#namedBy(service).map(({ node }) => node) : []);
    const shares: number[] = [];
    for (const proxy of this.#trial.world.processes) {
      if (proxy.config.kind !== "proxy" || (!isLocal && !this.#trial.proxies.has(proxy.id))) continue;
      const isUp = this.#isUp(proxy);
      const isUseful = isUp && (!isLocal || near.has(proxy.config.node));
      if (!balancers.uses(uid, proxy.host, isUseful, this.#trial.world.now / 1000)) continue;
      const [rule] =
        isUp && proxy.state.kind === "proxy" ? (mapGet(proxy.state.kernel.rules, `${namespace}/${name}`) ?? []) : [];
      shares.push(rule === undefined ? 0 : this.#shareOf(isLocal ? rule.local : rule.cluster));
    }
    return shares.length === 0 ? 0 : shares.reduce((sum, share) => sum + share, 0) / shares.length;
  }

  /** The share over all nodes that are up. */
  #fromInside(service: Service): number {
    const { name, namespace = "" } = service.metadata;
    if (service.spec.clusterIP === "None") return this.#shareOf(this.#namedBy(service));
    const key = `${namespace}/${name}`;
    let sum = 0;
    for (const { state } of this.#proxies) {
      if (state.kind !== "proxy") continue;
      const [rule] = mapGet(state.kernel.rules, key) ?? [];
      if (rule !== undefined) sum += this.#shareBehind(rule);
    }
    return this.#proxies.length === 0 ? 0 : sum / this.#proxies.length;
  }

  #shareBehind(rule: PortRule): number {
    if (this.#whole.has(rule)) return 1;
    const share = this.#shareOf(rule.internalLocal ? rule.local : rule.cluster);
    if (share === 1) this.#whole.add(rule);
    return share;
  }

  #isUp({ status, host }: View): boolean {
    return status === "up" && !this.#trial.lost.has(host);
  }

  #shareOf(targets: readonly Pick<Target, "ip" | "port" | "node">[]): number {
    const answering = targets.filter((target) => this.#answers(target)).length;
    return targets.length === 0 ? 0 : answering / targets.length;
  }

  #answers({ ip, port, node }: Pick<Target, "ip" | "port" | "node">): boolean {
    const key = `${node} ${ip}:${port}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const answers = this.#listens(node, ip, port);
    this.#known.set(key, answers);
    return answers;
  }

  #listens(node: string, ip: string, port: number): boolean {
    const runtime = this.#runtimes.get(node);
    if (runtime === undefined) return false;
    const { now } = this.#trial.world;
    return listenerAt({ ...runtime, now }, ip, port, "open")?.container != null;
  }

  /** The ready endpoints of a service, which its name stands for if it is headless. Without a port, those of its first one. */
  #namedBy({ metadata }: Service, portName?: string): readonly Pick<Target, "ip" | "port" | "node">[] {
    return this.#trial
      .objects<EndpointSlice>("endpointslices")
      .filter(
        (slice) =>
          slice.metadata.namespace === metadata.namespace &&
          slice.metadata.labels?.["kubernetes.io/service-name"] === metadata.name,
      )
      .flatMap(({ endpoints, ports }) =>
        (endpoints ?? [])
          .filter(({ conditions }) => conditions?.ready !== false)
          .map(({ addresses, nodeName = "" }) => ({
            ip: addresses[0] ?? "",
            port: (portName === undefined ? ports?.[0] : ports?.find(({ name = "" }) => name === portName))?.port ?? 0,
            node: nodeName,
          })),
      );
  }
}
