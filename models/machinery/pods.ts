import type { Micros } from "../kernel/index.ts";
import { findCondition } from "./conditions.ts";
import type { Container, ContainerStatus, Pod, PodStatus, ResourceList } from "./kinds/index.ts";
import { milliValue, value } from "./quantity.ts";
import { wallOf } from "./time.ts";

type QosClass = NonNullable<PodStatus["qosClass"]>;

export function isSidecar(container: Container): boolean {
  return container.restartPolicy === "Always";
}

export function isPodReady(pod: Pod): boolean {
  return findCondition(pod.status?.conditions, "Ready")?.status === "True";
}

/** Whether a pod has been ready for at least `minReadySeconds` (kubernetes pkg/api/v1/pod/util.go, IsPodAvailable). */
export function isPodAvailable(pod: Pod, minReadySeconds: number, wallUs: Micros): boolean {
  const ready = findCondition(pod.status?.conditions, "Ready");
  if (ready?.status !== "True") return false;
  if (minReadySeconds === 0) return true;
  return (
    ready.lastTransitionTime !== undefined && wallUs >= wallOf(ready.lastTransitionTime) + minReadySeconds * 1_000_000
  );
}

/** Whether a pod has ended: its phase is Failed or Succeeded. */
export function isPodTerminal(pod: Pod): boolean {
  const phase = pod.status?.phase;
  return phase === "Failed" || phase === "Succeeded";
}

/** Whether a pod is neither terminal nor being deleted (controller_utils.go, IsPodActive). */
export function isPodActive(pod: Pod): boolean {
  return !isPodTerminal(pod) && pod.metadata.deletionTimestamp === undefined;
}

/** Whether a pod is being deleted and not yet terminal (controller_utils.go, IsPodTerminating). */
export function isPodTerminating(pod: Pod): boolean {
  return !isPodTerminal(pod) && pod.metadata.deletionTimestamp !== undefined;
}

/** The resources that a pod requests. CPU is in thousandths, everything else in whole units. */
export interface PodRequests {
  readonly milliCpu: number;
  readonly memoryBytes: number;
  readonly ephemeralStorageBytes: number;
  /** Other resources, such as huge pages and extended resources, sorted by name. */
  readonly others: Readonly<Record<string, number>>;
}

/** Amounts by resource. CPU is in thousandths. */
type Amounts = Record<string, number>;

/** The requests that scoring assumes for a container that states none (scheduler util/pod_resources.go). */
const NONZERO: ResourceList = { cpu: "100m", memory: "200Mi" };
const POD_LEVEL = (name: string): boolean => name === "cpu" || name === "memory" || name.startsWith("hugepages-");

/**
 * The resources that a pod requests or, while it is resized, still holds (component-helpers resource/helpers.go,
 * PodRequests).
 */
export function podRequests(pod: Pod): PodRequests {
  return requestsOf(podAmounts(pod, {}));
}

/** The resources that scoring assumes for a pod: 100 m CPU and 200 MiB memory for each container that requests none. */
export function podNonzeroRequests(pod: Pod): PodRequests {
  return requestsOf(podAmounts(pod, NONZERO));
}

/** The amount of one resource in a {@link PodRequests}. */
export function requestOf(requests: PodRequests, name: string): number {
  if (name === "cpu") return requests.milliCpu;
  if (name === "memory") return requests.memoryBytes;
  if (name === "ephemeral-storage") return requests.ephemeralStorageBytes;
  return requests.others[name] ?? 0;
}

/** A list of resources as numbers, for instance those that a node can allocate. */
export function requestsOfList(list: ResourceList | undefined): PodRequests {
  return requestsOf(amountsOf(list ?? {}));
}

/**
 * Returns a pod's effective requests: the sum over its containers and sidecars, or the peak during initialization if
 * that is higher. Pod-level requests replace the sum. The pod's overhead is added.
 */
function podAmounts(pod: Pod, missing: ResourceList): Amounts {
  const amounts = containerAmounts(pod, missingFor(pod, missing));
  const podLevel = pod.spec.resources?.requests ?? {};
  for (const name of Object.keys(podLevel)) if (POD_LEVEL(name)) amounts[name] = amountOf(name, podLevel);
  add(amounts, amountsOf(pod.spec.overhead ?? {}));
  return amounts;
}

/**
 * Returns the aggregate requests of a pod's containers. Init containers run one after the other, each alongside the
 * sidecars that have started before it (component-helpers resource/helpers.go, AggregateContainerRequests).
 */
function containerAmounts(pod: Pod, missing: ResourceList): Amounts {
  const running: Amounts = {};
  const { containerStatuses, initContainerStatuses } = pod.status ?? {};
  for (const container of pod.spec.containers) add(running, containerHolds(pod, container, containerStatuses, missing));
  const sidecars: Amounts = {};
  const starting: Amounts = {};
  for (const container of pod.spec.initContainers ?? []) {
    const isBeside = isSidecar(container);
    const requests = containerHolds(pod, container, isBeside ? initContainerStatuses : undefined, missing);
    if (isBeside) {
      add(running, requests);
      add(sidecars, requests);
      raise(starting, sidecars);
    } else {
      add(requests, sidecars);
      raise(starting, requests);
    }
  }
  raise(running, starting);
  return running;
}

/**
 * Returns the default requests that scoring assumes for containers without their own. If the pod has pod-level
 * requests, the defaults apply only to resources that neither the pod nor any container requests (scheduler
 * framework/types.go, getNonMissingContainerRequests).
 */
function missingFor(pod: Pod, missing: ResourceList): ResourceList {
  const podLevel = Object.keys(pod.spec.resources?.requests ?? {}).filter(POD_LEVEL);
  if (podLevel.length === 0 || Object.keys(missing).length === 0) return missing;
  const stated = containerAmounts(pod, {});
  const absent = Object.entries(missing).filter(([name]) => stated[name] === undefined && !podLevel.includes(name));
  return Object.fromEntries(absent);
}

/**
 * The resources that a container holds (component-helpers resource/helpers.go, determineContainerReqs). During a
 * resize, that is the largest of three amounts: requested, in use, and promised by the node. If the node cannot resize
 * the container, the requested amount does not count.
 */
function containerHolds(
  pod: Pod,
  { name, resources }: Container,
  statuses: readonly ContainerStatus[] | undefined,
  missing: ResourceList,
): Amounts {
  const status = statuses?.find((one) => one.name === name);
  if (status?.resources === undefined) return amountsOf({ ...missing, ...resources?.requests });
  const pending = findCondition(pod.status?.conditions, "PodResizePending");
  const held = pending?.reason === "Infeasible" ? {} : amountsOf(resources?.requests ?? {});
  raise(held, amountsOf(status.resources.requests ?? {}));
  raise(held, amountsOf(status.allocatedResources ?? {}));
  return { ...amountsOf(missing), ...held };
}

function amountsOf(list: ResourceList): Amounts {
  const amounts: Amounts = {};
  for (const name of Object.keys(list)) amounts[name] = amountOf(name, list);
  return amounts;
}

function amountOf(name: string, list: ResourceList): number {
  return name === "cpu" ? milliValue(list[name]) : value(list[name]);
}

function add(sum: Amounts, amounts: Amounts): void {
  for (const name of Object.keys(amounts)) sum[name] = (sum[name] ?? 0) + amounts[name]!;
}

function raise(most: Amounts, amounts: Amounts): void {
  for (const name of Object.keys(amounts)) most[name] = Math.max(most[name] ?? 0, amounts[name]!);
}

function requestsOf(amounts: Amounts): PodRequests {
  const others: Amounts = {};
  for (const name of Object.keys(amounts).sort())
    if (name !== "cpu" && name !== "memory" && name !== "ephemeral-storage") others[name] = amounts[name]!;
  return {
    milliCpu: amounts["cpu"] ?? 0,
    memoryBytes: amounts["memory"] ?? 0,
    ephemeralStorageBytes: amounts["ephemeral-storage"] ?? 0,
    others,
  };
}

/**
 * The quality of service of a pod (kubernetes pkg/apis/core/v1/helper/qos, ComputePodQOS). Only CPU and memory count.
 */
export function qosClass(pod: Pod): QosClass {
  const podLevel = pod.spec.resources;
  const all =
    podLevel === undefined ? [...pod.spec.containers, ...(pod.spec.initContainers ?? [])] : [{ resources: podLevel }];
  const requests: Amounts = {};
  const limits: Amounts = {};
  let everyLimit = true;
  for (const { resources } of all) {
    add(requests, qosAmounts(resources?.requests));
    const limited = qosAmounts(resources?.limits);
    add(limits, limited);
    // If the pod itself has resources but no limits, the comparison below decides.
    if (podLevel !== undefined && resources?.limits === undefined) continue;
    if (limited["cpu"] === undefined || limited["memory"] === undefined) everyLimit = false;
  }
  const names = Object.keys(requests);
  if (names.length === 0 && Object.keys(limits).length === 0) return "BestEffort";
  const equal = names.length === Object.keys(limits).length && names.every((name) => requests[name] === limits[name]);
  return everyLimit && equal ? "Guaranteed" : "Burstable";
}

function qosAmounts(list: ResourceList | undefined): Amounts {
  const amounts: Amounts = {};
  for (const name of ["cpu", "memory"] as const) {
    const amount = list?.[name] === undefined ? 0 : amountOf(name, list);
    if (amount > 0) amounts[name] = amount;
  }
  return amounts;
}
