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
  /** The configuration of the API client, with the informers from `proxyInformers`. */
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
   * How long the kernel keeps an unused TCP flow: unanswered [nf_conntrack_tcp_timeout_syn_sent, 120 s], and answered
   * [kube-proxy's tcpEstablishedTimeout, 24 h].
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
  /** The service, as `namespace/name`. */
  readonly service: string;
  readonly portName: string;
  readonly protocol: Protocol;
  readonly clusterIP: string;
  readonly port: number;
  /** The node port, or 0 if there is none. */
  readonly nodePort: number;
  readonly externalIPs: readonly string[];
  readonly loadBalancerIPs: readonly string[];
  /** The source CIDRs that may use the load balancer's addresses. Empty means all sources. */
  readonly sourceRanges: readonly string[];
  /** How long session affinity keeps a client with its endpoint, or 0 for no affinity. */
  readonly affinityUs: Micros;
  /**
   * Whether the internal traffic policy (for the cluster IP) is Local, and whether the external one (for all other
   * addresses) is.
   */
  readonly internalLocal: boolean;
  readonly externalLocal: boolean;
  /** The endpoints under traffic policy Cluster, and under policy Local. */
  readonly cluster: readonly Target[];
  readonly local: readonly Target[];
  /** Whether any node has a usable endpoint. */
  readonly hasAny: boolean;
  /** All endpoints that serve, as `ip:port`, whatever the traffic policies. Flows to them may continue. */
  readonly serving: readonly string[];
}

/** A TCP connection or a flow of datagrams in the kernel's conntrack table. */
export interface Flow {
  readonly tuple: Tuple;
  /**
   * The flow's endpoint, which never changes. Null if no rule matched when the flow began; its packets then go to the
   * address in `tuple`.
   */
  readonly target: Target | null;
  readonly replied: boolean;
  /** When the flow was last used, by the monotonic clock. */
  readonly at: Micros;
}

/** The endpoint that a client last used, and when, for ClientIP session affinity (the iptables module `recent`). */
export interface Sticky {
  /** The endpoint, as `ip:port`. */
  readonly target: string;
  readonly at: Micros;
}

/** The tables in the node's kernel. They survive a restart of kube-proxy, but not of the host. */
export interface Kernel {
  /**
   * The host's boot count when these tables were last written. If kube-proxy starts with another count, the host has
   * rebooted, and the tables are cleared.
   */
  readonly hostBoots: number;
  /** The rules of each service, by `namespace/name`. */
  readonly rules: OrderedMap<readonly PortRule[]>;
  /**
   * The service that owns each address, and the index of its rule. Keys look like `TCP 10.96.0.1:80`, or `TCP *:30080`
   * for node ports.
   */
  readonly frontends: OrderedMap<{ readonly service: string; readonly at: number }>;
  /** The conntrack table, with keys of the form `TCP source:port>destination:port`. */
  readonly flows: OrderedMap<Flow>;
  /** The last endpoint of each client with session affinity, with keys of the form `service:port client`. */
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
  /** When the last sync and the last full sync took place, by the monotonic clock. 0 means never. */
  readonly syncedAt: Micros;
  readonly fullSyncedAt: Micros;
  /** When the timer of the next sync fires, or 0 if it is not set. */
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
