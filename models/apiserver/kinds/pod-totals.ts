/** The resources of a pod as a whole. */
import type { Container, PodSpec, Quantity, ResourceList } from "../../machinery/kinds/index.ts";
import { addResourceLists, compareQuantities } from "../../machinery/quantity.ts";

/** Whether a resource can be set at the pod level (component-helpers resource, IsSupportedPodLevelResource). */
export function isOfWholePod(name: string): boolean {
  return name === "cpu" || name === "memory" || name.startsWith("hugepages-");
}

/**
 * Returns the peak total of the requests or limits of a pod's containers, including init containers and sidecars
 * (AggregateContainerRequests, AggregateContainerLimits).
 */
export function ofAllContainers(
  { containers = [], initContainers = [] }: PodSpec,
  list: "requests" | "limits",
): ResourceList {
  const listOf = ({ resources }: Container) => resources?.[list] ?? {};
  let sidecars: ResourceList = {};
  const peaks: ResourceList[] = [];
  for (const container of initContainers) {
    peaks.push(addResourceLists(listOf(container), sidecars));
    if (container.restartPolicy === "Always") sidecars = peaks.at(-1)!;
  }
  const most: Record<string, Quantity> = { ...[...containers.map(listOf), sidecars].reduce(addResourceLists) };
  for (const [name, amount] of peaks.flatMap((peak) => Object.entries(peak)))
    if (most[name] === undefined || compareQuantities(amount, most[name]) > 0) most[name] = amount;
  return most;
}
