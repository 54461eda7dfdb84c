import type { ControllerRevision, DaemonSet, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isActive, isDeleting, isReady, isTerminal, phaseOf, same, uidOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { nodeOf } from "../one-daemon-pod-on-a-node.ts";
import { count, END_OF_TIME, wrongCount } from "./counts.ts";
import {
  daemonSetCounts,
  eligibilityOf,
  isSurplus,
  type Placements,
  placementsOf,
  updateBoundsOf,
} from "./daemonsets.ts";
import { checkIdle, type Idle, lateAvailability, unclaimed } from "./idle.ts";
import { hasRevision, historyLeft, REVISIONS, updateRevisionOf } from "./revisions.ts";

export const idleDaemonSetsAreDone: ClusterProperty = {
  id: "workloads/apps/idle-daemonsets-are-done",
  kind: "always",
  components: ["daemonset"],
  summary:
    "A DaemonSet for which no work is planned has a pod on each eligible node and no surplus one, can take no step of its update, and has a right status and history.",
  source: "kubernetes pkg/controller/daemon: syncDaemonSet and its event handlers; update.go, rollingUpdate",
  monitor(context) {
    /** The leaders that have seen a node change or go, or join the cluster after its pods. */
    const changed = new Set<LeaderSession>();
    leadersOf(context).watch(context, (leader) => {
      let hadStarted = false;
      leader.afterStep(() => {
        hadStarted ||= leader.controller("daemonset")?.hasStarted === true;
      });
      leader.onSeen<Node>("nodes", (name, before, after) => {
        const isChange =
          before === undefined
            ? hadStarted && leader.view.all<Pod>("pods").some((pod) => nodeOf(pod) === name)
            : after === undefined || !same(traitsOf(before), traitsOf(after));
        if (isChange) changed.add(leader);
      });
    });
    return checkIdle(context, "daemonset", ["pods", "nodes", REVISIONS], (idle) =>
      workLeft(idle, changed.has(idle.leader)),
    );
  },
};

function traitsOf({ metadata, spec }: Node): unknown {
  return [metadata.uid, metadata.labels, spec?.taints];
}

/**
 * Whether a DaemonSet's latest sync saw the current nodes, each as eligible as it is now. A change of a node triggers a
 * sync only if a pod must be created there, or a bound one deleted (daemon_controller.go, syncNodeUpdate). A sync
 * without a request cannot be observed, so its nodes are known only until a node changes, goes, or joins with a pod.
 */
function hasSeenTheNodes({ owner, view, latest }: Idle<DaemonSet>, hasNodeChanged: boolean): boolean {
  const nodesIn = (one: View) => one.all<Node>("nodes").map((node) => [uidOf(node), eligibilityOf(owner, node)]);
  return latest === undefined ? !hasNodeChanged : same(nodesIn(latest.view), nodesIn(view));
}

function workLeft(idle: Idle<DaemonSet>, hasNodeChanged: boolean): string | null {
  const { owner: set, view, wakeAt } = idle;
  const pods = view.membersOf<Pod>("pods", set);
  const placements = placementsOf(set, pods, view);
  const { surges } = updateBoundsOf(set, placements);
  const hasSeen = hasSeenTheNodes(idle, hasNodeChanged);
  for (const [node, { eligibility, pods: there }] of placements) {
    const isEmpty = hasSeen
      ? surges
        ? there.every(isDeleting)
        : there.length === 0
      : !pods.some((pod) => nodeOf(pod) === node);
    if (eligibility === "wanted" && isEmpty) return `${node} has no pod`;
    const bound = there.find((pod) => eligibility === "refused" && pod.spec.nodeName && !isDeleting(pod));
    if (bound !== undefined) return `pod ${bound.metadata.name} is surplus`;
  }
  if (!hasSeen) return null;
  const update = updateRevisionOf(set, view.membersOf<ControllerRevision>(REVISIONS, set));
  const {
    numberAvailable = 0,
    numberUnavailable = 0,
    ...counts
  } = daemonSetCounts(set, placements, update, END_OF_TIME);
  return (
    unclaimed(idle, "pods") ??
    wrongCount(set.status, { observedGeneration: set.metadata.generation ?? 0, ...counts }) ??
    (wakeAt === null ? wrongCount(set.status, { numberAvailable, numberUnavailable }) : null) ??
    lateResync(idle, placements) ??
    historyLeft(idle, pods) ??
    (update === undefined ? null : (deletionLeft(idle, placements, update) ?? updateLeft(idle, placements, update)))
  );
}

/**
 * Describes a DaemonSet's timer that is set too late for a pod that becomes available, or returns null. While a pod is
 * ready but not available, the controller syncs again `minReadySeconds` after each sync has ended.
 */
function lateResync(idle: Idle<DaemonSet>, placements: Placements): string | null {
  const { spec, status } = idle.owner;
  const firsts = [...placements.values()].flatMap(({ eligibility, pods }) =>
    eligibility === "wanted" ? pods.slice(0, 1) : [],
  );
  const moments = idle.latest?.moments;
  const syncUs = moments === undefined ? 0 : moments.at(-1)!.wall - moments[0]!.wall;
  return lateAvailability(
    idle,
    firsts.filter(isReady),
    status?.numberAvailable,
    (spec.minReadySeconds ?? 0) * 1_000_000 + syncUs,
  );
}

/**
 * Describes a pod that an idle DaemonSet should have deleted, if there is one. A failed pod may wait for its backoff
 * timer.
 */
function deletionLeft({ owner: set, wakeAt }: Idle<DaemonSet>, placements: Placements, update: ControllerRevision) {
  for (const { eligibility, pods } of placements.values())
    for (const pod of pods) {
      if (isDeleting(pod) || (eligibility === "unknown" && pod.spec.nodeName)) continue;
      if (isTerminal(pod) && phaseOf(pod) === "Failed" && wakeAt !== null) continue;
      if (isTerminal(pod)) return `pod ${pod.metadata.name} has ended`;
      if (isSurplus(set, placements, pod, update)) return `pod ${pod.metadata.name} is surplus`;
    }
  return null;
}

function updateLeft({ owner: set, wakeAt }: Idle<DaemonSet>, placements: Placements, update: ControllerRevision) {
  const { isRolling, surges, surge, unavailable } = updateBoundsOf(set, placements);
  const nodes = [...placements.values()]
    .filter(({ eligibility, pods }) => eligibility === "wanted" || pods.length > 0)
    .map(({ eligibility, pods }) => ({
      isWanted: eligibility === "wanted",
      live: pods.filter((pod) => !isDeleting(pod)),
    }));
  if (!isRolling) return null;
  // Only the first pod of an eligible node has a timer for its availability.
  const isAvailable = (pod: Pod, isFirst: boolean) =>
    isReady(pod) && ((set.spec.minReadySeconds ?? 0) === 0 || (isFirst && wakeAt === null));
  const firsts = new Set([...placements.values()].map((one) => (one.eligibility === "wanted" ? one.pods[0] : null)));
  const isServed = ({ live }: (typeof nodes)[number]) =>
    live.length === 1 && isAvailable(live[0]!, firsts.has(live[0]));
  const hasRoom = surges
    ? count(nodes, ({ live }) => live.length > 1) < surge
    : nodes.length - count(nodes, isServed) < unavailable;
  for (const { isWanted, live } of nodes) {
    const old = live.find((pod) => isActive(pod) && !hasRevision(set, pod, update));
    if (old === undefined || !isWanted) continue;
    // During a surge, an old pod that is not ready does not wait for its successor.
    const canReplace = (pod: Pod) => isAvailable(pod, false) || (surges && !isReady(old));
    const isReplaced = live.some((pod) => isActive(pod) && hasRevision(set, pod, update) && canReplace(pod));
    if (live.length === 1 ? hasRoom || !isReady(old) : isReplaced)
      return `pod ${old.metadata.name} is due for its update`;
  }
  return null;
}
