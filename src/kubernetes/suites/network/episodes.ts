import { ZONE_LABEL } from "../../../../models/machinery/well-known.ts";
import { episodeGenerator, outage } from "../../../engine/generators/episode.ts";
import { fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import {
  anyOf,
  drawEpisode,
  EMPTY_EPISODE,
  type EpisodeGenerator,
  episodeStart,
  firstPodOf,
  kubectl,
  nodeRef,
  objectRef,
  session,
} from "../shared/episode.ts";
import {
  blockPatchFails,
  competingServices,
  nodeJoinsLate,
  serviceChurn,
  transientNode,
} from "./allocation-episodes.ts";
import { foreignSliceManifest } from "./manual-slices.ts";
import { type NetworkEpisodeContext, PORT_BY_PROTOCOL, type ServicePlan, serviceManifest } from "./services.ts";

const NAMESPACE = "default";

const start = (context: NetworkEpisodeContext, durationMs: number) => episodeStart(context, durationMs, 5000);

/** A workload behind services is scaled to zero and back, while clients keep sending requests. */
const scaleToZero: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 12_000),
    backend: anyOf(context.backends.filter(({ resource }) => resource !== "daemonsets")),
    durationMs: fc.integer({ min: 500, max: 10_000 }),
    times: fc.integer({ min: 1, max: 2 }),
    session,
  }).map(({ atMs, backend: { resource, name, replicas }, durationMs, times, session }) => {
    const scale = (step: number, to: number) =>
      kubectl.scale(atMs + step * durationMs, session, objectRef(resource, NAMESPACE, name), to);
    const rounds = Array.from({ length: times }, (_, i) => [scale(2 * i, 0), scale(2 * i + 1, Math.max(1, replicas))]);
    return { workload: rounds.flat() };
  });

/** A service changes under traffic: its selector, its ports, its type or its policies. */
const serviceChanges: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 8000),
    plan: fc.constantFrom(...context.services),
    field: fc.constantFrom("selector", "ports", "ports", "type", "type", "policy", "externalPolicy", "sticky"),
    durationMs: fc.integer({ min: 300, max: 8000 }),
    isReverted: fc.boolean(),
    session,
  }).map(({ atMs, plan, field, durationMs, isReverted, session }) => {
    const patch = (at: number, spec: object) =>
      kubectl.patch(at, session, objectRef("services", NAMESPACE, plan.name), { spec });
    const [change, back] = changeOf(plan, field, context);
    const workload = [patch(atMs, change)];
    if (isReverted) workload.push(patch(atMs + durationMs, back));
    return { workload };
  });

type ServiceField = "selector" | "ports" | "type" | "policy" | "externalPolicy" | "sticky";

function changeOf(plan: ServicePlan, field: ServiceField, { backends }: NetworkEpisodeContext): [object, object] {
  const { spec } = serviceManifest(plan) as { readonly spec: Readonly<Record<string, unknown>> };
  const back = (field: string) => ({ [field]: spec[field] ?? null });
  // A headless service has no type, traffic policy or session affinity to change.
  if (plan.type === "headless" && field !== "selector" && field !== "ports")
    return [{ publishNotReadyAddresses: true }, { publishNotReadyAddresses: null }];
  switch (field) {
    case "selector": {
      const other = backends.find(({ name }) => name !== plan.app)?.name ?? "nobody";
      return [{ selector: { app: other } }, back("selector")];
    }
    case "ports": {
      // The node ports are left out, so the service keeps them.
      return [{ ports: withoutNodePorts(spec).map((port) => ({ ...port, targetPort: 8080 })) }, back("ports")];
    }
    case "type":
      if (plan.type === "ClusterIP") return [{ type: "NodePort" }, { type: "ClusterIP" }];
      return [
        { type: "ClusterIP", externalTrafficPolicy: null, ports: withoutNodePorts(spec) },
        { type: plan.type, ...back("externalTrafficPolicy"), ...back("ports") },
      ];
    case "policy":
      return [{ internalTrafficPolicy: plan.internalLocal ? "Cluster" : "Local" }, back("internalTrafficPolicy")];
    case "externalPolicy": {
      const externalTrafficPolicy = plan.externalLocal ? "Cluster" : "Local";
      return [
        { type: "LoadBalancer", externalTrafficPolicy },
        { type: plan.type, ...back("externalTrafficPolicy") },
      ];
    }
    case "sticky":
      return plan.affinitySeconds === 0
        ? [{ sessionAffinity: "ClientIP" }, { sessionAffinity: "None", sessionAffinityConfig: null }]
        : [{ sessionAffinity: "None", sessionAffinityConfig: null }, back("sessionAffinity")];
  }
}

function withoutNodePorts({ ports }: Readonly<Record<string, unknown>>) {
  return (ports as readonly { readonly nodePort?: number }[]).map(({ nodePort: _, ...port }) => port);
}

/** A service is deleted, and another one with the same name is created. */
const serviceRecreated: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 6000),
    plan: fc.constantFrom(...context.services),
    afterMs: fc.constantFrom(1, 200, 1500, 5000),
    session,
  }).map(({ atMs, plan, afterMs, session }) => ({
    workload: [
      kubectl.delete(atMs, session, objectRef("services", NAMESPACE, plan.name), { wait: true }),
      kubectl.apply(atMs + afterMs, session, [serviceManifest(plan)]),
    ],
  }));

/** Pods of a service are deleted, or lose the label that the service selects. */
const podsRemoved: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 6000),
    backend: fc.constantFrom(...context.backends),
    times: fc.integer({ min: 1, max: 4 }),
    everyMs: fc.integer({ min: 50, max: 2500 }),
    grace: fc.constantFrom<(number | undefined)[]>(undefined, 0, 1),
    relabel: fc.boolean(),
    session,
  }).map(({ atMs, backend, times, everyMs, grace, relabel, session }) => {
    const pod = firstPodOf({ name: backend.name, namespace: NAMESPACE });
    const remove = (at: number) =>
      relabel
        ? kubectl.label(at, session, pod, { app: "nobody" })
        : kubectl.delete(at, session, pod, grace === undefined ? {} : { gracePeriodSeconds: grace });
    return { workload: Array.from({ length: times }, (_, i) => remove(atMs + i * everyMs)) };
  });

/** A proxy dies and restarts, or its node has a power failure, at any time or while the proxy writes its rules. */
const proxyDies: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 6000),
    index: fc.integer({ min: 0, max: context.cast.nodes.length - 1 }),
    mode: fc.constantFrom("kill", "kill", "crash"),
    detail: fc.constantFrom(null, "rules", "flows"),
    nth: fc.integer({ min: 1, max: 5 }),
    edge: fc.constantFrom("before", "after"),
    downMs: fc.constantFrom(50, 1000, 6000),
  }).map(({ atMs, index, mode, detail, nth, edge, downMs }) => {
    const process = context.cast.proxies[index]!;
    const on = detail === null ? {} : { on: { process, effect: "persist" as const, detail, nth, edge } };
    const target = mode === "kill" ? process : context.cast.nodes[index]!;
    return { faults: [outage(mode, { atMs, ...on }, target, downMs)] };
  });

/** Watch events for a proxy or for the DNS server are late or lost. */
const staleProxy: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 8000),
    to: fc.constantFrom(...context.cast.proxies, "dns-1"),
    from: fc.constantFrom(...context.cast.apiServers),
    mode: fc.constantFrom("clog", "lost", "slow", "services", "slices"),
    durationMs: fc.integer({ min: 500, max: 8000 }),
  }).map(({ atMs, to, from, mode, durationMs }) => {
    const link = { atMs, durationMs, from, to };
    const faults: Record<typeof mode, Fault> = {
      clog: { kind: "clog", ...link },
      lost: { kind: "link", ...link, loss: 1 },
      slow: { kind: "link", ...link, delayMs: 1500 },
      // Services and endpoint slices make the rules together; here one of them is behind the other.
      services: { kind: "clog", ...link, messages: ["apiWatchEvents services"] },
      slices: { kind: "clog", ...link, messages: ["apiWatchEvents endpointslices"] },
    };
    return { faults: [faults[mode]] };
  });

/** Two nodes cannot reach each other, while the masters reach both. */
const nodePartition: EpisodeGenerator<NetworkEpisodeContext> = (context) => {
  const { nodes } = context.cast;
  if (nodes.length < 2) return EMPTY_EPISODE;
  return drawEpisode({
    atMs: start(context, 6000),
    first: fc.integer({ min: 0, max: nodes.length - 1 }),
    by: fc.integer({ min: 1, max: nodes.length - 1 }),
    durationMs: fc.integer({ min: 500, max: 8000 }),
  }).map(({ atMs, first, by, durationMs }) => {
    const second = (first + by) % nodes.length;
    const cut = (from: string, to: string): Fault => ({ kind: "link", atMs, durationMs, from, to, loss: 1 });
    const { proxies, runtimes } = context.cast;
    return { faults: [cut(proxies[first]!, runtimes[second]!), cut(runtimes[second]!, proxies[first]!)] };
  });
};

/**
 * A user creates an extra EndpointSlice for a Service, with addresses that other pods have had. All its endpoints are
 * terminating and not serving, because a UDP flow would stick to an endpoint that is serving.
 */
const foreignSlice: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 6000),
    service: fc.constantFrom(...context.services),
    durationMs: fc.integer({ min: 1000, max: 15_000 }),
  }).map(({ atMs, service: { name, protocols }, durationMs }) => {
    const endpoints = (context.podAddresses ?? []).map((address) => ({
      addresses: [address],
      conditions: { ready: false, serving: false, terminating: true },
    }));
    const ports = protocols.map((protocol) => ({
      name: protocol.toLowerCase(),
      port: PORT_BY_PROTOCOL[protocol],
      protocol,
    }));
    const workload = [
      kubectl.apply(atMs, 2, [foreignSliceManifest(`zz-${name}`, name, { endpoints, ports })]),
      kubectl.delete(atMs + durationMs, 2, objectRef("endpointslices", NAMESPACE, `zz-${name}`)),
    ];
    return { workload };
  });

/** A node moves to another zone, which changes the endpoints that topology-aware routing prefers. */
const zoneChanges: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: start(context, 3000),
    node: fc.constantFrom(...context.cast.nodes),
    zone: fc.constantFrom("zone-1", "zone-2"),
    session,
  }).map(({ atMs, node, zone, session }) => ({
    workload: [kubectl.label(atMs, session, nodeRef(node), { [ZONE_LABEL]: zone })],
  }));

/**
 * The generators of the suite `network`'s episodes, by name. An episode is a group of related operations and faults,
 * such as scaling a Service's workload to zero under traffic.
 */
const KINDS = {
  scaledToNothing: scaleToZero,
  serviceChanges,
  serviceComesAgain: serviceRecreated,
  podsGo: podsRemoved,
  proxyDies,
  proxyIsBehind: staleProxy,
  nodesApart: nodePartition,
  strangeSlice: foreignSlice,
  rivalServices: competingServices,
  servicesComeAndGo: serviceChurn,
  nodeComesLate: nodeJoinsLate,
  blockPatchFails,
  zoneChanges,
  transientNode,
} as const satisfies Record<string, EpisodeGenerator<NetworkEpisodeContext>>;

export type NetworkEpisodeKind = keyof typeof KINDS;

export const NETWORK_EPISODE_KINDS = Object.keys(KINDS) as readonly NetworkEpisodeKind[];

/** The kinds of episode that also work with the user's own Services. */
export const USER_SERVICE_EPISODES: readonly NetworkEpisodeKind[] = [
  "scaledToNothing",
  "podsGo",
  "proxyDies",
  "proxyIsBehind",
  "nodesApart",
];

/**
 * Generates a group of related operations and faults (an episode) for the suite `network`, of one of the kinds that the
 * caller names.
 */
export const networkEpisode = episodeGenerator(KINDS);
