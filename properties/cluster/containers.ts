/** How properties read the containers of a pod's spec. */
import type {
  Container,
  ContainerRestartRule,
  ContainerStatus,
  Pod,
  PodSpec,
} from "../../models/machinery/kinds/index.ts";
import { milliValue } from "../../models/machinery/quantity.ts";

/** Whether an init container keeps running beside the main containers. */
export function isSidecar({ restartPolicy }: Container): boolean {
  return restartPolicy === "Always";
}

/** All containers of a pod, init containers first. */
export function containersOf({ initContainers, containers }: PodSpec): readonly Container[] {
  return initContainers === undefined ? containers : [...initContainers, ...containers];
}

export function containerNamed(spec: PodSpec, name: string): Container | undefined {
  return containersOf(spec).find((container) => container.name === name);
}

/** The action of the first restart rule that matches an exit code. */
export function actionAfter(container: Container, exitCode: number): ContainerRestartRule["action"] | undefined {
  return container.restartPolicyRules?.find(({ exitCodes }) => {
    const isListed = exitCodes?.values?.includes(exitCode) === true;
    return exitCodes?.operator === "NotIn" ? !isListed : isListed;
  })?.action;
}

/** Whether a container restarts after an exit code: by its rules, its own policy, or else the pod's. */
export function restartsAfter(spec: PodSpec, container: Container, exitCode: number): boolean {
  if (actionAfter(container, exitCode) !== undefined) return true;
  const policy = container.restartPolicy ?? spec.restartPolicy ?? "Always";
  return policy === "Always" || (policy === "OnFailure" && exitCode !== 0);
}

/** Whether the exit code of one container may restart all others. */
export function mayRestartAll(spec: PodSpec): boolean {
  const rules = containersOf(spec).flatMap(({ restartPolicyRules }) => restartPolicyRules ?? []);
  return rules.some(({ action }) => action === "RestartAllContainers");
}

/** The statuses of all containers of a pod, init containers first. */
export function containerStatusesOf({ status }: Pod): readonly ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

export function sidecarStatusesOf({ spec, status }: Pod): readonly ContainerStatus[] {
  const sidecars = (spec.initContainers ?? []).filter(isSidecar).map(({ name }) => name);
  return (status?.initContainerStatuses ?? []).filter(({ name }) => sidecars.includes(name));
}

/**
 * Returns how much of a resource a pod, or one of its containers, requests in thousandths, as an autoscaler counts it.
 * Returns NaN if a container has no request.
 */
export function requested({ spec }: Pick<Pod, "spec">, resource: string, container?: string): number {
  const ofPod = container === undefined ? spec.resources?.requests?.[resource] : undefined;
  if (ofPod !== undefined) return milliValue(ofPod);
  const sidecars = (spec.initContainers ?? []).filter(isSidecar);
  const counted = [...spec.containers, ...sidecars].filter(({ name }) => name === (container ?? name));
  const requests = counted.map(({ resources }) => resources?.requests?.[resource]);
  return requests.reduce<number>((total, one) => total + (one === undefined ? Number.NaN : milliValue(one)), 0);
}
