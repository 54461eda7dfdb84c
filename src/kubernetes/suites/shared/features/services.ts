import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import { listOf } from "../draws.ts";
import { episodeStart, firstPodOf, kubectl, type ObjectRef, objectRef } from "../episode.ts";
import { overlay } from "../overlay.ts";
import { IMAGES } from "../workloads.ts";
import { controllerSettings, type FeatureContext, type FeatureTable, joinParts, SERVING_KINDS } from "./feature.ts";
import { mirroredEndpoints } from "./services-endpoints.ts";

const SINGLE_STACK = { ipFamilies: ["IPv4"], ipFamilyPolicy: "SingleStack" };

/**
 * Returns variants of a Service's spec.
 *
 * @param index the number of the workload, from which an explicitly chosen node port is derived
 */
function serviceSpecs(index: number): readonly object[] {
  return [
    SINGLE_STACK,
    { clusterIP: "None", clusterIPs: ["None"] },
    { clusterIP: "None", ports: null },
    { type: "LoadBalancer", allocateLoadBalancerNodePorts: false },
    { type: "LoadBalancer", loadBalancerClass: "example.com/other" },
    { type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort: 30_050 + index },
    { type: "ExternalName", externalName: "example.com", selector: null },
  ];
}

function serviceOf({ name: app, namespace }: WorkloadPlan, name: string, more: object) {
  const spec = overlay({ selector: { app }, ports: [{ name: "web", port: 80 }] }, more);
  return { apiVersion: "v1", kind: "Service", metadata: { name, namespace, labels: { of: app } }, spec };
}

/** Variants of a Service's spec that affect the content of its EndpointSlices. */
const ENDPOINT_SPECS: readonly object[] = [
  { publishNotReadyAddresses: true },
  { trafficDistribution: "PreferClose" },
  { trafficDistribution: "PreferSameNode" },
  { ports: [{ name: "web", port: 80, targetPort: 8080 }] },
  { ports: [{ name: "web", port: 80, targetPort: "metrics" }] },
  { ports: [{ name: "web", port: 80, appProtocol: "http" }] },
];

/** A change of a Service, with a first step at one time, and a second step a while later. */
type Change = (
  at: readonly [number, number],
  service: ObjectRef,
  plan: WorkloadPlan,
  spec: object,
) => ClusterOperation[];

/** Changes that a Service's EndpointSlices must follow. */
const SERVICE_CHANGES: Readonly<Record<string, Change>> = {
  spec: (at, service, _plan, spec) => [
    kubectl.patch(at[0], 0, service, { spec }),
    kubectl.label(at[1], 0, service, { changed: "yes" }),
  ],
  selector: (at, service, { name }) =>
    ["nobody", name].map((app, i) => kubectl.patch(at[i]!, 0, service, { spec: { selector: { app } } })),
  /** Changes a pod label that only the Service selects by, so that the pod keeps its owner. */
  podLabel: (at, service, plan) => [
    kubectl.patch(at[0], 0, service, { spec: { selector: { serves: "yes" } } }),
    ...["yes", "no"].map((serves, i) => kubectl.label(at[i]!, 0, firstPodOf(plan), { serves })),
  ],
  recreated: (at, service, plan) => [
    kubectl.delete(at[0], 0, service, { wait: true }),
    kubectl.apply(at[0], 0, [serviceOf(plan, service.name, {})]),
    kubectl.label(at[1], 0, service, { changed: "again" }),
  ],
  endpointsDeleted: (at, service) => [kubectl.delete(at[0], 0, { ...service, resource: "endpoints" })],
  sliceEdited: (at, { name, namespace }) => [
    kubectl.patch(at[0], 0, objectRef("endpointslices", namespace, `${name}-*`), {
      endpoints: [{ addresses: ["192.0.2.1"] }],
    }),
  ],
};

/**
 * Generates one change of a Service. In half of the cases, the controller manager sees its EndpointSlices late
 * meanwhile.
 */
function serviceChange(name: string, plan: WorkloadPlan, context: FeatureContext) {
  return fc
    .record({
      change: fc.constantFrom(...Object.values(SERVICE_CHANGES)),
      spec: fc.constantFrom(...ENDPOINT_SPECS),
      atMs: episodeStart(context, 2000, 6000),
      afterMs: fc.constantFrom(100, 500),
      isLagging: fc.boolean(),
    })
    .map(({ change, spec, atMs, afterMs, isLagging }) => {
      const lag = { atMs, durationMs: afterMs + 200, to: "managerLeader", messages: ["apiWatchEvents endpointslices"] };
      return {
        workload: change([atMs, atMs + afterMs], objectRef("services", plan.namespace, name), plan, spec),
        faults: isLagging ? context.cast.apiServers.map((from): Fault => ({ kind: "clog", from, ...lag })) : [],
      };
    });
}

/**
 * Features that add Services to which no client of the suite `network` sends requests, but which controllers,
 * allocators and proxies must still handle.
 */
export const SERVICE_FEATURES: FeatureTable = {
  serviceWithNamedPort: {
    kinds: SERVING_KINDS,
    weight: 0.7,
    forWorkload: ({ name, namespace }, { plans }) =>
      fc
        .tuple(
          fc.constantFrom(...serviceSpecs(plans.findIndex((plan) => plan.name === name))),
          weighted([3, false], [1, true]),
        )
        .map(([more, isInSidecar]) => {
          const ports = [{ name: "metrics", port: 9090, targetPort: "metrics", appProtocol: "http" }];
          const spec = overlay({ selector: { app: name }, ports }, more);
          const container = { ports: [{ name: "metrics", containerPort: 9100 }] };
          const sidecar = { name: "exporter", image: IMAGES.v1, restartPolicy: "Always", ...container };
          return {
            ...(isInSidecar ? { pod: { initContainers: [sidecar] } } : { container }),
            objects: [{ apiVersion: "v1", kind: "Service", metadata: { name: `metrics-${name}`, namespace }, spec }],
          };
        }),
  },
  /**
   * Adds a Service that changes several times. The workload may be a Job, whose pods must leave the Service when they
   * finish.
   */
  changingService: {
    kinds: [...SERVING_KINDS, "Job"],
    weight: 5,
    forWorkload(plan, context) {
      const name = `changing-${plan.name}`;
      const changes = listOf(serviceChange(name, plan, context), 3);
      return fc
        .tuple(fc.constantFrom({}, ...ENDPOINT_SPECS), changes)
        .map(([spec, drawn]) => joinParts([{ objects: [serviceOf(plan, name, spec)] }, ...drawn]));
    },
  },
  mirroredEndpoints: { forCluster: mirroredEndpoints },
  smallSlices: {
    forCluster: () =>
      fc
        .record({ maxEndpointsPerSlice: fc.constantFrom(1, 2, 2, 3), updatesBatchUs: fc.constantFrom(0, 0, 300_000) })
        .map((endpointslice) => ({ system: controllerSettings({ endpointslice }) })),
  },
};
