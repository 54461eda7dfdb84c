/**
 * Obstacles that are removed by an in-place resize. Their nodes have no kubelet, so the scenario writes the status that
 * a kubelet would report.
 */

import { fc } from "../../../../engine/harness/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { objectRef } from "../../shared/episode.ts";
import { IMAGES } from "../../shared/workloads.ts";
import { bareNode } from "../bare-nodes.ts";
import { type Obstacle, type ObstacleTable, occupant, occupantOf, onOwnNode } from "./obstacle.ts";

/** The CPU of the whole node, and an amount that leaves room for the pod. */
const [ALL, HALF] = ["1", "500m"];

function reported(name: string, status: ManifestSpec): ClusterOperation {
  const ref = objectRef("pods", "default", occupantOf(name));
  return { kind: "patch", atMs: 0, session: 3, ...ref, type: "strategic", subresource: "status", patch: { status } };
}

function resizePending(reason: "Deferred" | "Infeasible") {
  return { conditions: [{ type: "PodResizePending", status: "True", reason }] };
}

/** The obstacles in which this container of the occupant fills the node. */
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
    /** The occupant's request was lowered, but the node has not yet accepted the resize, or has not yet applied it. */
    [`shrinking-${container}`]: {
      draw: (name) =>
        fc.constantFrom(holding(ALL, HALF), holding(HALF, ALL)).map((status) => obstacle(name, HALF, status)),
      remedies: [(name) => reported(name, holding(HALF, HALF))],
    },
    /**
     * The occupant requests more than it has been allocated. The higher request counts until the node reports the
     * resize as infeasible.
     */
    [`growing-${container}`]: {
      draw: (name) => fc.constant(obstacle(name, ALL, { ...holding(HALF, HALF), ...resizePending("Deferred") })),
      remedies: [(name) => reported(name, resizePending("Infeasible"))],
    },
  };
}

export const RESIZE_OBSTACLES: ObstacleTable = { ...resizesOf("main"), ...resizesOf("sidecar") };
