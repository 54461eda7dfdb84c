/** Helpers that derive facts from the spec, the status and the containers of a pod. */
import type { PodWorker } from "../../../models/kubelet/types.ts";
import type {
  Container,
  ContainerPort,
  ContainerStatus,
  Pod,
  PodSpec,
  PodStatus,
} from "../../../models/machinery/kinds/index.ts";
import type { PodSnapshot, RuntimeContainer, RuntimeSandbox } from "../../../models/runtime/types.ts";
import { actionAfter, containersOf, isSidecar, restartsAfter } from "../../cluster/containers.ts";

export const SECOND_US = 1_000_000;

/** Names a pod for a message, as in `pod default/web`. */
export function podText({ namespace, name }: PodWorker): string {
  return `pod ${namespace}/${name}`;
}

/** Names a container for a message, as in `container main of pod default/web`. */
export function containerText(worker: PodWorker, name: string): string {
  return `container ${name} of ${podText(worker)}`;
}

/** Names a container of a runtime in the same way. */
export function realText({ container, podNamespace, podName }: RuntimeContainer): string {
  return `container ${container} of pod ${podNamespace}/${podName}`;
}

export function secondsText(us: number): string {
  return `${Math.round(us / 1000) / 1000} s`;
}

/**
 * Whether a pod's priority makes it critical. Critical pods are never evicted, and preempt others
 * (kubelet/types/pod_update.go).
 */
export function isCritical({ spec }: Pod): boolean {
  return (spec.priority ?? 0) >= 2_000_000_000;
}

export function isBeingEvicted({ phase, cause }: PodWorker): boolean {
  return phase === "terminating" && cause === "evicted";
}

/**
 * Returns the backoff after `failures` consecutive failures: 0 without a failure, then `firstUs`, doubling up to
 * `maxUs`.
 */
export function backoffUs(failures: number, firstUs: number, maxUs: number): number {
  return failures <= 0 ? 0 : failures === 1 ? firstUs : Math.min(maxUs, firstUs * 2 ** (failures - 1));
}

/** The newest container of a name, in one sandbox or in any. */
export function newest({ containers }: PodSnapshot, name: string, sandboxId?: string): RuntimeContainer | undefined {
  return containers.findLast((one) => one.container === name && (sandboxId ?? one.sandboxId) === one.sandboxId);
}

/** The sandbox in which containers may run: the newest one, if no other is ready. */
export function currentSandbox({ sandboxes }: PodSnapshot): RuntimeSandbox | undefined {
  return sandboxes.every(({ state }, at) => (state === "ready") === (at === 0)) ? sandboxes[0] : undefined;
}

/** Whether a pod has a ready sandbox or a running container. */
export function isRunning({ sandboxes, containers }: PodSnapshot): boolean {
  return sandboxes.some(({ state }) => state === "ready") || containers.some(({ state }) => state === "running");
}

/** Whether a container has ended with an exit code that restarts all containers of its pod. */
export function mustRestartAll(spec: PodSpec, snapshot: PodSnapshot): boolean {
  return containersOf(spec).some((container) => {
    const real = container.restartPolicyRules && newest(snapshot, container.name);
    return real?.state === "exited" && actionAfter(container, real.exitCode) === "RestartAllContainers";
  });
}

/**
 * Returns the host ports that a running pod occupies. For a pod on the host's network, the API server turns every
 * container port into a host port.
 */
export function hostPortsOf(spec: PodSpec): readonly ContainerPort[] {
  const lasting = [...spec.containers, ...(spec.initContainers ?? []).filter(isSidecar)];
  return lasting.flatMap(({ ports = [] }) => ports.filter(({ hostPort = 0 }) => hostPort > 0));
}

export function isInit(spec: PodSpec, container: Container): boolean {
  return spec.initContainers?.includes(container) === true;
}

/**
 * Whether a container is a regular init container, which must run to completion, rather than a sidecar or a main
 * container.
 */
export function runsToEnd(spec: PodSpec, container: Container): boolean {
  return isInit(spec, container) && !isSidecar(container);
}

export function statusNamed(status: PodStatus | undefined, name: string): ContainerStatus | undefined {
  const isNamed = (one: ContainerStatus) => one.name === name;
  return status?.containerStatuses?.find(isNamed) ?? status?.initContainerStatuses?.find(isNamed);
}

/**
 * Whether a pod's status shows that the pod has finished: an init container has failed, or all main containers have
 * ended, and the restart policy restarts none of them.
 */
export function showsEnd(spec: PodSpec, status: PodStatus | undefined): boolean {
  const finalCode = (container: Container) => {
    const { state, lastState } = statusNamed(status, container.name) ?? {};
    const end = state?.running === undefined ? (state?.terminated ?? lastState?.terminated) : undefined;
    if (end === undefined || end.reason === "RestartingAllContainers") return null;
    return restartsAfter(spec, container, end.exitCode) ? null : end.exitCode;
  };
  return (
    spec.initContainers?.some((init) => (finalCode(init) ?? 0) !== 0) === true ||
    spec.containers.every((container) => finalCode(container) !== null)
  );
}
