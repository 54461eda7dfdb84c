import type { Container, ContainerStatus, Pod, ResourceList } from "../../models/machinery/kinds/index.ts";
import { isSidecar } from "./containers.ts";
import { conditionOf, quantityOf } from "./objects.ts";

/**
 * Returns the pod with the requests and limits that it effectively holds. During an in-place resize, a container or
 * sidecar holds the maximum of what its spec asks for, what it currently has, and what its node has allocated. An
 * infeasible resize does not count (KEP-1287).
 */
export function asHeld(pod: Pod): Pod {
  if (!showsResources(pod)) return pod;
  const { status: { containerStatuses: mains, initContainerStatuses: inits, conditions } = {}, ...rest } = pod;
  const isInfeasible = conditionOf(conditions, "PodResizePending")?.reason === "Infeasible";
  const holding = (container: Container, statuses: readonly ContainerStatus[] = []): Container => {
    const { resources, allocatedResources } = statuses.find(({ name }) => name === container.name) ?? {};
    if (resources === undefined) return container;
    const asked = isInfeasible ? undefined : container.resources;
    const requests = largestOf(asked?.requests, resources.requests, allocatedResources);
    return { ...container, resources: { requests, limits: largestOf(asked?.limits, resources.limits) } };
  };
  const containers = pod.spec.containers.map((one) => holding(one, mains));
  const initContainers = (pod.spec.initContainers ?? []).map((one) => (isSidecar(one) ? holding(one, inits) : one));
  return { ...rest, spec: { ...pod.spec, containers, initContainers } };
}

function largestOf(...lists: readonly (ResourceList | undefined)[]): ResourceList {
  const amounts = lists.flatMap((list) => Object.entries(list ?? {}));
  return Object.fromEntries(amounts.toSorted(([, one], [, two]) => quantityOf(one) - quantityOf(two)));
}

/**
 * Whether a pod's container statuses report their resources. The modelled kubelets report none, so this is rarely true.
 */
export function showsResources({ status }: Pod): boolean {
  return (
    status?.containerStatuses?.some(hasResources) === true || status?.initContainerStatuses?.some(hasResources) === true
  );
}

function hasResources({ resources }: ContainerStatus): boolean {
  return resources !== undefined;
}
