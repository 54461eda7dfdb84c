import type { Micros } from "../../../models/kernel/index.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isReady, keyOf, uidOf } from "../../cluster/objects.ts";
import { expectInTime } from "./duties.ts";
import { NODE_LIFECYCLE, type NodeHealth, nodeHealthOf, readinessOf } from "./node-health.ts";
import { isSuccess, type Sync } from "./sync.ts";
import { eachTerm, type Term } from "./terms.ts";

/** `workloads/lost-nodes-have-no-ready-pods` covers nodes that become Unknown without the controller being told so. */
export const podReadinessFollowsNodes: ClusterProperty = {
  id: "workloads/lifecycle/pod-readiness-follows-nodes",
  kind: "always",
  summary:
    "Pods are marked as not ready when their node fails or falls silent, or a new leader finds it so; those of healthy nodes never.",
  source:
    "kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, monitorNodeHealth, processPod; kubernetes#112733",
  monitor: eachTerm((term) => {
    const health = nodeHealthOf(term);
    term.judge(NODE_LIFECYCLE, (request, sync) => {
      if (request.verb !== "update" || request.resource !== "pods") return null;
      const pod = request.object as Pod;
      const { nodeName = "" } = pod.spec;
      if (isReady(pod)) return `writes the status of pod ${keyOf(pod)} on ${nodeName}, and leaves it ready`;
      if (!sync.isFirstRequest || health.mayBe(nodeName, "False", "Unknown")) return null;
      return `marks pod ${keyOf(pod)} as not ready, but its node ${nodeName} is ready`;
    });
    const unmarked = followUnmarkedPods(term, health);
    expectInTime(term, NODE_LIFECYCLE, ["nodes", "pods"], function* () {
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

/** A pod that was ready when its node failed, and has been ready since. */
interface Unmarked {
  readonly nodeName: string;
  /** The sync that makes the node Unknown, which counts only if it succeeds; null: the informer has shown the failure. */
  readonly cause: Sync | null;
  /** The last sync that has tried to mark the pod. */
  attempt?: Sync;
}

/** By key. A kubelet may make a pod ready again after it was marked. Only the next failure of its node changes that. */
function followUnmarkedPods(term: Term, health: NodeHealth): ReadonlyMap<string, Unmarked> {
  const unmarked = new Map<string, Unmarked>();
  const fail = (nodeName: string, cause: Sync | null) => {
    for (const pod of term.views.all<Pod>("pods"))
      if (pod.spec.nodeName === nodeName && isReady(pod)) unmarked.set(keyOf(pod), { nodeName, cause });
  };
  const readySince = new Map<string, Micros>();
  term.onSeen<Node>("nodes", (name, before, after) => {
    const [was, is] = [before && readinessOf(before), after && readinessOf(after)];
    if (is === "True" && was !== is) readySince.set(name, term.awakeUs);
    const isSame = before !== undefined && after !== undefined && uidOf(before) === uidOf(after);
    if (isSame && (is === "Unknown" || (is === "False" && was === is))) return;
    for (const [key, { nodeName }] of unmarked) if (nodeName === name) unmarked.delete(key);
    // The controller does not notice a node that is ready only between two of its looks.
    const wasNoticed = was === "True" && term.awakeUs - readySince.get(name)! > 2 * health.periodUs;
    // The controller is rarely idle here: it begins to taint the node in the same step.
    if (is === "False" && wasNoticed && term.slot(NODE_LIFECYCLE)?.queue.failures.size === 0) fail(name, null);
  });
  term.onSeen<Pod>("pods", (key, before, after) => {
    if (!before || !after || uidOf(before) !== uidOf(after) || !isReady(after)) unmarked.delete(key);
  });
  let hasStarted = false;
  term.onStep(() => {
    if (hasStarted || term.slot(NODE_LIFECYCLE)?.started !== true) return;
    hasStarted = true;
    for (const node of term.views.all<Node>("nodes"))
      if (readinessOf(node) === "False" || readinessOf(node) === "Unknown") fail(node.metadata.name, null);
  });
  term.judge(NODE_LIFECYCLE, (request, sync) => {
    if (request.verb !== "update") return null;
    const pod = request.resource === "pods" ? unmarked.get(keyOf(request.object)) : undefined;
    if (pod !== undefined && !isSuccess(pod.attempt?.answerTo("update", "pods", keyOf(request.object)) ?? null))
      pod.attempt = sync;
    if (request.resource === "nodes") fail(request.name, sync);
    return null;
  });
  return unmarked;
}
