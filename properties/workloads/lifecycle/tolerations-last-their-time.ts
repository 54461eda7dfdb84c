import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Node, Pod, Uid } from "../../../models/machinery/kinds/index.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, keyOf, same, uidOf, versionOf } from "../../cluster/objects.ts";
import { evictingTaints, FOR_EVER, isMarkedByTaint, toleratedUs } from "../../cluster/tolerations.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { expectInTime } from "./expected-actions.ts";

const CONTROLLER = "taint-eviction";

/** An uninterrupted period in which a pod has been under NoExecute taints that it does not tolerate indefinitely. */
interface Exposure {
  readonly sinceUs: Micros;
  /**
   * The shortest `tolerationSeconds`, in microseconds, that has applied to the pod during this period under NoExecute
   * taints.
   */
  readonly shortestUs: Micros;
}

/**
 * Checks that a pod under a NoExecute taint is evicted exactly when its toleration ends. The time counts from the first
 * taint, so that it continues when `unreachable` replaces `not-ready`. A longer toleration that comes later need not
 * extend it (kubernetes#102993).
 */
export const tolerationsLastTheirTime: ClusterProperty = {
  id: "workloads/lifecycle/tolerations-last-their-time",
  kind: "always",
  components: ["taint-eviction"],
  summary: "A pod under a NoExecute taint is evicted when its toleration ends, not sooner and not later.",
  source:
    'kubernetes core/v1, Toleration.TolerationSeconds: "the period of time the toleration [...] tolerates the taint"; pkg/controller/tainteviction, processPodOnNode, addConditionAndDeletePod',
  monitor: eachSession((session) => {
    const exposures = new Map<Uid, Exposure>();
    /** By node and by pod: how often its NoExecute taints or its tolerations may have changed. */
    const changes = new Map<string, number>();
    const count = (key: string) => changes.set(key, (changes.get(key) ?? 0) + 1);
    const expose = (pod: Pod, tolerated: readonly Micros[]) => {
      const { sinceUs, shortestUs } = exposures.get(uidOf(pod)) ?? { sinceUs: session.nowUs, shortestUs: FOR_EVER };
      if (tolerated.at(-1) === FOR_EVER) exposures.delete(uidOf(pod));
      else exposures.set(uidOf(pod), { sinceUs, shortestUs: Math.min(shortestUs, ...tolerated) });
    };
    session.onSeen<Node>("nodes", (name, before, after) => {
      const versions = [...skipped<Node>(session, "nodes", name, before, after), after].map(evictingTaints);
      if (versions.every((taints) => same(taints, evictingTaints(before)))) return;
      count(name);
      for (const pod of session.view.all<Pod>("pods"))
        if (pod.spec.nodeName === name)
          expose(
            pod,
            versions.map((taints) => toleratedUs(pod, taints)),
          );
    });
    /**
     * The keys of pods that a relist has shown in place of a pod of the same name that was under a NoExecute taint, and
     * whose eviction may still be scheduled.
     */
    const successors = new Set<string>();
    session.onSeen<Pod>("pods", (key, before, after) => {
      if (after === undefined) successors.delete(key);
      else if (before && uidOf(before) !== uidOf(after) && exposures.has(uidOf(before))) successors.add(key);
      const taints = evictingTaints(session.view.get<Node>("nodes", after?.spec.nodeName ?? ""));
      if (after === undefined || taints.length === 0) return;
      const versions = [...skipped<Pod>(session, "pods", key, before, after), after];
      if (versions.some(({ spec }) => !same(spec.tolerations, before?.spec.tolerations))) count(key);
      expose(
        after,
        versions.map((pod) => toleratedUs(pod, taints)),
      );
    });
    session.checkRequests(CONTROLLER, (request, sync) => {
      // The controller may read a successor, to find out that it is another pod.
      const begins = sync.exchanges.length === (successors.has(keyOfRequest(request)) ? 1 : 0);
      return (begins ? whyEarly(session, request, exposures) : null) ?? whyImproper(request, sync);
    });
    expectInTime(session, CONTROLLER, ["nodes", "pods"], function* () {
      if (exposures.size === 0) return;
      for (const pod of session.view.all<Pod>("pods")) {
        const { nodeName = "" } = pod.spec;
        const withinUs = toleratedUs(pod, evictingTaints(session.view.get<Node>("nodes", nodeName)));
        if (withinUs === FOR_EVER || isDeleting(pod)) continue;
        const what = `evicted pod ${keyOf(pod)}, which tolerates the taints of ${nodeName} for ${withinUs / 1_000} ms`;
        yield { what, version: `${uidOf(pod)} ${changes.get(nodeName)} ${changes.get(keyOf(pod))}`, withinUs };
      }
    });
  }),
};

/** The versions of an object that an informer may have shown between these two, in one batch of events. */
function skipped<O extends Node | Pod>(
  { ledger }: LeaderSession,
  resource: string,
  key: string,
  before: O | undefined,
  after: O | undefined,
): readonly O[] {
  if (after === undefined) return [];
  const found: O[] = [];
  let change = ledger.changeUpTo(resource, key, versionOf(after) - 1);
  while (change?.after?.metadata.uid === uidOf(after) && change.revision > (before ? versionOf(before) : 0)) {
    found.push(change.after as O);
    change = ledger.changeUpTo(resource, key, change.revision - 1);
  }
  return found;
}

/**
 * Describes an eviction that begins before the pod's toleration has ended, or returns null. An eviction begins with its
 * first request, and the real controller does not stop it after that.
 */
function whyEarly(session: LeaderSession, request: ApiRequest, exposures: ReadonlyMap<Uid, Exposure>): string | null {
  const key = keyOfRequest(request);
  const pod = session.view.get<Pod>("pods", key);
  if (pod === undefined) return null;
  const exposure = exposures.get(uidOf(pod));
  if (exposure === undefined) return `begins to evict pod ${key}, which tolerates all taints of its node`;
  const passedUs = session.nowUs - exposure.sinceUs;
  if (passedUs >= exposure.shortestUs) return null;
  return `begins to evict pod ${key} after ${Math.round(passedUs / 1_000)} of the ${exposure.shortestUs / 1_000} ms that it tolerates`;
}

function whyImproper(request: ApiRequest, sync: Sync): string | null {
  const key = keyOfRequest(request);
  const meant = sync.view.get<Pod>("pods", key);
  const live = sync.told<Pod>("pods", key);
  if (meant === undefined || live === undefined) return null;
  if (uidOf(meant) !== uidOf(live)) return `evicts pod ${key} in the place of an earlier pod of that name`;
  if (request.verb !== "delete") return null;
  if (request.options.gracePeriodSeconds !== undefined) return `evicts pod ${key} without its own grace period`;
  return isMarkedByTaint(live) ? null : `evicts pod ${key} without the condition DisruptionTarget`;
}
