/** Sets the taints of unhealthy nodes (kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go). */
import type { ApiResponse } from "../../machinery/api.ts";
import { getRequest, patchRequest } from "../../machinery/client/requests.ts";
import type { Json, Node, Taint } from "../../machinery/kinds/index.ts";
import { isConflict, isNotFound, isSuccess, objectOf } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import {
  DISK_PRESSURE_TAINT,
  MEMORY_PRESSURE_TAINT,
  NETWORK_UNAVAILABLE_TAINT,
  NOT_READY_TAINT as NOT_READY,
  PID_PRESSURE_TAINT,
  UNREACHABLE_TAINT as UNREACHABLE,
  UNSCHEDULABLE_TAINT as UNSCHEDULABLE,
} from "../../machinery/well-known.ts";
import { DONE, type Outcome } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { note } from "./notes.ts";
import type { NodeLifecycleTask, NodeTurn, Ready, TaintChange } from "./types.ts";

const NOT_READY_TAINT: Taint = Object.freeze({ key: NOT_READY, effect: "NoExecute" });
const UNREACHABLE_TAINT: Taint = Object.freeze({ key: UNREACHABLE, effect: "NoExecute" });

/**
 * Returns the NoExecute taint for a Ready status (not-ready for False, unreachable for Unknown), and the opposite
 * taint. A node must not have both.
 */
export function evictionTaints(ready: Exclude<Ready, "True">): { readonly taint: Taint; readonly opposite: Taint } {
  if (ready === "False") return { taint: NOT_READY_TAINT, opposite: UNREACHABLE_TAINT };
  return { taint: UNREACHABLE_TAINT, opposite: NOT_READY_TAINT };
}

export function hasTaint(node: Node, { key, effect }: Taint): boolean {
  return node.spec?.taints?.some((taint) => taint.key === key && taint.effect === effect) === true;
}

/**
 * Returns the change that removes both eviction taints from a healthy node, or null if it has neither
 * (markNodeAsReachable).
 */
export function wellChange(node: Node): TaintChange | null {
  const remove = [UNREACHABLE_TAINT, NOT_READY_TAINT].filter((taint) => hasTaint(node, taint));
  return remove.length === 0 ? null : { add: [], remove };
}

/** The key of the NoSchedule taint for each node condition and status (nodeConditionToTaintKeyStatusMap). */
const CONDITION_TAINTS: readonly (readonly [type: string, status: string, key: string])[] = [
  ["Ready", "False", NOT_READY],
  ["Ready", "Unknown", UNREACHABLE],
  ["MemoryPressure", "True", MEMORY_PRESSURE_TAINT],
  ["DiskPressure", "True", DISK_PRESSURE_TAINT],
  ["NetworkUnavailable", "True", NETWORK_UNAVAILABLE_TAINT],
  ["PIDPressure", "True", PID_PRESSURE_TAINT],
];

const CONDITION_KEYS: readonly string[] = [...CONDITION_TAINTS.map(([, , key]) => key), UNSCHEDULABLE];

/**
 * Returns the change that makes a node's NoSchedule taints match its conditions and `spec.unschedulable`, including the
 * removal of such taints that no longer apply. Returns null if none is needed (doNoScheduleTaintingPass).
 */
export function conditionChange(node: Node): TaintChange | null {
  const wanted: Taint[] = [];
  for (const { type, status } of node.status?.conditions ?? [])
    for (const [ofType, ofStatus, key] of CONDITION_TAINTS)
      if (type === ofType && status === ofStatus) wanted.push({ key, effect: "NoSchedule" });
  if (node.spec?.unschedulable === true) wanted.push({ key: UNSCHEDULABLE, effect: "NoSchedule" });
  const add = wanted.filter((taint) => !hasTaint(node, taint));
  const remove = (node.spec?.taints ?? []).filter(
    ({ key, effect }) =>
      effect === "NoSchedule" && CONDITION_KEYS.includes(key) && !wanted.some((taint) => taint.key === key),
  );
  return add.length + remove.length === 0 ? null : { add, remove };
}

/**
 * Patches the taints of a node (controller_utils.go, SwapNodeControllerTaint). The patch replaces the whole list, so it
 * includes the resourceVersion: "our Patch request will set RV to check for conflicts over .spec.taints".
 */
export function changeTaints(turn: NodeTurn, node: Node, change: TaintChange, tries = 1): Outcome<NodeLifecycleTask> {
  const kept = (node.spec?.taints ?? []).filter(
    (taint) => !change.remove.some(({ key, effect }) => key === taint.key && effect === taint.effect),
  );
  const now = timeOf(turn.wall);
  const added = change.add.filter((taint) => !hasTaint(node, taint)).map((taint) => ({ ...taint, timeAdded: now }));
  if (added.length === 0 && kept.length === (node.spec?.taints ?? []).length) return DONE;
  const taints = [...kept, ...added];
  const patch = {
    metadata: { resourceVersion: node.metadata.resourceVersion ?? "" },
    spec: { taints: taints.length === 0 ? null : taints },
  } as unknown as Json;
  return {
    kind: "call",
    request: patchRequest("nodes", "", node.metadata.name, patch),
    task: { step: "patch", node: node.metadata.name, change, tries },
  };
}

/**
 * The maximum number of attempts to patch a node's taints (controller_utils.go, UpdateTaintBackoff). The real
 * controller waits 0.1 to 0.2 s between attempts.
 */
const TRIES_MAX = 5;

/**
 * Handles the responses while a node's taints are patched. After a conflict, rereads the node and patches it again
 * immediately (AddOrUpdateTaintOnNode, RetryOnConflict).
 */
export function taintsAnswered(
  turn: NodeTurn,
  task: Extract<NodeLifecycleTask, { readonly step: "patch" | "read" }>,
  response: ApiResponse | null,
): Outcome<NodeLifecycleTask> {
  if (isNotFound(response)) return DONE;
  if (task.step === "read") {
    const node = objectOf<Node>(response);
    return node === null ? retry(errorOf(response)) : changeTaints(turn, node, task.change, task.tries);
  }
  if (isSuccess(response)) return DONE;
  if (!isConflict(response) || task.tries === TRIES_MAX) return retry(errorOf(response));
  const request = getRequest("nodes", "", task.node);
  return { kind: "call", request, task: { ...task, step: "read", tries: task.tries + 1 } };
}

/**
 * Applies the taint change that `changeOf` computes for a node. Used to correct the taints for its conditions, and to
 * remove the eviction taints from a healthy node.
 */
export function reconcileTaints(
  turn: NodeTurn,
  name: string,
  changeOf: (node: Node) => TaintChange | null,
): Outcome<NodeLifecycleTask> {
  const node = turn.view<Node>("nodes").get("", name);
  const change = node === null ? null : changeOf(node);
  if (node === null || change === null) return DONE;
  turn.note(changeOf === wellChange ? note.untainted : note.conditionTaints);
  return changeTaints(turn, node, change);
}
