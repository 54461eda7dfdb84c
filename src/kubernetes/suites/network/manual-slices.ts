/**
 * Generates Services without a selector, whose EndpointSlices a user writes by hand. They need no pods and no requests,
 * so one run can expose proxies and the DNS server to many combinations of conditions, hints and policies.
 */
import {
  SERVICE_NAME_LABEL,
  SERVICE_PROXY_NAME_LABEL,
  SLICE_MANAGED_BY_LABEL,
} from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { listOf } from "../shared/draws.ts";
import { drawEpisode, type EpisodeGenerator, episodeStart, kubectl, objectRef } from "../shared/episode.ts";
import type { NetworkEpisodeContext } from "./services.ts";

/**
 * The name of the generated Service without a selector, whose EndpointSlices a user writes by hand. `MANUAL_ADDRESSES`
 * lists the addresses that its endpoints may have.
 */
export const MANUAL_SERVICE = "manual";
export const MANUAL_ADDRESSES = ["172.16.0.1", "172.16.0.2", "172.16.0.3", "172.16.0.4"];

const SESSION = 3;

/** A slice of a service that the controller does not manage. */
export function foreignSliceManifest(name: string, service: string, content: object): ManifestSpec {
  const labels = { [SERVICE_NAME_LABEL]: service, [SLICE_MANAGED_BY_LABEL]: "somebody" };
  const metadata = { name, namespace: "default", labels };
  return { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", metadata, addressType: "IPv4", ...content };
}

/** Generates an endpoint's conditions: any combination that the controller can write, or no conditions at all. */
export const conditions = weighted<object>(
  [3, { ready: true, serving: true, terminating: false }],
  [1, {}],
  [2, { ready: false, serving: false, terminating: false }],
  [3, { ready: false, serving: true, terminating: true }],
  [1, { ready: false, serving: false, terminating: true }],
  [1, { ready: true, serving: false, terminating: false }],
);

export const PORTS = [
  { name: "tcp", protocol: "TCP", port: 80 },
  { name: "udp", protocol: "UDP", port: 53 },
];

/**
 * Generates the ports of a slice: mostly those of the Service, but sometimes with a different number, name or protocol.
 */
export const slicePorts = weighted<readonly object[]>(
  [5, PORTS],
  [1, [{ ...PORTS[0], port: 8080 }]],
  [1, [{ ...PORTS[0], protocol: "UDP" }, PORTS[1]!]],
  [1, [{ ...PORTS[0], name: "other" }]],
);

const serviceSpec = weighted<object>(
  [2, {}],
  [2, { clusterIP: "None" }],
  [1, { internalTrafficPolicy: "Local" }],
  [2, { type: "NodePort", externalTrafficPolicy: "Local" }],
  [1, { type: "LoadBalancer", internalTrafficPolicy: "Local", allocateLoadBalancerNodePorts: false }],
  [1, { externalIPs: ["198.51.100.99"], externalTrafficPolicy: "Local" }],
);

/**
 * Generates the node and the hints of an address. They are the same in all slices, because it is undefined which of two
 * ready endpoints with the same address takes precedence.
 */
export function placeOf(address: string, i: number, nodes: readonly string[]): Arbitrary<object> {
  const zones = fc.constantFrom("zone-1", "zone-2").map((name) => [{ name }]);
  return fc
    .tuple(fc.constantFrom(...nodes), zones, weighted([3, "both"], [3, "zone"], [1, "none"]))
    .map(([nodeName, forZones, hinted]) => ({
      addresses: [address],
      nodeName,
      ...(i % 2 === 0 && { hostname: `host-${i}` }),
      ...(hinted !== "none" && { hints: { forZones, ...(hinted === "both" && { forNodes: [{ name: nodeName }] }) } }),
    }));
}

/**
 * Generates an episode in which a user rewrites the two EndpointSlices of a Service without a selector several times.
 * Sometimes the Service is handed to another proxy and back.
 */
export const manualSlices: EpisodeGenerator<NetworkEpisodeContext> = (context) => {
  const endpoint = fc.record({ at: fc.nat(MANUAL_ADDRESSES.length - 1), conditions });
  const version = fc.record({
    endpoints: fc.uniqueArray(endpoint, { selector: ({ at }) => at, maxLength: MANUAL_ADDRESSES.length }),
    ports: slicePorts,
  });
  return drawEpisode({
    atMs: episodeStart(context, 15_000),
    spec: serviceSpec,
    places: fc.tuple(...MANUAL_ADDRESSES.map((address, i) => placeOf(address, i, context.cast.nodes))),
    versions: listOf(version, 6),
    everyMs: fc.constantFrom(1200, 2500),
    handedOver: fc.constantFrom(null, null, 2, 4),
  }).map(({ atMs, spec, places, versions, everyMs, handedOver }) => {
    const metadata = { name: MANUAL_SERVICE, namespace: "default" };
    const service = { apiVersion: "v1", kind: "Service", metadata, spec: { ports: PORTS, ...spec } };
    const ofIPv6 = { addressType: "IPv6", ports: PORTS, endpoints: [{ addresses: ["fd00::1"] }] };
    const writes = versions.map(({ endpoints, ports }, i) => {
      const name = `${MANUAL_SERVICE}-${i % 2}`;
      const content = { ports, endpoints: endpoints.map(({ at, conditions }) => ({ ...places[at], conditions })) };
      return i < 2
        ? kubectl.apply(atMs + i * everyMs, SESSION, [foreignSliceManifest(name, MANUAL_SERVICE, content)])
        : kubectl.patch(atMs + i * everyMs, SESSION, objectRef("endpointslices", "default", name), content);
    });
    const label = (step: number, proxy: string | null) =>
      kubectl.patch(atMs + step * everyMs, SESSION, objectRef("services", "default", MANUAL_SERVICE), {
        metadata: { labels: { [SERVICE_PROXY_NAME_LABEL]: proxy } },
      });
    const workload = [
      kubectl.apply(atMs, SESSION, [service, foreignSliceManifest(`${MANUAL_SERVICE}-v6`, MANUAL_SERVICE, ofIPv6)]),
      ...writes,
      ...(handedOver === null ? [] : [label(handedOver, "other"), label(handedOver + 1, null)]),
    ];
    return { workload };
  });
};
