/**
 * The messages between clients, proxies, runtimes and DNS servers, and the types of clients and DNS servers.
 *
 * A client sends a packet to the proxy of its own node, or from outside to the proxy of any node. The proxy knows the
 * rules of the services and the open connections (`models/proxy`), and sends the packet to the runtime of the node that
 * has the endpoint's address. There the pod's sandbox answers (`models/runtime/packets.ts`), and the answer goes back
 * the same way. A lost packet has no answer.
 */
import type { MachineTypes, Micros, OrderedMap, ProcessId } from "../kernel/index.ts";
import type { ApiMessage } from "../machinery/api.ts";
import type { ApiConfig, ApiState } from "../machinery/client/types.ts";
import type { Uid } from "../machinery/kinds/index.ts";

export type Protocol = "TCP" | "UDP" | "SCTP";

/** Identifies a connection, with the addresses that the client uses. */
export interface Tuple {
  readonly protocol: Protocol;
  readonly source: string;
  readonly sourcePort: number;
  readonly destination: string;
  readonly destinationPort: number;
}

/** The ID of a packet, unique within a run. */
export type PacketId = string;

/**
 * A packet. The step `open` begins a connection, `data` is a request on it or a datagram, and `close` ends it. `peer`
 * is the ID of the container that accepted a TCP connection. It replaces TCP sequence numbers, by which a different
 * process would recognize that the connection is not its own.
 */
export interface Packet {
  readonly id: PacketId;
  readonly tuple: Tuple;
  readonly step: "open" | "data" | "close";
  readonly peer: string;
}

/**
 * `answered`: a program has answered. `refused`: no program listens. `reset`: the program does not know the connection.
 */
export type PacketOutcome = "answered" | "refused" | "reset";

export type NetworkMessage =
  /** A packet from a client to a proxy. */
  | { readonly kind: "netPacket"; readonly packet: Packet }
  /** A packet from a proxy to the runtime of the node that has the destination address. */
  | {
      readonly kind: "netDeliver";
      readonly packet: Packet;
      readonly client: ProcessId;
      readonly address: string;
      readonly port: number;
    }
  /**
   * The reply from the runtime to the proxy, with the UID of the pod that has the address and the ID of the container
   * that answers.
   */
  | {
      readonly kind: "netDelivered";
      readonly packet: Packet;
      readonly client: ProcessId;
      readonly outcome: PacketOutcome;
      readonly pod: Uid;
      readonly peer: string;
    }
  /** The reply from the proxy to the client. */
  | {
      readonly kind: "netReply";
      readonly id: PacketId;
      readonly outcome: PacketOutcome;
      readonly pod: Uid;
      readonly peer: string;
    };

// ---- DNS

export type DnsType = "A" | "AAAA" | "SRV" | "CNAME" | "PTR";

export interface DnsRecord {
  readonly name: string;
  readonly type: DnsType;
  /** An address or a name; for SRV, `priority weight port name`. */
  readonly value: string;
}

export interface DnsResult {
  /** `NOERROR` without records means that the name only has records of other types. */
  readonly code: "NOERROR" | "NXDOMAIN" | "SERVFAIL";
  readonly records: readonly DnsRecord[];
}

export type DnsMessage =
  | { readonly kind: "dnsQuery"; readonly id: PacketId; readonly name: string; readonly type: DnsType }
  | { readonly kind: "dnsAnswer"; readonly id: PacketId; readonly result: DnsResult };

/** A DNS server of the cluster (CoreDNS with its plugin `kubernetes`). */
export interface DnsConfig {
  readonly kind: "dns";
  readonly id: ProcessId;
  readonly api: ApiConfig;
  /** The DNS domain of the cluster [cluster.local]. */
  readonly domain: string;
}

export interface DnsState {
  readonly kind: "dns";
  readonly config: DnsConfig;
  readonly api: ApiState;
}

export interface DnsTypes extends MachineTypes {
  readonly state: DnsState;
  readonly message: ApiMessage | DnsMessage;
  readonly request: never;
  readonly response: never;
  readonly record: never;
  readonly durable: null;
  readonly config: DnsConfig;
}

// ---- Clients

/** Where requests go: to a service by its name, to an address, or to a node port. A lookup only asks the DNS server. */
export type TrafficTarget =
  | { readonly kind: "service"; readonly namespace: string; readonly name: string }
  | { readonly kind: "address"; readonly address: string }
  | { readonly kind: "node" }
  | { readonly kind: "lookup"; readonly name: string; readonly type: DnsType };

/** A series of requests of a client. Durations are in microseconds. */
export interface TrafficPlan {
  readonly name: string;
  readonly target: TrafficTarget;
  readonly protocol: "TCP" | "UDP";
  readonly port: number;
  /** When the first request begins, counted from the client's boot. */
  readonly startsAfterUs: Micros;
  readonly everyUs: Micros;
  /** The number of requests, or 0 for no limit. */
  readonly times: number;
  /** How many requests use the same connection or flow, and thus the same source port. */
  readonly requestsPerFlow: number;
}

export interface TrafficClientConfig {
  readonly kind: "trafficClient";
  readonly id: ProcessId;
  readonly address: string;
  /**
   * The proxies to which the client sends packets. A client inside the cluster uses the proxy of its own node; an
   * external client uses those of several nodes in turn.
   */
  readonly networks: readonly { readonly id: ProcessId; readonly address: string }[];
  /** The DNS domain of the cluster [cluster.local]. */
  readonly domain: string;
  /** The DNS server. If this is empty, the client can only use addresses. */
  readonly dns: ProcessId;
  readonly plans: readonly TrafficPlan[];
  /** How long the client waits for an answer [1 s]. */
  readonly timeoutUs: Micros;
  /** How many of the latest results are kept. */
  readonly resultsMax: number;
}

export type TrafficOutcome = PacketOutcome | "timedOut" | "noSuchName";

/** The result of a request. */
export interface TrafficResult {
  /** The sequence number of the request among the client's requests, starting at 1. */
  readonly number: number;
  readonly plan: string;
  readonly sentAt: Micros;
  readonly endedAt: Micros;
  readonly tuple: Tuple;
  /** The proxy to which the request was sent, or empty if it was never sent. */
  readonly network: ProcessId;
  readonly outcome: TrafficOutcome;
  /** The UID of the pod that answered, or empty if none did. */
  readonly pod: Uid;
}

/**
 * The TCP connection or flow of UDP datagrams on which a traffic client currently sends one series of requests (a
 * plan).
 */
export interface TrafficFlow {
  /** The proxy to which the flow's packets go. */
  readonly network: ProcessId;
  readonly tuple: Tuple;
  /** The container that accepted the TCP connection. Empty if none has yet, or if the flow is UDP. */
  readonly peer: string;
  readonly requests: number;
  /**
   * Whether the last request on this flow failed. If so, the client looks up the service's name again before the next
   * request.
   */
  readonly failed: boolean;
}

/** A request in progress: the client looks up the name, opens a connection, or waits for the answer. */
export interface TrafficPending {
  readonly id: PacketId;
  readonly plan: number;
  readonly stage: "name" | "open" | "data";
  readonly number: number;
  readonly sentAt: Micros;
  readonly deadline: Micros;
  /**
   * The flow that the request uses. Null while the client looks up the name, unless it is repeating the lookup for a
   * flow that has failed.
   */
  readonly flow: TrafficFlow | null;
}

export interface TrafficClientState {
  readonly kind: "trafficClient";
  readonly config: TrafficClientConfig;
  readonly bootedAt: Micros;
  /** How many requests, ids and source ports the client has used. */
  readonly requests: number;
  readonly ids: number;
  readonly ports: number;
  /**
   * For each of the client's configured series of requests (plans), `begun` counts the requests begun so far, and
   * `flows` holds the current connection or UDP flow.
   */
  readonly begun: readonly number[];
  readonly flows: readonly (TrafficFlow | null)[];
  readonly pending: OrderedMap<TrafficPending>;
  /** The latest results, oldest first. */
  readonly results: readonly TrafficResult[];
  /** When the timer fires, or 0 if it is not set. */
  readonly wakeAt: Micros;
}

export interface TrafficClientTypes extends MachineTypes {
  readonly state: TrafficClientState;
  readonly message: NetworkMessage | DnsMessage;
  readonly request: never;
  readonly response: never;
  readonly record: never;
  readonly durable: null;
  readonly config: TrafficClientConfig;
}
