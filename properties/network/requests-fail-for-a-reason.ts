import { mapEach, mapGet, type ProcessId } from "../../models/kernel/index.ts";
import type { Informer } from "../../models/machinery/client/types.ts";
import type { Service } from "../../models/machinery/kinds/index.ts";
import type {
  NetworkMessage,
  Packet,
  PacketId,
  TrafficClientState,
  TrafficPlan,
  TrafficResult,
  Tuple,
} from "../../models/network/types.ts";
import type { ProxyState } from "../../models/proxy/types.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOfFlow, rulesFor } from "./kernel.ts";
import { type SliceLedger, sliceLedgerOf } from "./slices.ts";
import { isReadyEndpoint, portFor, serviceOfPlan } from "./targets.ts";

/**
 * Checks that a request to a service fails only for a legitimate reason, as in a real cluster: a link is cut, a process
 * is down, the endpoint has just died, or the proxy has not heard of a change yet. Each process is therefore checked
 * against the versions of services and slices that it knew.
 */
export const requestsFailForAReason: ClusterProperty = {
  id: "network/requests-fail-for-a-reason",
  kind: "always",
  components: "cluster",
  summary:
    "A proxy refuses a request only if it knew no ready endpoint, sends it only to endpoints, and only missing names are unknown.",
  source: "kubernetes, Disruptions; Virtual IPs and Service Proxies; pkg/proxy/topology.go",
  monitor(context) {
    const watch = new RequestWatch(context);
    return watch.slices.ledger.with({
      concerns: {
        changes: ["application", "results", "kernel"],
        messages: ["netPacket", "netDeliver", "netReply", "dnsAnswer"],
        notes: [],
      },
      onSend(process, _to, message) {
        if (message.kind === "netPacket") watch.sent(process.id, message.packet);
        else if (message.kind === "netDeliver") watch.delivered(message, process.state as ProxyState);
        else if (message.kind === "netReply") watch.replied(message.id, process.state as ProxyState);
        else if (message.kind === "dnsAnswer" && process.state?.kind === "dns" && message.result.code !== "SERVFAIL")
          watch.named(message.id, versionsOf(process.state.api.informers));
      },
      onStep(process, before, after, input) {
        if (after.kind === "proxy" && input.kind === "receive" && input.message.kind === "netPacket")
          watch.taken(after, input.message.packet.tuple);
        if (after.kind !== "trafficClient") return;
        const seen = (before as TrafficClientState).results.at(-1)?.number ?? 0;
        for (let i = after.results.length - 1; i >= 0 && after.results[i]!.number > seen; i--)
          watch.ended(process.id, before as TrafficClientState, after.results[i]!);
      },
    });
  },
};

interface Versions {
  readonly services: number;
  readonly slices: number;
}

/** The versions of services and EndpointSlices that a DNS server knew. */
interface NameVersions extends Versions {
  readonly namespaces: number;
}

/** The path that the last packet of a request took. */
interface Trace {
  readonly id: PacketId;
  readonly isNew: boolean;
  /** The address to which the proxy forwarded the packet, or null if it did not. */
  address: string | null;
  /**
   * The resource versions of the services and EndpointSlices from which the kube-proxy that forwarded the packet had
   * computed its rules, or null if none has forwarded it.
   */
  versions: Versions | null;
  isReplied: boolean;
}

class RequestWatch {
  readonly slices: SliceLedger;
  readonly #context: ClusterContext;
  readonly #byPacket = new Map<PacketId, Trace>();
  /** The recorded path of the last packet that each client has sent on each connection or UDP flow. */
  readonly #byFlow = new Map<string, Trace>();
  /** For each DNS query, the versions of services and EndpointSlices that the DNS server knew when it answered. */
  readonly #names = new Map<PacketId, NameVersions>();

  constructor(context: ClusterContext) {
    this.#context = context;
    this.slices = sliceLedgerOf(context);
  }

  /**
   * Called when a proxy has received a packet. Reports a violation if a datagram for a service uses a flow that began
   * before the service had a rule.
   */
  taken(proxy: ProxyState, tuple: Tuple): void {
    if (tuple.protocol !== "UDP" || proxy.syncs === 0) return;
    const flow = mapGet(proxy.kernel.flows, keyOfFlow(tuple));
    if (flow === undefined || flow.target !== null) return;
    const service = rulesFor(proxy, tuple)[0]?.service;
    if (service !== undefined)
      this.#context.violate(`a datagram for ${service} uses a flow of ${proxy.config.id} that began without a rule`, {
        ...tuple,
      });
  }

  sent(client: ProcessId, { id, tuple, step }: Packet): void {
    if (step === "close") return;
    const trace = { id, isNew: step === "open", address: null, versions: null, isReplied: false };
    this.#byPacket.set(id, trace);
    this.#byFlow.set(flowOf(client, tuple), trace);
  }

  delivered({ packet, address }: Extract<NetworkMessage, { readonly kind: "netDeliver" }>, proxy: ProxyState): void {
    const trace = this.#byPacket.get(packet.id);
    if (trace === undefined) return;
    trace.address = address;
    trace.versions = proxy.syncedVersions;
    // No rule applies to packets for a pod's own address, or to those of an existing connection.
    if (address === packet.tuple.destination || (packet.tuple.protocol === "TCP" && !trace.isNew)) return;
    // The proxy has just started, and uses the rules that the kernel had before.
    if (proxy.syncs === 0) return;
    const service = rulesFor(proxy, packet.tuple)[0]?.service;
    if (service === undefined) return;
    const endpoints = this.slices.endpointsAt(service, trace.versions.slices);
    if (endpoints === undefined || endpoints.some(({ addresses }) => addresses.includes(address))) return;
    this.#context.violate(
      `${proxy.config.id} sends a request for ${service} to ${address}, which is not an endpoint at its version`,
      { ...trace.versions, packet: packet.id },
    );
  }

  replied(id: PacketId, proxy: ProxyState): void {
    const trace = this.#byPacket.get(id);
    if (trace === undefined) return;
    trace.isReplied = true;
    trace.versions ??= proxy.syncedVersions;
  }

  named(id: PacketId, versions: NameVersions): void {
    this.#names.set(id, versions);
  }

  /** Called when a client's request has ended, to check its result. */
  ended(client: ProcessId, before: TrafficClientState, result: TrafficResult): void {
    const flow = flowOf(client, result.tuple);
    const trace = this.#byFlow.get(flow);
    this.#byFlow.delete(flow);
    if (trace !== undefined) this.#byPacket.delete(trace.id);
    const plan = before.config.plans.find(({ name }) => name === result.plan);
    const asked = askedBy(before, result.number);
    const names = this.#names.get(asked);
    this.#names.delete(asked);
    if (result.outcome === "answered" || plan === undefined) return;
    const service = serviceOfPlan(this.slices.ledger, plan);
    if (service === null) return;
    const request = `request ${result.number} of ${client} to ${service}`;
    if (result.outcome === "noSuchName") this.#unnamed(request, service, names);
    else if (result.outcome === "refused" && trace?.isReplied && trace.address === null)
      this.#rejected(request, service, result, trace, plan);
  }

  #unnamed(request: string, service: string, versions: NameVersions | undefined): void {
    if (versions !== undefined && this.#isNamed(service, versions))
      this.#context.violate(`${request} did not find the name, but the DNS server knew it`, { ...versions });
  }

  #isNamed(service: string, { services, slices, namespaces }: NameVersions): boolean {
    const [namespace = ""] = service.split("/");
    if (this.slices.ledger.changeUpTo("namespaces", namespace, namespaces)?.after == null) return false;
    const known = this.slices.ledger.changeUpTo("services", service, services)?.after as Service | null | undefined;
    if (known == null || known.spec.type === "ExternalName") return false;
    if (known.spec.clusterIP !== "None") return (known.spec.clusterIP ?? "") !== "";
    return this.slices.endpointsAt(service, slices)?.some(isReadyEndpoint) ?? false;
  }

  #rejected(
    request: string,
    service: string,
    { tuple, network }: TrafficResult,
    { versions }: Trace,
    plan: TrafficPlan,
  ): void {
    const { services, slices } = versions!;
    const known = this.slices.ledger.changeUpTo("services", service, services)?.after as Service | null | undefined;
    const port = known == null ? null : portFor(known, tuple, plan.target.kind === "node");
    if (port === null) return;
    const ready = this.slices.endpointsAt(service, slices, port.name ?? "")?.find(isReadyEndpoint);
    if (ready !== undefined)
      this.#context.violate(
        `${request} was refused by ${network}, which had ${ready.addresses.join()} as a ready endpoint`,
        { ...versions },
      );
  }
}

function flowOf(client: ProcessId, { protocol, sourcePort, destination, destinationPort }: Tuple): string {
  return `${client} ${protocol} ${sourcePort} ${destination}:${destinationPort}`;
}

/**
 * Returns the ID of the packet whose answer a simulated client awaits for its request with this number, or an empty
 * string if that request is not pending.
 */
function askedBy({ pending }: TrafficClientState, number: number): PacketId {
  let id = "";
  mapEach(pending, "", null, (one) => {
    if (one.number === number) id = one.id;
  });
  return id;
}

function versionsOf(informers: readonly Informer[]): NameVersions {
  const of = (name: string) => Number(informers.find(({ spec }) => spec.resource === name)?.resourceVersion ?? 0);
  return { services: of("services"), slices: of("endpointslices"), namespaces: of("namespaces") };
}
