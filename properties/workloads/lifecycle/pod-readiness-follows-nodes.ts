import type { Micros } from "../../../models/kernel/index.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isSuccess } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isReady, keyOf, uidOf } from "../../cluster/objects.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { expectInTime } from "./expected-actions.ts";
import { NODE_LIFECYCLE, type NodeHealth, nodeHealthOf, type Readiness, readinessOf } from "./node-health.ts";

/**
 * Checks that pods are marked as not ready when their node fails or stops sending heartbeats, and never on a healthy
 * node. `workloads/lost-nodes-have-no-ready-pods` covers nodes that become Unknown without the controller getting a
 * response that says so.
 */
export const podReadinessFollowsNodes: ClusterProperty = {
  id: "workloads/lifecycle/pod-readiness-follows-nodes",
  kind: "always",
  components: ["node-lifecycle"],
  summary:
    "Pods are marked as not ready when their node fails or falls silent, or a new leader finds it so; not again while it stays so, and those of healthy nodes never.",
  source:
    "kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, monitorNodeHealth, processPod; kubernetes#112733",
  monitor: eachSession((session) => {
    const health = nodeHealthOf(session);
    const hasCause = followCauses(session, health);
    session.checkRequests(NODE_LIFECYCLE, (request, sync) => {
      if (request.verb !== "update" || request.resource !== "pods") return null;
      const pod = request.object as Pod;
      const { nodeName = "" } = pod.spec;
      if (isReady(pod)) return `writes the status of pod ${keyOf(pod)} on ${nodeName}, and leaves it ready`;
      if (!sync.isFirstRequest) return null;
      const marks = `marks pod ${keyOf(pod)} as not ready, but its node ${nodeName}`;
      if (!health.mayBe(nodeName, "False", "Unknown")) return `${marks} is ready`;
      return sync.isRetry || hasCause(nodeName) ? null : `${marks} has not changed, and has no new pod`;
    });
    const unmarked = followUnmarkedPods(session, health);
    expectInTime(session, NODE_LIFECYCLE, ["nodes", "pods"], function* () {
      if (unmarked.size === 0 || health.mayBeFullDisruption()) return;
      for (const [key, { nodeName, cause, attempt }] of unmarked) {
        if (cause !== null && !isSuccess(cause.answerTo("update", "nodes", nodeName))) continue;
        if (isSuccess(attempt?.answerTo("update", "pods", key) ?? null)) continue;
        const what = `marked pod ${key} of the failed node ${nodeName} as not ready`;
        yield { what, version: health.changes, withinUs: health.periodUs };
      }
    });
  }),
};

const STATES: readonly Readiness[] = ["True", "False", "Unknown", "none"];

/**
 * Returns a function that says whether something has recently happened to a node that allows the controller to mark its
 * pods as not ready.
 */
function followCauses(session: LeaderSession, health: NodeHealth): (node: string) => boolean {
  /**
   * For each node, when the informers last showed a pod newly bound to it, or the node itself as new. Either may make
   * the node lifecycle controller mark the node's pods as not ready.
   */
  const changedAt = new Map<string, Micros>();
  session.onSeen<Pod>("pods", (_key, before, after) => {
    const nodeName = after?.spec.nodeName;
    if (nodeName !== undefined && before?.spec.nodeName !== nodeName) changedAt.set(nodeName, session.awakeUs);
  });
  session.onSeen("nodes", (name, before, after) => {
    if (before?.metadata.uid !== after?.metadata.uid) changedAt.set(name, session.awakeUs);
  });
  // An answer may lead to more work, long after its cause.
  let isBusy = true;
  let busyAt = 0;
  session.onStep(() => {
    if (isBusy) busyAt = session.awakeUs;
    isBusy = !session.isIdle(NODE_LIFECYCLE);
  });
  return (node) =>
    busyAt === session.awakeUs ||
    session.awakeUs - (changedAt.get(node) ?? 0) <= 2 * health.periodUs ||
    STATES.filter((state) => health.mayBe(node, state)).length > 1 ||
    !health.knowsZones(node) ||
    health.mayBeFullDisruption();
}

/**
 * A pod that the controller has not yet marked as not ready: it was ready when its node failed, and has been ready
 * since.
 */
interface Unmarked {
  readonly nodeName: string;
  /**
   * The sync that sets the node to Unknown, which counts only if it succeeds. Null if the informer has shown the
   * failure.
   */
  readonly cause: Sync | null;
  /** The last sync that has tried to mark the pod. */
  attempt?: Sync;
}

/**
 * Tracks the pods, by key, that the controller still has to mark as not ready. A kubelet may make a pod ready again
 * after it was marked; such a pod has to be marked again only after the next failure of its node.
 */
function followUnmarkedPods(session: LeaderSession, health: NodeHealth): ReadonlyMap<string, Unmarked> {
  const unmarked = new Map<string, Unmarked>();
  const fail = (nodeName: string, cause: Sync | null) => {
    for (const pod of session.view.all<Pod>("pods"))
      if (pod.spec.nodeName === nodeName && isReady(pod)) unmarked.set(keyOf(pod), { nodeName, cause });
  };
  const readySince = new Map<string, Micros>();
  session.onSeen<Node>("nodes", (name, before, after) => {
    const was = before && readinessOf(before);
    const is = after && readinessOf(after);
    if (is === "True" && was !== is) readySince.set(name, session.awakeUs);
    const isSame = before !== undefined && after !== undefined && uidOf(before) === uidOf(after);
    if (isSame && (is === "Unknown" || (is === "False" && was === is))) return;
    for (const [key, { nodeName }] of unmarked) if (nodeName === name) unmarked.delete(key);
    // The controller does not notice a node that is ready only between two of its looks.
    const wasNoticed = was === "True" && session.awakeUs - readySince.get(name)! > 2 * health.periodUs;
    // The controller is rarely idle here: it begins to taint the node in the same step.
    if (is === "False" && wasNoticed && session.controller(NODE_LIFECYCLE)?.hasFailures === false) fail(name, null);
  });
  session.onSeen<Pod>("pods", (key, before, after) => {
    if (!before || !after || uidOf(before) !== uidOf(after) || !isReady(after)) unmarked.delete(key);
  });
  let hasStarted = false;
  session.onStep(() => {
    if (hasStarted || session.controller(NODE_LIFECYCLE)?.hasStarted !== true) return;
    hasStarted = true;
    for (const node of session.view.all<Node>("nodes"))
      if (readinessOf(node) === "False" || readinessOf(node) === "Unknown") fail(node.metadata.name, null);
  });
  session.checkRequests(NODE_LIFECYCLE, (request, sync) => {
    if (request.verb !== "update") return null;
    const pod = request.resource === "pods" ? unmarked.get(keyOf(request.object)) : undefined;
    if (pod !== undefined && !isSuccess(pod.attempt?.answerTo("update", "pods", keyOf(request.object)) ?? null))
      pod.attempt = sync;
    if (request.resource === "nodes") fail(request.name, sync);
    return null;
  });
  return unmarked;
}
