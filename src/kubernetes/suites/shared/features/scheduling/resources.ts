/**
 * Generates the resources and host ports that pods occupy on their node, and the priorities that decide which pods get
 * them.
 */

import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { WorkloadPatch } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf } from "../../draws.ts";
import { IMAGES, priorityClass } from "../../workloads.ts";
import { setting } from "../feature.ts";
import { equippedNodes, GPU, oneOrTwo } from "./nodes.ts";
import type { PlacementTable } from "./placement.ts";

/** Priority classes. Pods of the class `patient` preempt no others. */
export const PRIORITIES = { urgent: 10_000, high: 1000, low: -10, patient: 5000 } as const;
export type Priority = keyof typeof PRIORITIES;

export const PRIORITY_CLASSES = Object.entries(PRIORITIES).map(([name, value]) =>
  priorityClass(name, {
    value,
    ...(name === "patient" && { preemptionPolicy: "Never", description: "Preempts no pods." }),
  }),
);

export const anyPriority = weighted<Priority>([2, "low"], [2, "high"], [1, "urgent"], [1, "patient"]);

/** Generates a CPU request. Most of these amounts add up to exactly the capacity of a node. */
const cpu = weighted([1, "100m"], [2, "300m"], [3, "500m"], [1, "800m"], [2, "1"]);
const memory = weighted([2, "32Mi"], [2, "128Mi"], [2, "512Mi"], [1, "1Gi"]);

export function requesting(requests: object): WorkloadPatch {
  return { container: { resources: { requests } } };
}

/**
 * Returns a patch that requests `count` GPUs. It also sets the limit, because an extended resource needs a limit that
 * equals its request.
 */
export function requestingGpus(count: number): WorkloadPatch {
  return { container: { resources: { requests: { [GPU]: count }, limits: { [GPU]: count } } } };
}

export function hostPort(port: number, more: object = {}) {
  return { containerPort: port, hostPort: port, ...more };
}

const port = fc
  .tuple(
    weighted([3, 8080], [1, 8081]),
    weighted<object>([3, {}], [1, { protocol: "UDP" }]),
    weighted<object>([3, {}], [1, { hostIP: "0.0.0.0" }], [1, { hostIP: "127.0.0.1" }], [1, { hostIP: "127.0.0.2" }]),
  )
  .map(([number, protocol, address]) => hostPort(number, { ...protocol, ...address }));

const initContainer = fc.record({
  isSidecar: fc.boolean(),
  requests: fc.record({ cpu, memory }, { requiredKeys: [] }),
});

function sidecarOrInit(name: string, isSidecar: boolean, more: object) {
  return { name, ...(isSidecar ? { image: IMAGES.v1, restartPolicy: "Always" } : { image: "init:v1" }), ...more };
}

/**
 * Generates host ports for the main container, a sidecar or an init container. The port of an ordinary init container
 * is free again once the pod runs.
 */
export const hostPorts: Arbitrary<WorkloadPatch> = fc
  .tuple(oneOrTwo(port), weighted([3, "main"], [3, "sidecar"], [1, "init"]))
  .map(([drawn, owner]) => {
    const ports = [...new Map(drawn.map((one) => [JSON.stringify(one), one])).values()];
    if (owner === "main") return { container: { ports } };
    return { pod: { initContainers: [sidecarOrInit("listener", owner === "sidecar", { ports })] } };
  });

export const RESOURCE_PLACEMENTS: PlacementTable = {
  /**
   * Varies the CPU and memory requests. `null` removes a request, for which the scheduler's scoring then assumes a
   * default.
   */
  requests: {
    blocks: true,
    groups: ["resources"],
    draw: () =>
      fc.record({ cpu: fc.option(cpu, { freq: 12 }), memory: fc.option(memory, { freq: 8 }) }).map(requesting),
  },
  priority: {
    blocks: false,
    groups: ["priority"],
    draw: () => anyPriority.map((priorityClassName) => ({ pod: { priorityClassName } })),
    needs: () => ({ objects: PRIORITY_CLASSES }),
  },
  /**
   * Adds init containers and sidecars with requests. Their order matters, because an init container runs alongside the
   * sidecars listed before it.
   */
  initRequests: {
    blocks: true,
    groups: ["podResources"],
    draw: () =>
      listOf(initContainer, 1, 3).map((list) => ({
        pod: {
          initContainers: list.map(({ isSidecar, requests }, i) =>
            sidecarOrInit(`sized-${i + 1}`, isSidecar, { resources: { requests: { ...requests } } }),
          ),
        },
      })),
  },
  /** Sets pod-level resource requests, which must be at least the total of the containers' requests. */
  podLevelRequests: {
    blocks: true,
    groups: ["podResources", "resources"],
    draw: () =>
      fc
        .constantFrom<object[]>({ cpu: "1500m" }, { memory: "1Gi" }, { cpu: "2", memory: "1Gi" })
        .map((requests) => ({ pod: { resources: { requests } } })),
  },
  overhead: {
    blocks: false,
    draw: () => setting("pod", "overhead", { cpu: "200m" }, { cpu: "500m", memory: "128Mi" }),
  },
  extendedResource: {
    blocks: true,
    draw: () => weighted([3, 1], [1, 2]).map(requestingGpus),
    needs: equippedNodes,
  },
  ephemeralStorage: {
    blocks: true,
    draw: () => fc.constantFrom("256Mi", "512Mi", "1Gi").map((size) => requesting({ "ephemeral-storage": size })),
    needs: equippedNodes,
  },
  hostPorts: { blocks: true, groups: ["hostPort"], draw: () => hostPorts },
};
