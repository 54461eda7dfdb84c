import { findCondition, isConditionTrue } from "../../../../../models/machinery/conditions.ts";
import type {
  ContainerStateTerminated,
  ContainerStatus,
  Pod,
  Time,
} from "../../../../../models/machinery/kinds/index.ts";
import { isPodTerminating, isSidecar } from "../../../../../models/machinery/pods.ts";
import type { Age, Cell, TableRow } from "./table.ts";

/** The cells of a pod (kubernetes pkg/printers/internalversion/printers.go, printPod). */
export function podCells(pod: Pod, age: Age): readonly Cell[] {
  const { spec, status = {} } = pod;
  const { ready, reason, restarts } = summaryOf(pod);
  const total = spec.containers.length + (spec.initContainers ?? []).filter(isSidecar).length;
  const gates = spec.readinessGates ?? [];
  const open = gates.filter(({ conditionType }) => isConditionTrue(status.conditions, conditionType)).length;
  const isRecent = restarts.count > 0 && restarts.last !== "";
  return [
    `${ready}/${total}`,
    reason,
    isRecent ? `${restarts.count} (${age(restarts.last)} ago)` : `${restarts.count}`,
    status.podIPs?.[0]?.ip || "<none>",
    spec.nodeName || "<none>",
    status.nominatedNodeName || "<none>",
    gates.length === 0 ? "<none>" : `${open}/${gates.length}`,
  ];
}

const COMPLETED = { type: "Completed", status: "True" };

/**
 * Returns the table row's `Completed` condition for a pod that has succeeded or failed. kubectl uses it to hide
 * completed pods on request.
 */
export function podConditions({ status }: Pod): TableRow["conditions"] {
  if (status?.phase === "Succeeded")
    return [{ ...COMPLETED, reason: "Succeeded", message: "The pod has completed successfully." }];
  if (status?.phase === "Failed") return [{ ...COMPLETED, reason: "Failed", message: "The pod failed." }];
  return undefined;
}

interface Restarts {
  readonly count: number;
  /** The time of the last restart. Empty if there was no restart, or its time is unknown. */
  readonly last: Time;
}

const NO_RESTARTS: Restarts = { count: 0, last: "" };

function added({ count, last }: Restarts, { restartCount, lastState }: ContainerStatus): Restarts {
  const finishedAt = lastState?.terminated?.finishedAt ?? "";
  return { count: count + restartCount, last: finishedAt > last ? finishedAt : last };
}

interface Summary {
  readonly ready: number;
  /** The text of the column `Status`. */
  readonly reason: string;
  readonly restarts: Restarts;
}

function summaryOf(pod: Pod): Summary {
  const { metadata, status = {} } = pod;
  const isGated = findCondition(status.conditions, "PodScheduled")?.reason === "SchedulingGated";
  const phase = isGated ? "SchedulingGated" : status.reason || (status.phase ?? "");
  const before = initialization(pod);
  const isInitialized = before.reason === null || isConditionTrue(status.conditions, "Initialized");
  const main = isInitialized ? running(pod, before.reason ?? phase, before.ofSidecars) : null;
  const isLost = metadata.deletionTimestamp !== undefined && status.reason === "NodeLost";
  return {
    ready: before.ready + (main?.ready ?? 0),
    reason: isLost ? "Unknown" : isPodTerminating(pod) ? "Terminating" : (main?.reason ?? before.reason ?? phase),
    restarts: main?.restarts ?? before.restarts,
  };
}

/**
 * Summarizes a pod's init containers, up to the first one that has not finished. The returned `reason` is null if all
 * have finished.
 */
function initialization({ spec, status = {} }: Pod) {
  const sidecars = new Set((spec.initContainers ?? []).filter(isSidecar).map(({ name }) => name));
  let restarts = NO_RESTARTS;
  let ofSidecars = NO_RESTARTS;
  let ready = 0;
  for (const [i, container] of (status.initContainerStatuses ?? []).entries()) {
    const { name, state, started } = container;
    restarts = added(restarts, container);
    if (sidecars.has(name)) ofSidecars = added(ofSidecars, container);
    if (state?.terminated?.exitCode === 0) continue;
    if (sidecars.has(name) && started === true) {
      if (container.ready) ready++;
      continue;
    }
    const waiting = state?.waiting?.reason ?? "";
    const why =
      state?.terminated !== undefined
        ? ending(state.terminated)
        : waiting !== "" && waiting !== "PodInitializing"
          ? waiting
          : `${i}/${spec.initContainers?.length ?? 0}`;
    return { restarts, ofSidecars, ready, reason: `Init:${why}` };
  }
  return { restarts, ofSidecars, ready, reason: null };
}

/**
 * Summarizes a pod's regular containers. If several give a reason for the status, the first container's reason wins.
 */
function running({ status = {} }: Pod, phase: string, ofSidecars: Restarts): Summary {
  let reason = phase;
  let failure = "";
  let restarts = ofSidecars;
  let ready = 0;
  for (const container of (status.containerStatuses ?? []).toReversed()) {
    const { state } = container;
    restarts = added(restarts, container);
    if (state?.waiting?.reason) reason = state.waiting.reason;
    else if (state?.terminated !== undefined) {
      reason = ending(state.terminated);
      if (state.terminated.exitCode !== 0) failure = reason;
    } else if (container.ready && state?.running !== undefined) ready++;
  }
  if (reason !== "Completed") return { ready, reason, restarts };
  const isRunning = ready > 0 && isConditionTrue(status.conditions, "Ready");
  return { ready, reason: isRunning ? "Running" : failure || (ready > 0 ? "NotReady" : reason), restarts };
}

function ending({ reason, exitCode, signal }: ContainerStateTerminated & { readonly signal?: number }): string {
  return reason || (signal ? `Signal:${signal}` : `ExitCode:${exitCode}`);
}
