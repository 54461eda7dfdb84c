import { copyWith, type Micros } from "../kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../machinery/api.ts";
import { createRequest, patchRequest } from "../machinery/client/requests.ts";
import { findCondition } from "../machinery/conditions.ts";
import { deepEqual } from "../machinery/equality.ts";
import type { Condition, Json, Node, NodeStatus } from "../machinery/kinds/index.ts";
import { mergePatchBetween } from "../machinery/patch.ts";
import { isAlreadyExists, isNotFound, isSuccess } from "../machinery/status.ts";
import { timeOf } from "../machinery/time.ts";
import { HOSTNAME_LABEL, OS_LABEL } from "../machinery/well-known.ts";
import { note } from "./notes.ts";
import type { KubeletTurn } from "./turn.ts";
import { volumesInUse } from "./volumes.ts";

/** The scheduled task that computes the node's status, or retries a failed registration. */
export const NODE_DUE = "node";

/**
 * The scheduled task that checks the runtime's health. It is only used if node status updates, which also check the
 * runtime, are too infrequent.
 */
export const RUNTIME_DUE = "runtime";

export type NodeTag = { readonly what: "node"; readonly verb: "create" | "labels" | "status" };

const RETRY_US = 100_000;
const RETRY_MAX_US = 7_000_000;
const RUNTIME_CHECK_MIN_US = 100_000;

/** Registers the node; once that is done, reports its status (kubernetes pkg/kubelet/kubelet_node_status.go). */
export function syncNode(turn: KubeletTurn): void {
  turn.due(NODE_DUE, turn.now + turn.config.nodeStatusUpdateUs);
  checkRuntime(turn, turn.config.nodeStatusUpdateUs);
  updatePodCIDR(turn);
  if (turn.state.node.isBusy) return;
  if (turn.state.node.isRegistered) reportStatus(turn);
  else register(turn);
}

/** Asks the runtime for its status if it has been silent for a while (kubelet.go, updateRuntimeUp). */
function checkRuntime(turn: KubeletTurn, periodUs: Micros): void {
  if (turn.now - turn.state.runtime.heardNow < periodUs / 2) return;
  turn.ask("", "", { kind: "status" });
}

/**
 * Checks the runtime's health periodically. The real kubelet does this in a separate loop, so a healthy runtime never
 * counts as down (kubelet.go, Run). Here node status updates also check the runtime, with gaps of up to one and a half
 * periods, so the separate loop runs only if such a gap is too long.
 */
export function watchRuntime(turn: KubeletTurn): void {
  const { nodeStatusUpdateUs, runtimeDownUs } = turn.config;
  if (1.5 * nodeStatusUpdateUs <= runtimeDownUs) return;
  const periodUs = Math.max(RUNTIME_CHECK_MIN_US, Math.floor(runtimeDownUs / 2));
  turn.due(RUNTIME_DUE, turn.now + periodUs);
  checkRuntime(turn, periodUs);
}

/** Sends the node's pod CIDR to the runtime, if the runtime has a different one (kubelet_network.go, updatePodCIDR). */
export function updatePodCIDR(turn: KubeletTurn): void {
  const podCIDR = turn.ownNode?.spec?.podCIDR ?? "";
  if (podCIDR === "" || podCIDR === turn.state.runtime.podCIDR || !turn.state.runtime.isSynced) return;
  if (turn.isCalling("updateRuntimeConfig")) return;
  turn.note(note.networkTold);
  turn.ask("", podCIDR, { kind: "updateRuntimeConfig", podCIDR });
}

/**
 * Records that the runtime has accepted a pod CIDR. If it is the first one, the kubelet updates the node's status at
 * once (kubelet.go, fastStatusUpdateOnce).
 */
export function networkUpdated(turn: KubeletTurn, podCIDR: string): void {
  const isFirst = turn.state.runtime.podCIDR === "";
  turn.editRuntime().podCIDR = podCIDR;
  if (isFirst) turn.due(NODE_DUE, turn.now + 1);
}

/** Creates the Node object (registerWithAPIServer). */
function register(turn: KubeletTurn): void {
  const { node: name, registerWithTaints, podCIDR } = turn.config;
  const object: Node = {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: nodeLabels(turn) },
    spec: {
      ...(podCIDR === "" ? {} : { podCIDR, podCIDRs: [podCIDR] }),
      ...(registerWithTaints.length === 0 ? {} : { taints: registerWithTaints }),
    },
    status: nodeStatus(turn),
  };
  ask(turn, "create", createRequest(object));
}

function ask(turn: KubeletTurn, verb: NodeTag["verb"], request: ApiRequest): void {
  turn.state.node = copyWith(turn.state.node, { isBusy: true });
  turn.api.call(request, { what: "node", verb } satisfies NodeTag);
}

function nodeLabels(turn: KubeletTurn): Readonly<Record<string, string>> {
  return { [HOSTNAME_LABEL]: turn.config.node, [OS_LABEL]: "linux", ...turn.config.labels };
}

/** Writes the node's status when it has changed, and otherwise every five minutes (tryUpdateNodeStatus). */
function reportStatus(turn: KubeletTurn): void {
  const { nodeStatusReportUs, node: name } = turn.config;
  const known = turn.ownNode?.status;
  const status = nodeStatus(turn);
  const isOverdue = turn.state.node.reportedNow < 0 || turn.now - turn.state.node.reportedNow >= nodeStatusReportUs;
  if (!isOverdue && known !== undefined && !hasChanged(known, status)) {
    turn.note(note.nodeUnchanged);
    return;
  }
  const patch = { status } as unknown as Json;
  ask(turn, "status", patchRequest("nodes", "", name, patch, { type: "strategic", subresource: "status" }));
}

/**
 * Whether the newly computed node status differs from the known one in anything but heartbeat times
 * (nodeStatusHasChanged).
 */
function hasChanged(known: NodeStatus, status: NodeStatus): boolean {
  for (const field of ["capacity", "allocatable", "addresses", "nodeInfo"] as const)
    if (!deepEqual(known[field], status[field])) return true;
  if (status.volumesInUse !== undefined && !deepEqual(known.volumesInUse, status.volumesInUse)) return true;
  return (status.conditions ?? []).some((condition) => {
    const old = findCondition(known.conditions, condition.type);
    return old?.status !== condition.status || old.reason !== condition.reason;
  });
}

/** The node's resources, addresses, software and conditions (pkg/kubelet/nodestatus/setters.go). */
function nodeStatus(turn: KubeletTurn): NodeStatus {
  const { capacity, allocatable, address, node, nodeInfo } = turn.config;
  const inUse = volumesInUse(turn);
  return {
    capacity,
    allocatable,
    addresses: [
      { type: "InternalIP", address },
      { type: "Hostname", address: node },
    ],
    conditions: nodeConditions(turn),
    ...(nodeInfo === undefined ? {} : { nodeInfo }),
    ...(inUse === undefined ? {} : { volumesInUse: inUse }),
  };
}

function nodeConditions(turn: KubeletTurn): readonly Condition[] {
  const { memoryPressure } = turn.state.node;
  const known = turn.ownNode?.status?.conditions;
  const now = timeOf(turn.wall);
  const conditionOf = (type: string, status: "True" | "False", reason: string, message: string): Condition => {
    const old = findCondition(known, type);
    const since = old?.status === status ? (old.lastTransitionTime ?? now) : now;
    return { type, status, lastHeartbeatTime: now, lastTransitionTime: since, reason, message };
  };
  const down = runtimeTrouble(turn);
  return [
    memoryPressure
      ? conditionOf(
          "MemoryPressure",
          "True",
          "KubeletHasInsufficientMemory",
          "kubelet has insufficient memory available",
        )
      : conditionOf("MemoryPressure", "False", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"),
    conditionOf("DiskPressure", "False", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
    conditionOf("PIDPressure", "False", "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
    down === null
      ? conditionOf("Ready", "True", "KubeletReady", "kubelet is posting ready status")
      : conditionOf("Ready", "False", "KubeletNotReady", down),
  ];
}

/**
 * Returns the runtime or network error that makes the node not ready, or null (pkg/kubelet/runtime.go, runtimeErrors
 * and networkErrors).
 */
function runtimeTrouble(turn: KubeletTurn): string | null {
  if (turn.state.runtime.incarnation === -1) return "container runtime status check may not have completed yet";
  if (turn.now - turn.state.runtime.heardNow > turn.config.runtimeDownUs) {
    turn.note(note.runtimeDown);
    return "container runtime is down";
  }
  if (turn.state.runtime.podCIDR !== "") return null;
  turn.note(note.networkNotReady);
  return "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized";
}

export function nodeAnswered(turn: KubeletTurn, { verb }: NodeTag, response: ApiResponse | null): void {
  turn.state.node = copyWith(turn.state.node, { isBusy: false });
  if (verb === "create") registered(turn, response);
  else if (verb === "labels") labelled(turn, response);
  else reported(turn, response);
}

function registered(turn: KubeletTurn, response: ApiResponse | null): void {
  if (isSuccess(response)) {
    turn.note(note.nodeRegistered);
    endRegistration(turn);
  } else if (isAlreadyExists(response)) {
    turn.note(note.nodeFound);
    reconcileLabels(turn);
  } else retry(turn);
}

/**
 * Restores the kubelet's labels on a Node object that already exists. The Node keeps its spec (updateDefaultLabels).
 */
function reconcileLabels(turn: KubeletTurn): void {
  const labels = nodeLabels(turn);
  const known = turn.ownNode?.metadata.labels;
  if (known !== undefined && mergePatchBetween(known, { ...known, ...labels }) === null) endRegistration(turn);
  else ask(turn, "labels", patchRequest("nodes", "", turn.config.node, { metadata: { labels } }, { type: "merge" }));
}

function labelled(turn: KubeletTurn, response: ApiResponse | null): void {
  if (isSuccess(response)) endRegistration(turn);
  else retry(turn);
}

function endRegistration(turn: KubeletTurn): void {
  turn.state.node = copyWith(turn.state.node, { isRegistered: true, failures: 0 });
  reportStatus(turn);
}

function retry(turn: KubeletTurn): void {
  const { failures } = turn.state.node;
  turn.state.node = copyWith(turn.state.node, { failures: failures + 1 });
  turn.due(NODE_DUE, turn.now + Math.min(RETRY_MAX_US, RETRY_US * 2 ** Math.min(failures, 10)));
}

/**
 * Handles the response to a write of the node's status. A failed write is retried at the next status update. A Node
 * that was deleted is not created again.
 */
function reported(turn: KubeletTurn, response: ApiResponse | null): void {
  if (isSuccess(response)) {
    turn.note(note.nodeReported);
    turn.state.node = copyWith(turn.state.node, { reportedNow: turn.now });
  } else {
    if (isNotFound(response)) turn.note(note.nodeGone);
    turn.state.node = copyWith(turn.state.node, { reportedNow: -1 });
  }
}
