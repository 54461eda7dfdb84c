/** Inputs for the controllers of EndpointSlices and Endpoints, and for the mirroring of Endpoints. */
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { stubUid } from "../../cluster/system/stub-api.ts";
import { listOf } from "../shared/draws.ts";
import { objectRef, podRef } from "../shared/episode.ts";
import { type Action, applying, deleting, patching, reporting } from "../shared/features/lifecycle/actions.ts";
import { metadataChange, subset, subsets } from "../shared/features/services-endpoints.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { changes } from "./changes.ts";
import { ago, type Component, controlledBy, ofKind, oneOf, withProbability } from "./component.ts";
import { BEING_DELETED, LABELS, somePods } from "./pods.ts";

export const SERVICE = objectRef("services", "default", "web");
export const SLICE = objectRef("endpointslices", "default", "web-*");
const ENDPOINTS = objectRef("endpoints", "default", "web");

const WEB = { name: "web", port: 80, protocol: "TCP" };
const DNS = { name: "dns", port: 53, protocol: "UDP" };

/** Returns the Node with this number. It has an address, a block of pod addresses and perhaps a zone. */
export function zonedNode(number: number, zone: string | null): ManifestSpec {
  const block = `10.244.${number}.0/24`;
  return manifest("v1", "Node", "", `node-${number}`, {
    metadata: zone === null ? {} : { labels: { [keys.ZONE_LABEL]: zone } },
    spec: { podCIDR: block, podCIDRs: [block] },
    status: { addresses: [{ type: "InternalIP", address: `192.168.0.${number}` }] },
  });
}

export const zone = weighted([3, "zone-1"], [3, "zone-2"], [1, null]);

/** Generates the nodes of pods. The second one may be missing. */
const nodes = fc
  .tuple(zone, zone, weighted([5, 2], [1, 1]))
  .map(([first, second, count]) => [zonedNode(1, first), zonedNode(2, second)].slice(0, count));

const toNamedPort = (port: object) => ({ ...port, targetPort: "http" });

const servicePorts = weighted<readonly object[]>(
  [3, [WEB]],
  [1, [{ port: 80, targetPort: 8080 }]],
  [3, [toNamedPort(WEB)]],
  [1, [{ ...WEB, appProtocol: "http" }, DNS]],
  [2, [toNamedPort(DNS), toNamedPort(WEB)]],
  [1, [toNamedPort(WEB), { ...WEB, name: "again", port: 81, targetPort: 8080 }]],
);

const distribution = fc.constantFrom("PreferClose", "PreferSameZone", "PreferSameNode", "PreferSameNode");

const service: Arbitrary<ManifestSpec> = fc
  .record({
    ports: servicePorts,
    type: weighted<object>(
      [12, { clusterIP: "10.96.0.10" }],
      [3, { clusterIP: "None" }],
      [2, { clusterIP: "None", ports: null }],
      [1, { type: "ExternalName", externalName: "example.com" }],
      [1, { clusterIP: "10.96.0.10", selector: null }],
    ),
    publishes: withProbability(0.25, oneOf({ publishNotReadyAddresses: true })),
    hints: withProbability(0.4, fc.record({ trafficDistribution: distribution }, { noNullPrototype: true })),
    metadata: weighted<object>([10, {}], [5, { labels: { tier: "a" } }], [1, BEING_DELETED]),
  })
  .map(({ ports, type, publishes, hints, metadata }) => {
    const spec = overlay({ selector: LABELS, ports, ...publishes, ...hints }, type);
    return manifest("v1", "Service", "", "web", { metadata, spec });
  });

const listening = (name: string, containerPort: number, protocol = "TCP") => [
  { name, ports: [{ name: "http", containerPort, protocol }] },
];

/** Generates the fields of a pod that decide whether a Service selects it, and what its endpoint has. */
const backend = fc
  .record({
    metadata: weighted<object>([12, {}], [1, { labels: { app: "other" } }], [1, { namespace: "other" }]),
    ports: weighted<object>(
      [5, { containers: listening("main", 8080) }],
      [2, { containers: listening("main", 9090) }],
      [1, { containers: listening("main", 8080, "UDP") }],
      [2, { initContainers: listening("proxy", 8080) }],
      [1, { initContainers: [{ ...listening("setup", 7070)[0], image: "app:v1" }] }],
      [1, {}],
    ),
    name: weighted<object>(
      [6, {}],
      [2, { hostname: "host", subdomain: "web" }],
      [1, { hostname: "host", subdomain: "other" }],
      [1, { subdomain: "web" }],
    ),
    hostNetwork: weighted([3, false], [1, true]),
  })
  .map(({ metadata, ports, name, hostNetwork }) => ({
    metadata,
    spec: { ...ports, ...name, ...(hostNetwork && { hostNetwork }) },
  }));

/** Generates the last part of a pod's address, or 0 for none. A new pod may have the address of an old one. */
const hosts = listOf(fc.tuple(fc.nat(9), weighted([5, false], [1, true])), 6);

const pods = fc.tuple(somePods("web", 6, backend), hosts).map(([drawn, numbers]) =>
  drawn.map((pod, i) => {
    const { nodeName, hostNetwork } = (pod as unknown as Pod).spec;
    const [host, isDualStack] = numbers[i]!;
    if (nodeName === undefined || host === 0) return pod;
    const podIP = hostNetwork ? `192.168.0.${nodeName.at(-1)}` : `10.244.${nodeName.at(-1)}.${host}`;
    const podIPs = [podIP, ...(isDualStack ? [`fd00::${host}`] : [])].map((ip) => ({ ip }));
    return { ...pod, status: { ...(pod["status"] as object), podIP, podIPs } };
  }),
);

/** The address of a pod as a controller may have written it earlier. A pod that is gone has left its address too. */
function earlierAddress(all: readonly ManifestSpec[], index: number, isPredecessor: boolean) {
  const { spec, status } = (all[index] ?? {}) as Partial<Pod>;
  const name = `web-${index + 1}`;
  const uid = isPredecessor ? `earlier-${name}` : stubUid("Pod", name);
  const targetRef = { kind: "Pod", namespace: "default", name, uid };
  return { ip: status?.podIP ?? `10.244.1.${20 + index}`, nodeName: spec?.nodeName ?? "node-1", targetRef };
}

/** Generates pods by index, each with whether it is an earlier pod of that name. A pod may be listed twice. */
const members = listOf(fc.tuple(fc.nat(5), weighted([7, false], [1, true])), 0, 4);

/** Generates the metadata of a slice. Mostly, `manager` manages it for the object `web` of the kind `owner`. */
function sliceMetadata(owner: string, manager: string): Arbitrary<object> {
  const labels = { [keys.SERVICE_NAME_LABEL]: "web", [keys.SLICE_MANAGED_BY_LABEL]: manager };
  const [reference] = controlledBy(owner, "web", "v1").ownerReferences;
  const own = { labels, ownerReferences: [{ ...reference, blockOwnerDeletion: true }] };
  return weighted<object>(
    [16, own],
    [4, { ...own, labels: { ...labels, tier: "a" } }],
    [2, { ...own, labels: { ...labels, [keys.HEADLESS_LABEL]: "" } }],
    [2, { ...own, labels: { ...labels, [keys.SLICE_MANAGED_BY_LABEL]: "somebody" } }],
    [2, { labels, ownerReferences: [{ ...reference, uid: "earlier-web" }] }],
    [1, { labels }],
    [1, { ...own, ...BEING_DELETED }],
  );
}

function sliceOf(index: number, metadata: object, content: object): ManifestSpec {
  const named = { name: `web-${index + 1}`, ...metadata };
  return { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", metadata: named, addressType: "IPv4", ...content };
}

const earlierPorts = weighted<readonly object[]>([3, [WEB]], [3, [{ ...WEB, port: 8080 }]], [1, [DNS, WEB]], [1, []]);

const anyPod = fc.constantFrom(...[1, 1, 2, 3].map((number) => podRef(`web-${number}`)));

const podChange: Arbitrary<Action> = fc
  .tuple(
    anyPod,
    fc.constantFrom<(pod: typeof SERVICE) => Action>(
      (pod) => reporting(pod, { conditions: [{ type: "Ready", status: "True" }] }),
      (pod) => reporting(pod, { conditions: [{ type: "Ready", status: "False" }] }),
      (pod) => reporting(pod, { phase: "Failed" }),
      (pod) => reporting(pod, { podIP: "10.244.1.1", podIPs: [{ ip: "10.244.1.1" }] }),
      (pod) => patching(pod, { metadata: { labels: { app: "other" } } }),
      (pod) => patching(pod, { metadata: { labels: LABELS } }),
      (pod) => deleting(pod),
      (pod) => deleting(pod, { gracePeriodSeconds: 0 }),
    ),
  )
  .map(([pod, change]) => change(pod));

const serviceChange: Arbitrary<Action> = fc
  .oneof(
    servicePorts.map((ports) => ({ spec: { ports } })),
    fc.option(distribution, { freq: 3 }).map((trafficDistribution) => ({ spec: { trafficDistribution } })),
    fc.boolean().map((publishNotReadyAddresses) => ({ spec: { publishNotReadyAddresses } })),
    oneOf({ spec: { selector: { app: "other" } } }, { metadata: { labels: { tier: "b" } } }),
  )
  .map((patch) => patching(SERVICE, patch));

const headless = (spec: object) => manifest("v1", "Service", "", "web", { spec: { clusterIP: "None", ...spec } });

/** Replaces the Service by another one of its name. */
const replacement: Action = (atMs) => [
  ...deleting(SERVICE)(atMs),
  ...applying(headless({ selector: LABELS, ports: [WEB] }))(atMs),
];

const otherChange = fc.constantFrom(
  deleting(SLICE),
  replacement,
  patching(SLICE, { endpoints: [] }),
  patching(SLICE, { metadata: { labels: { tier: "edited" } } }),
);

/** A Service with pods, and with slices that may be stale, duplicated, foreign, too large or being deleted. */
export const ENDPOINT_SLICE: Component = {
  subject: ofKind("Service"),
  durationMs: 3000,
  inputs: fc
    .record({
      objects: fc.tuple(service, nodes, pods),
      slices: listOf(
        fc.tuple(sliceMetadata("Service", "endpointslice-controller.k8s.io"), earlierPorts, members),
        0,
        3,
      ),
      workload: changes(fc.oneof(podChange, podChange, serviceChange, otherChange), 3),
      maxEndpointsPerSlice: fc.constantFrom(1, 2, 3, 100),
    })
    .map(({ objects: [web, nodes, pods], slices, workload, maxEndpointsPerSlice }) => {
      const endpointOf = ([index, isPredecessor]: readonly [number, boolean]) => {
        const { ip, ...rest } = earlierAddress(pods, index, isPredecessor);
        return { addresses: [ip], conditions: { ready: true, serving: true, terminating: false }, ...rest };
      };
      const found = slices.map(([metadata, ports, listed], i) =>
        sliceOf(i, metadata, { ports, endpoints: listed.map(endpointOf) }),
      );
      return { objects: [web, ...nodes, ...pods, ...found], workload, settings: { maxEndpointsPerSlice } };
    }),
};

function endpointsOf(metadata: object, subsets: readonly object[]): ManifestSpec {
  return { apiVersion: "v1", kind: "Endpoints", metadata: { name: "web", ...metadata }, subsets };
}

const endpointsMetadata = weighted<object>(
  [4, { labels: { [keys.ENDPOINTS_MANAGED_BY_LABEL]: "endpoint-controller" } }],
  [1, { labels: { [keys.HEADLESS_LABEL]: "", tier: "a" } }],
  [1, { annotations: { [keys.OVER_CAPACITY_ANNOTATION]: "truncated" } }],
);

/** A Service with pods, and perhaps with stale Endpoints. The limit on addresses may be low. */
export const ENDPOINTS_CONTROLLER: Component = {
  subject: ofKind("Service"),
  durationMs: 4100,
  inputs: fc
    .record({
      objects: fc.tuple(service, pods),
      found: fc.option(fc.tuple(endpointsMetadata, earlierPorts, members), { freq: 2 }),
      workload: changes(
        fc.oneof(podChange, podChange, serviceChange, fc.constantFrom(deleting(ENDPOINTS), deleting(SERVICE))),
        2,
      ),
      addressesMax: fc.constantFrom(1, 2, 1000, 1000),
    })
    .map(({ objects: [web, pods], found, workload, addressesMax }) => {
      const [metadata, ports, listed = []] = found ?? [];
      const addresses = listed.map((member) => earlierAddress(pods, ...member));
      const earlier = metadata ? [endpointsOf(metadata, addresses.length === 0 ? [] : [{ addresses, ports }])] : [];
      return { objects: [web, ...pods, ...earlier], workload, settings: { addressesMax } };
    }),
};

/** Generates subsets. The last may have no ports, or repeat one, so that an address is both ready and not ready. */
const overlapping = fc
  .tuple(subsets, fc.option(subset(fc.constantFrom([WEB], [])), { freq: 2 }))
  .map(([drawn, last]) => (last === null ? drawn : [...drawn, last]));

const mirroredContent = fc
  .tuple(
    earlierPorts,
    oneOf(
      { endpoints: [{ addresses: ["192.0.2.1"], conditions: { ready: true } }] },
      { endpoints: [{ addresses: ["192.0.2.1"], conditions: { ready: false } }, { addresses: ["192.0.2.9"] }] },
      { endpoints: [{ addresses: ["2001:db8::1"], conditions: { ready: true } }], addressType: "IPv6" },
      { endpoints: [] },
    ),
  )
  .map(([ports, content]) => ({ ports, ...content }));

/** Endpoints of both address families that a person has written, and slices that mirror an earlier version. */
export const MIRRORING: Component = {
  subject: ofKind("Endpoints"),
  durationMs: 4100,
  inputs: fc
    .record({
      services: weighted([10, [headless({})]], [1, [headless({ selector: LABELS })]], [1, []]),
      metadata: fc.oneof(
        metadataChange.map((change) => overlay({}, change)),
        weighted<object>(
          [6, {}],
          [1, BEING_DELETED],
          [1, { annotations: { [keys.TRIGGER_TIME_ANNOTATION]: ago(9), [keys.LAST_APPLIED_ANNOTATION]: "{}" } }],
        ),
      ),
      subsets: overlapping,
      slices: listOf(
        fc.tuple(sliceMetadata("Endpoints", "endpointslicemirroring-controller.k8s.io"), mirroredContent),
        0,
        2,
      ),
      workload: changes(
        fc.oneof(
          subsets.map((drawn) => patching(ENDPOINTS, { subsets: drawn })),
          metadataChange.map((metadata) => patching(ENDPOINTS, { metadata })),
          otherChange,
          fc.constantFrom(
            deleting(ENDPOINTS),
            deleting(SERVICE),
            applying(headless({})),
            patching(SLICE, { metadata: { labels: { [keys.SLICE_MANAGED_BY_LABEL]: "somebody" } } }),
            ...[LABELS, null].map((selector) => patching(SERVICE, { spec: { selector } })),
          ),
        ),
        2,
      ),
      maxEndpointsPerSlice: weighted([5, 1000], [1, 2]),
    })
    .map(({ services, metadata, subsets, slices, workload, maxEndpointsPerSlice }) => ({
      objects: [...services, endpointsOf(metadata, subsets), ...slices.map((parts, i) => sliceOf(i, ...parts))],
      workload,
      settings: { maxEndpointsPerSlice },
    })),
};
