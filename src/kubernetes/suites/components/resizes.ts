/** The resources that a kubelet reports for the containers of a running pod, before and during an in-place resize. */
import type { Container, Pod, ResourceList } from "../../../../models/machinery/kinds/index.ts";
import { isSidecar } from "../../../../models/machinery/pods.ts";
import { milliValue, value } from "../../../../models/machinery/quantity.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ObjectRef } from "../shared/episode.ts";
import { type Action, reporting } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";

/** The amounts that a container has and that its node has promised, as multiples of the amount in its spec. */
interface Stage {
  readonly actual: number;
  readonly allocated: number;
  /** The reason why the kubelet has not accepted the resize. */
  readonly pending?: "Deferred" | "Infeasible";
}

const NOT_RESIZED: Stage = { actual: 1, allocated: 1 };

const stage = weighted<Stage>(
  [2, NOT_RESIZED],
  // The kubelet has not yet seen a lower amount, or has accepted it and not yet applied it.
  [1, { actual: 2, allocated: 2 }],
  [1, { actual: 2, allocated: 1 }],
  // It has accepted a higher amount, which the user has then taken back.
  [1, { actual: 1, allocated: 2 }],
  [1, { actual: 0.5, allocated: 0.5, pending: "Deferred" }],
  [1, { actual: 0.5, allocated: 0.5, pending: "Infeasible" }],
);

type Resource = "cpu" | "memory";

function scaled(list: ResourceList, resource: Resource, factor: number): ResourceList {
  const amount = list[resource];
  if (amount === undefined || factor === 1) return list;
  const text = resource === "cpu" ? `${Math.ceil(milliValue(amount) * factor)}m` : String(value(amount) * factor);
  return { ...list, [resource]: text };
}

/** A container without a request for a resource requests its limit. */
const requestsOf = ({ resources }: Container): ResourceList => ({ ...resources?.limits, ...resources?.requests });

/** Returns the status of a running container. Its request and its limit change alike, which keeps the pod's QoS class. */
function statusOf(container: Container, resource: Resource, { actual, allocated }: Stage): object {
  const { name, image, resources: { limits } = {} } = container;
  const requests = requestsOf(container);
  return {
    name,
    image,
    resources: {
      requests: scaled(requests, resource, actual),
      ...(limits && { limits: scaled(limits, resource, actual) }),
    },
    allocatedResources: scaled(requests, resource, allocated),
  };
}

/** Returns the part of a pod's status in which its containers and sidecars are at one stage of a resize. */
function reportOf({ spec, status }: Pod, resource: Resource, drawn: Stage) {
  const sidecars = (spec.initContainers ?? []).filter(isSidecar);
  const isRequested = [...spec.containers, ...sidecars].some((one) => milliValue(requestsOf(one)[resource] ?? 0) > 0);
  // Higher amounts could exceed those of the whole pod.
  const at = isRequested && spec.resources === undefined ? drawn : NOT_RESIZED;
  const known = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  const statusesOf = (containers: readonly Container[]) =>
    containers.map((one) => ({
      ...(known.find(({ name }) => name === one.name) ?? { imageID: "", ready: true, restartCount: 0 }),
      ...statusOf(one, resource, at),
    }));
  return {
    containerStatuses: statusesOf(spec.containers),
    ...(sidecars.length > 0 && { initContainerStatuses: statusesOf(sidecars) }),
    ...(at.pending && { conditions: [{ type: "PodResizePending", status: "True", reason: at.pending }] }),
  };
}

/** Generates a function that adds the resources of its containers to the status of a pod, if that pod is running. */
export const withResources: Arbitrary<<T>(pod: T) => T> = fc
  .tuple(fc.constantFrom<Resource>("cpu", "cpu", "memory"), stage)
  .map(([resource, at]) => (given) => {
    const pod = given as Pod;
    return pod.status?.phase === "Running" ? overlay(given, { status: reportOf(pod, resource, at) }) : given;
  });

export function reportsResources({ status }: Pod): boolean {
  return status?.containerStatuses?.some(({ resources }) => resources !== undefined) === true;
}

/** Reports that the containers of a pod have the resources of its spec. */
export function endingResize(ref: ObjectRef, pod: Pod): Action {
  const conditions = (pod.status?.conditions ?? []).filter(({ type }) => type !== "PodResizePending");
  return reporting(ref, { ...reportOf(pod, "cpu", NOT_RESIZED), conditions });
}
