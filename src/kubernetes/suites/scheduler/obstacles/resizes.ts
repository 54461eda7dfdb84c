/**
 * Obstacles that are removed by an in-place resize. Their nodes have no kubelet, so the scenario writes the status that
 * a kubelet would report.
 */

import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { kubectl, podRef } from "../../shared/episode.ts";
import { IMAGES } from "../../shared/workloads.ts";
import { bareNode } from "../bare-nodes.ts";
import { type Obstacle, type ObstacleTable, occupant, occupantOf, onOwnNode } from "./obstacle.ts";

/** CPU requests for the resize tests: `ALL` fills the whole node, and `HALF` leaves room for the waiting pod. */
const ALL = "1";
const HALF = "500m";

function reported(name: string, status: ManifestSpec): ClusterOperation {
  return kubectl.patchStatus(0, 3, podRef(occupantOf(name)), status);
}

function resizePending(reason: "Deferred" | "Infeasible") {
  return { conditions: [{ type: "PodResizePending", status: "True", reason }] };
}

/**
 * Returns the tests in which a pod is unschedulable because another pod's main container or sidecar fills the node
 * while it is being resized in place.
 */
function resizesOf(container: "main" | "sidecar"): ObstacleTable {
  const isMain = container === "main";
  const sized = (cpu: string) => ({ name: container, resources: { requests: { cpu } } });
  const holding = (cpu: string, allocated: string) => {
    const waiting = { image: IMAGES.v1, imageID: "", ready: false, restartCount: 0, state: { waiting: {} } };
    const status = { ...sized(cpu), ...waiting, allocatedResources: { cpu: allocated } };
    return { [isMain ? "containerStatuses" : "initContainerStatuses"]: [status] };
  };
  const obstacle = (name: string, cpu: string, status: ManifestSpec): Obstacle => {
    const sidecar = { ...sized(cpu), image: IMAGES.v1, restartPolicy: "Always" };
    const patch = isMain ? { container: sized(cpu) } : { pod: { initContainers: [sidecar] } };
    return {
      wish: onOwnNode(name),
      objects: [bareNode(name, name, { cpu: ALL }), occupant(name, name, patch, name)],
      preparation: reported(name, status),
    };
  };
  return {
    /**
     * A test in which a pod is blocked by another pod whose request was lowered, because the node has not yet accepted
     * that resize, or has not yet applied it.
     */
    [`shrinking-${container}`]: {
      draw: (name) =>
        fc.constantFrom(holding(ALL, HALF), holding(HALF, ALL)).map((status) => obstacle(name, HALF, status)),
      remedies: [(name) => reported(name, holding(HALF, HALF))],
    },
    /**
     * A test in which a pod is blocked by another pod that requests more than it has been allocated. The higher request
     * counts until the node reports the resize as infeasible.
     */
    [`growing-${container}`]: {
      draw: (name) => fc.constant(obstacle(name, ALL, { ...holding(HALF, HALF), ...resizePending("Deferred") })),
      remedies: [(name) => reported(name, resizePending("Infeasible"))],
    },
  };
}

export const RESIZE_OBSTACLES: ObstacleTable = { ...resizesOf("main"), ...resizesOf("sidecar") };
