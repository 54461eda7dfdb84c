import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isNotFound } from "../../../models/machinery/status.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, isDeleting, isTerminal, keyOf, uidOf, versionOf } from "../../cluster/objects.ts";
import { isOutOfService } from "../../cluster/tolerations.ts";
import type { View } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { Absences } from "./absences.ts";
import { type ExpectedAction, expectInTime } from "./expected-actions.ts";
import { readinessOf } from "./node-health.ts";

const CONTROLLER = "pod-garbage-collector";

export const podGcTakesWhatIsDue: ClusterProperty = {
  id: "workloads/lifecycle/pod-gc-takes-what-is-due",
  kind: "always",
  components: ["pod-garbage-collector"],
  summary:
    "The pod garbage collector fails and removes, in time, exactly the pods of nodes that are gone, terminating pods that no kubelet will end, and the oldest finished pods above its threshold.",
  source: "kubernetes concepts, Pod Lifecycle, Garbage collection of Pods; pkg/controller/podgc/gc_controller.go, gc",
  monitor: eachSession((session) => {
    const quarantineUs = session.setting(CONTROLLER, "quarantineUs", 40_000_000);
    const threshold = session.setting<number>(CONTROLLER, "terminatedThreshold", 12_500);
    const periodUs = session.setting(CONTROLLER, "periodUs", 20_000_000);
    const absences = new Absences(session, CONTROLLER, quarantineUs + periodUs);
    let nodeChanges = 0;
    session.onSeen<Node>("nodes", (_name, before, after) => {
      if (before === undefined || after === undefined) nodeChanges++;
    });

    /**
     * The informers' contents when each sync chose its pods, which is after it had read the missing nodes from the API.
     */
    const chosenIn = new WeakMap<Sync, View>();
    session.checkRequests(CONTROLLER, (request, sync) => {
      if (request.resource !== "pods") return null;
      const view = chosenIn.getOrInsert(sync, session.view);
      const key = keyOfRequest(request);
      const pod = view.get<Pod>("pods", key);
      if (pod === undefined) return `collects pod ${key}, which it has not seen`;
      const { nodeName = "" } = pod.spec;
      const isOrphan = isNotFound(sync.answerTo("get", "nodes", nodeName));
      const missedUs = absences.missedUs(nodeName);
      if (!isStranded(view, pod) && !isSurplus(view, pod, threshold)) {
        if (!isOrphan) return `collects pod ${key}, which is neither orphaned, nor stranded, nor above the threshold`;
        if (missedUs < quarantineUs)
          return `collects pod ${key} ${Math.round(missedUs / 1_000)} ms after its node went`;
      }
      return whyImproper(session, request, sync, isOrphan);
    });
    expectInTime(session, CONTROLLER, ["nodes", "pods"], function* (): Iterable<ExpectedAction> {
      const { view } = session;
      const pods = view.all<Pod>("pods").filter((pod) => !isRemoved(pod));
      for (const pod of pods) {
        const { nodeName = "" } = pod.spec;
        const node = view.get<Node>("nodes", nodeName);
        // The API may have shown the collector a node that its informer never shows. The quarantine then begins again.
        const absence = `${nodeChanges} ${session.ledger.lastChanges("nodes").get(nodeName)?.revision}`;
        const version = `${uidOf(pod)} ${node === undefined ? absence : versionOf(node)}`;
        if (isStranded(view, pod))
          yield { what: `removed the terminating pod ${keyOf(pod)}`, version, withinUs: periodUs };
        else if (nodeName !== "" && node === undefined)
          yield {
            what: `removed pod ${keyOf(pod)}, whose node is gone`,
            version,
            withinUs: quarantineUs + 2 * periodUs,
          };
      }
      const finished = pods.filter(isTerminal);
      if (threshold === 0 || finished.length <= threshold) return;
      const what = `reduced ${finished.length} finished pods to ${threshold}`;
      yield { what, version: finished.map(uidOf).join(), withinUs: periodUs };
    });
  }),
};

/** Whether a pod has terminated and been deleted without a grace period, so that only finalizers keep it. */
function isRemoved(pod: Pod): boolean {
  return isTerminal(pod) && pod.metadata.deletionGracePeriodSeconds === 0;
}

/**
 * Whether a pod is being deleted and no kubelet will finish that: it has no node, or its node is not ready and out of
 * service.
 */
function isStranded(view: View, pod: Pod): boolean {
  const { nodeName = "" } = pod.spec;
  if (!isDeleting(pod) || nodeName === "") return isDeleting(pod);
  const node = view.get<Node>("nodes", nodeName);
  return node !== undefined && readinessOf(node) !== "True" && isOutOfService(node);
}

/**
 * Whether a terminated pod may be collected, because at least `threshold` other terminated pods may stay in its place.
 * Evicted pods are collected first, then older ones.
 */
function isSurplus(view: View, pod: Pod, threshold: number): boolean {
  if (threshold === 0 || !isTerminal(pod)) return false;
  const rank = ({ status, metadata }: Pod) => `${status?.reason === "Evicted" ? 0 : 1} ${metadata.creationTimestamp}`;
  const later = view.all<Pod>("pods").filter((other) => other !== pod && isTerminal(other) && rank(other) >= rank(pod));
  return later.length >= threshold;
}

/**
 * Describes what is wrong with the way in which the pod garbage collector fails or deletes a pod, or returns null. It
 * must mark a pod as failed before deleting it, so that controllers that count pods see its end. Only the loss of the
 * pod's node counts as a disruption.
 */
function whyImproper({ view }: LeaderSession, request: ApiRequest, sync: Sync, isOrphan: boolean): string | null {
  const key = keyOfRequest(request);
  const cached = view.get<Pod>("pods", key);
  if (request.verb === "patch") {
    const { status } = request.patch as Partial<Pod>;
    if (cached !== undefined && isTerminal(cached)) return `marks pod ${key} as failed, which has already finished`;
    const isDisrupted = conditionOf(status?.conditions, "DisruptionTarget")?.reason === "DeletionByPodGC";
    if (isDisrupted === isOrphan) return null;
    return `marks pod ${key} as failed ${isOrphan ? "without" : "with"} the condition DisruptionTarget`;
  }
  if (request.verb !== "delete") return null;
  if (request.options.gracePeriodSeconds !== 0) return `collects pod ${key} with a grace period`;
  const hasEnded = [cached, sync.told<Pod>("pods", key)].some((pod) => pod !== undefined && isTerminal(pod));
  return hasEnded ? null : `removes pod ${key} before it has marked it as failed`;
}
