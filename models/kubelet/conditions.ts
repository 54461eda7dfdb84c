import { findCondition } from "../machinery/conditions.ts";
import type {
  Condition,
  Container,
  ContainerStatus,
  Pod,
  PodPhase,
  PodStatus,
  Time,
} from "../machinery/kinds/index.ts";
import { isSidecar } from "../machinery/pods.ts";
import { mayRestartAll } from "../machinery/restarts.ts";

type ConditionState = Pick<Condition, "status" | "reason" | "message">;

/** The facts from the runtime that a pod's conditions depend on, in addition to its container statuses. */
interface InRuntime {
  readonly hasSandbox: boolean;
  /** Whether a container has exited with a code that restarts all containers of the pod. */
  readonly restartsAll: boolean;
}

/**
 * The conditions of a pod (kubernetes pkg/kubelet/status/generate.go). A lastTransitionTime changes only with the
 * status.
 */
export function podConditions(
  pod: Pod,
  phase: PodPhase,
  statuses: readonly ContainerStatus[],
  initStatuses: readonly ContainerStatus[],
  { hasSandbox, restartsAll }: InRuntime,
  before: readonly Condition[] | undefined,
  now: Time,
): readonly Condition[] {
  const containersReady = containersReadyOf(pod, phase, statuses, initStatuses);
  const states: readonly (readonly [string, ConditionState])[] = [
    ["PodReadyToStartContainers", { status: hasSandbox ? "True" : "False" }],
    ["Initialized", initializedOf(pod, phase, statuses, initStatuses, before)],
    ["Ready", readyOf(pod, containersReady)],
    ["ContainersReady", containersReady],
    ["PodScheduled", { status: "True" }],
    ...(mayRestartAll(pod.spec) ? [["AllContainersRestarting", restartingOf(phase, restartsAll)] as const] : []),
  ];
  return states.map(([type, state]) => {
    const old = findCondition(before, type);
    const since = old?.status === state.status ? (old.lastTransitionTime ?? now) : now;
    return { type, lastTransitionTime: since, ...state };
  });
}

export function isRestartingAll({ conditions }: PodStatus): boolean {
  return findCondition(conditions, "AllContainersRestarting")?.status === "True";
}

function restartingOf(phase: PodPhase, restartsAll: boolean): ConditionState {
  if (phase === "Succeeded") return { status: "False", reason: "PodCompleted" };
  if (phase === "Failed") return { status: "False", reason: "PodFailed" };
  if (!restartsAll) return { status: "False" };
  const message = "container exited with restart policy rule";
  return { status: "True", reason: "RestartAllContainersStarted", message };
}

/**
 * Computes the ContainersReady condition: all containers and sidecars must be ready (GenerateContainersReadyCondition).
 */
function containersReadyOf(
  pod: Pod,
  phase: PodPhase,
  statuses: readonly ContainerStatus[],
  initStatuses: readonly ContainerStatus[],
): ConditionState {
  const sidecars = (pod.spec.initContainers ?? []).filter(isSidecar);
  const { unknown, unready } = lacking(
    [...sidecars, ...pod.spec.containers],
    [...initStatuses, ...statuses],
    (status) => status.ready,
  );
  if (phase === "Succeeded" && unknown.length === 0) return { status: "False", reason: "PodCompleted" };
  if (phase === "Failed") return { status: "False", reason: "PodFailed" };
  if (unknown.length === 0 && unready.length === 0) return { status: "True" };
  return { status: "False", reason: "ContainersNotReady", message: lackMessage("unready", unknown, unready) };
}

/**
 * Computes the Ready condition: the containers must be ready, and the conditions of all readiness gates must be true
 * (GeneratePodReadyCondition).
 */
function readyOf(pod: Pod, containersReady: ConditionState): ConditionState {
  if (containersReady.status !== "True") return containersReady;
  const closed = (pod.spec.readinessGates ?? []).flatMap(({ conditionType }) => {
    const status = findCondition(pod.status?.conditions, conditionType)?.status;
    if (status === "True") return [];
    return status === undefined
      ? `corresponding condition of pod readiness gate "${conditionType}" does not exist.`
      : `the status of pod readiness gate "${conditionType}" is not "True", but ${status}`;
  });
  if (closed.length === 0) return { status: "True" };
  return { status: "False", reason: "ReadinessGatesNotReady", message: closed.join(", ") };
}

/**
 * Computes the Initialized condition: every init container must have succeeded, and every sidecar must have started
 * (GeneratePodInitializedCondition).
 */
function initializedOf(
  pod: Pod,
  phase: PodPhase,
  statuses: readonly ContainerStatus[],
  initStatuses: readonly ContainerStatus[],
  before: readonly Condition[] | undefined,
): ConditionState {
  const containers = pod.spec.initContainers ?? [];
  if (containers.length === 0) return { status: "True" };
  const { unknown, unready } = lacking(containers, initStatuses, (status, container) =>
    isSidecar(container) ? status.started === true : status.state?.terminated?.exitCode === 0,
  );
  if (phase === "Succeeded" && unknown.length === 0) return { status: "True", reason: "PodCompleted" };
  // Main containers start only after the initialization.
  if (hasAnyStarted(statuses) || (unknown.length === 0 && unready.length === 0)) return { status: "True" };
  // A pod stays initialized when its init containers run again.
  if (findCondition(before, "Initialized")?.status === "True") return { status: "True" };
  return { status: "False", reason: "ContainersNotInitialized", message: lackMessage("incomplete", unknown, unready) };
}

/** Whether a main container runs or has ever run (pkg/kubelet/container/helpers.go, HasAnyRegularContainerStarted). */
export function hasAnyStarted(mains: readonly ContainerStatus[]): boolean {
  return mains.some(
    ({ state, lastState }) =>
      state?.running !== undefined || state?.terminated !== undefined || lastState?.terminated !== undefined,
  );
}

function lacking(
  containers: readonly Container[],
  statuses: readonly ContainerStatus[],
  isGood: (status: ContainerStatus, container: Container) => boolean,
): { readonly unknown: readonly string[]; readonly unready: readonly string[] } {
  const unknown: string[] = [];
  const unready: string[] = [];
  for (const container of containers) {
    const status = statuses.find(({ name }) => name === container.name);
    if (status === undefined) unknown.push(container.name);
    else if (!isGood(status, container)) unready.push(container.name);
  }
  return { unknown, unready };
}

function lackMessage(what: string, unknown: readonly string[], unready: readonly string[]): string {
  const parts: string[] = [];
  if (unknown.length > 0) parts.push(`containers with unknown status: [${unknown.join(" ")}]`);
  if (unready.length > 0) parts.push(`containers with ${what} status: [${unready.join(" ")}]`);
  return parts.join(", ");
}
