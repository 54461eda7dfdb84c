/** The types of kube-proxy and of its node's kernel. Durations are in microseconds; brackets hold the real values. */
import type { MachineTypes, Micros, OrderedMap, ProcessId } from "../kernel/index.ts";
import type { ApiMessage } from "../machinery/api.ts";
import type { ApiConfig, ApiState } from "../machinery/client/types.ts";
import type { Uid } from "../machinery/kinds/index.ts";
import type { Routes } from "../machinery/net/index.ts";
import type { NetworkMessage, Protocol, Tuple } from "../network/types.ts";

export interface ProxyConfig {
  readonly kind: "proxy";
  readonly id: ProcessId;
  readonly node: string;
  /** With the informers of `proxyInformers`. */
  readonly api: ApiConfig;
  /** The node's address, which also serves node ports. */
  readonly address: string;
  /** For each node of the cluster, the runtime to which packets for its pods go. */
  readonly runtimes: Readonly<Record<string, ProcessId>>;
  /** The range of all pod addresses. Pods may use external addresses of services like internal ones. */
  readonly clusterCIDR: string;
  /** The minimum [minSyncPeriod, 1 s] and maximum [syncPeriod, 30 s] interval between syncs. */
  readonly minSyncUs: Micros;
  readonly maxSyncUs: Micros;
  /** How often a sync writes all rules, and not only changed ones [FullSyncPeriod, 1 h]. */
  readonly fullSyncUs: Micros;
  /**
   * How long the kernel keeps an unused UDP flow: unanswered [nf_conntrack_udp_timeout, 30 s], and answered [120 s].
   */
  readonly udpTimeoutUs: Micros;
  readonly udpStreamTimeoutUs: Micros;
  /**
   * The same for TCP: unanswered [nf_conntrack_tcp_timeout_syn_sent, 120 s], and answered [kube-proxy's
   * tcpEstablishedTimeout, 24 h].
   */
  readonly tcpOpenTimeoutUs: Micros;
  readonly tcpTimeoutUs: Micros;
}

/** An endpoint to which a rule sends packets. `pod` is the UID in the slice; only properties read it. */
export interface Target {
  readonly ip: string;
  readonly port: number;
  readonly node: string;
  readonly pod: Uid;
}

/** The rule for one port of a service on one node. */
export interface PortRule {
  /** `namespace/name`. */
  readonly service: string;
  readonly portName: string;
  readonly protocol: Protocol;
  readonly clusterIP: string;
  readonly port: number;
  /** 0: none. */
  readonly nodePort: number;
  readonly externalIPs: readonly string[];
  readonly loadBalancerIPs: readonly string[];
  /** The sources that may use the load balancer's addresses; empty: all. */
  readonly sourceRanges: readonly string[];
  /** How long a client stays with its endpoint (session affinity); 0: no affinity. */
  readonly affinityUs: Micros;
  /** The traffic policy for the cluster IP, and the one for external addresses, is Local. */
  readonly internalLocal: boolean;
  readonly externalLocal: boolean;
  /** The endpoints under traffic policy Cluster, and under policy Local. */
  readonly cluster: readonly Target[];
  readonly local: readonly Target[];
  /** Some node has a usable endpoint. */
  readonly hasAny: boolean;
  /** All endpoints that serve, as `ip:port`, whatever the traffic policies. Flows to them may continue. */
  readonly serving: readonly string[];
}

/** A TCP connection or a flow of datagrams in the kernel's conntrack table. */
export interface Flow {
  readonly tuple: Tuple;
  /**
   * The endpoint, which never changes. Null: no rule matched at the beginning, so packets go to the address in `tuple`.
   */
  readonly target: Target | null;
  readonly replied: boolean;
  /** When it was last used, by the monotonic clock. */
  readonly at: Micros;
}

/** The last endpoint of a client (the iptables module `recent`). */
export interface Sticky {
  /** `ip:port`. */
  readonly target: string;
  readonly at: Micros;
}

/** The tables in the node's kernel. They survive a restart of kube-proxy, but not of the host. */
export interface Kernel {
  /** The host's boot count at the last write. */
  readonly hostBoots: number;
  /** By service, `namespace/name`. */
  readonly rules: OrderedMap<readonly PortRule[]>;
  /**
   * By `TCP 10.96.0.1:80`, or `TCP *:30080` for node ports: the service that owns the address, and the index of its
   * rule.
   */
  readonly frontends: OrderedMap<{ readonly service: string; readonly at: number }>;
  /** By `TCP source:port>destination:port`. */
  readonly flows: OrderedMap<Flow>;
  /** By `service:port client`. */
  readonly sticky: OrderedMap<Sticky>;
  readonly routes: Routes;
}

/** A change of the kernel's tables. Null removes an entry. */
export type KernelRecord =
  | { readonly kind: "booted"; readonly hostBoots: number }
  | {
      readonly kind: "rules";
      readonly rules: readonly (readonly [service: string, rules: readonly PortRule[] | null])[];
    }
  | { readonly kind: "flows"; readonly flows: readonly (readonly [key: string, flow: Flow | null])[] }
  | { readonly kind: "sticky"; readonly key: string; readonly sticky: Sticky }
  | { readonly kind: "routes"; readonly routes: Routes };

export interface ProxyState {
  readonly kind: "proxy";
  readonly config: ProxyConfig;
  readonly api: ApiState;
  readonly kernel: Kernel;
  /** Services whose rules may have changed since the last sync. */
  readonly pending: OrderedMap<true>;
  /** The next sync must write all rules. */
  readonly isFullDue: boolean;
  /** When the last sync, and the last full one, took place, by the monotonic clock; 0: never. */
  readonly syncedAt: Micros;
  readonly fullSyncedAt: Micros;
  /** When the timer of the next sync fires; 0: it is not set. */
  readonly syncAt: Micros;
  /** The number of syncs since the boot, and the versions of services and slices at the last one. */
  readonly syncs: number;
  readonly syncedVersions: { readonly services: number; readonly slices: number };
}

export interface ProxyTypes extends MachineTypes {
  readonly state: ProxyState;
  readonly message: ApiMessage | NetworkMessage;
  readonly request: never;
  readonly response: never;
  readonly record: KernelRecord;
  readonly durable: Kernel;
  readonly config: ProxyConfig;
}
