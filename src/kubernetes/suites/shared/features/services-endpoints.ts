/** Endpoints that a person writes for a service without a selector, and the slices that mirror them. */
import { LEADER_ANNOTATION, SKIP_MIRROR_LABEL } from "../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import { kubectl, objectRef } from "../episode.ts";
import { type ClusterPart, controllerSettings, type FeatureContext } from "./feature.ts";
import { type Action, applying, deleting, hold, labelling, patching, release, timeline } from "./lifecycle/actions.ts";
import { OTHER_CONTENTS } from "./lifecycle/namespaces.ts";

const SESSION = 2;
const metadata = { name: "mirrored", namespace: "default" };
const ENDPOINTS = objectRef("endpoints", "default", "mirrored");
const SLICE = objectRef("endpointslices", "default", "mirrored-*");

const WEB = { name: "web", port: 80 };
const DNS = { name: "dns", port: 53, protocol: "UDP" };
const SERVICE = { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [WEB, DNS] } };

const ADDRESSES = [
  { ip: "192.0.2.1" },
  { ip: "192.0.2.2", hostname: "second" },
  { ip: "192.0.2.3", nodeName: "node-1" },
  { ip: "2001:db8::1" },
];

export function subset(ports: Arbitrary<readonly object[]>): Arbitrary<object> {
  return fc.tuple(fc.shuffledSubarray(ADDRESSES, { minLength: 1 }), fc.nat(2), ports).map(([all, unready, ports]) => ({
    ...(unready < all.length && { addresses: all.slice(unready) }),
    ...(unready > 0 && { notReadyAddresses: all.slice(0, unready) }),
    ...(ports.length > 0 && { ports }),
  }));
}

/** Generates the subsets of an Endpoints object. No two subsets have a port in common. */
export const subsets = fc.oneof(
  fc.tuple(subset(fc.constantFrom([WEB], [WEB, DNS], [{ ...WEB, port: 8080, appProtocol: "http" }], []))),
  fc.tuple(subset(fc.constant([WEB])), subset(fc.constant([DNS]))),
);

const endpointsWith = (subsets: readonly object[]) => ({ apiVersion: "v1", kind: "Endpoints", metadata, subsets });

/**
 * Generates a change of the labels and annotations of an Endpoints object. They are copied to the mirrored slices,
 * except for two that stop the mirroring.
 */
export const metadataChange = fc.record({
  labels: fc.record({
    tier: fc.constantFrom("a", "b", null),
    [SKIP_MIRROR_LABEL]: weighted([3, null], [1, "false"], [1, "true"]),
  }),
  annotations: fc.record({ note: fc.constantFrom("a", null), [LEADER_ANNOTATION]: weighted([5, null], [1, "{}"]) }),
});

const written = subsets.map((drawn) => applying(SERVICE, endpointsWith(drawn)));

const action = fc.oneof(
  written,
  written,
  metadataChange.map((change) => patching(ENDPOINTS, { metadata: change })),
  fc.constantFrom(
    deleting(SLICE),
    deleting(SLICE),
    patching(SLICE, { endpoints: [] }),
    labelling(SLICE, { tier: "edited" }),
  ),
  fc.constantFrom<Action>(
    deleting(ENDPOINTS),
    deleting({ ...ENDPOINTS, resource: "services" }),
    // Endpoints that are being deleted get no new slice.
    (atMs) => [
      hold(atMs, SESSION, ENDPOINTS),
      kubectl.delete(atMs, SESSION, ENDPOINTS),
      kubectl.delete(atMs, SESSION, SLICE),
      release(atMs + 500, SESSION, ENDPOINTS),
    ],
  ),
);

/**
 * Enables Endpoints for all Services, sometimes with a low limit on addresses. A user changes the Endpoints of one
 * Service, and the slices that mirror them.
 */
export function mirroredEndpoints(context: FeatureContext): Arbitrary<ClusterPart> {
  const settings = fc.record({
    addressesMax: fc.constantFrom(1, 2, 1000, 1000),
    updatesBatchUs: fc.constantFrom(0, 0, 300_000),
  });
  return fc.tuple(subsets, settings, timeline(context, SESSION, action, 8)).map(([first, endpoints, workload]) => ({
    objects: [SERVICE, endpointsWith(first)],
    system: controllerSettings({ endpoints, "endpointslice-mirroring": {}, namespace: OTHER_CONTENTS }),
    workload,
  }));
}
