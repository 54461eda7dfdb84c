/** Computes the resource requests of pods and the capacity of nodes, as integers. CPU is in millicores. */
import type { Container, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { containersOf } from "../../cluster/containers.ts";
import { quantityOf, requestOf } from "../../cluster/objects.ts";
import { asHeld, showsResources } from "../../cluster/resizes.ts";

/** The requests that scoring assumes for a container that states none (pkg/scheduler/util/pod_resources.go). */
const ASSUMED = { cpu: "100m", memory: "200Mi" } as const;

/**
 * Converts an amount to an integer (millicores for CPU). It rounds up, as Kubernetes does, but ignores floating-point
 * errors such as that of 0.1 + 0.2.
 */
function whole(resource: string, amount: number): number {
  return Math.max(0, Math.ceil((resource === "cpu" ? amount * 1000 : amount) - 1e-6));
}

/**
 * Wraps `amountOf` with a cache by pod spec, because every decision would otherwise sum up the amounts again for every
 * node.
 */
function remembered<R extends string>(amountOf: (pod: Pod, resource: R) => number) {
  const known = new WeakMap<Pod["spec"], Map<R, number>>();
  return (pod: Pod, resource: R): number => {
    if (showsResources(pod)) return amountOf(asHeld(pod), resource);
    const amounts = known.get(pod.spec) ?? new Map<R, number>();
    if (!amounts.has(resource)) known.set(pod.spec, amounts.set(resource, amountOf(pod, resource)));
    return amounts.get(resource)!;
  };
}

export const requested: (pod: Pod, resource: string) => number = remembered((pod, resource) =>
  whole(resource, requestOf(pod, resource)),
);

/**
 * Returns a pod's request like {@link requested}, but with the assumed amounts for containers that request none. If the
 * pod has pod-level requests, nothing is assumed as long as any container states an amount.
 */
export const requestedInScores: (pod: Pod, resource: keyof typeof ASSUMED) => number = remembered((pod, resource) => {
  const { spec } = pod;
  const isStated = containersOf(spec).some(({ resources }) => resources?.requests?.[resource] !== undefined);
  if (isStated && Object.keys(spec.resources?.requests ?? {}).length > 0) return requested(pod, resource);
  const filled = (container: Container): Container => ({
    ...container,
    resources: { requests: { ...ASSUMED, ...container.resources?.requests } },
  });
  const initContainers = (spec.initContainers ?? []).map(filled);
  return requested({ ...pod, spec: { ...spec, containers: spec.containers.map(filled), initContainers } }, resource);
});

export function allocatable({ status }: Node, resource: string): number {
  return whole(resource, quantityOf(status?.allocatable?.[resource]));
}

/** The resources of which a pod requests more than nothing. */
export function resourcesOf(pod: Pod): readonly string[] {
  const { resources, overhead } = pod.spec;
  const lists = [...containersOf(pod.spec).map((one) => one.resources?.requests), resources?.requests, overhead];
  const names = new Set(lists.flatMap((list) => Object.keys(list ?? {})));
  return [...names].filter((name) => requested(pod, name) > 0);
}
