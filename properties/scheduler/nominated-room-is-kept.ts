import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { subMap } from "../cluster/ledger.ts";
import { uidOf } from "../cluster/objects.ts";
import { type Decided, decisionsOf, evidenceOf, informed } from "./decisions.ts";
import { naiveRefusals, onNode, priorityOf, refusalsBeside, waitsForNode } from "./feasible.ts";

interface Nomination {
  readonly pod: Pod;
  readonly node: string;
  readonly incarnation: number;
}

const NOBODY: ReadonlyMap<string, readonly Pod[]> = new Map();

/**
 * The names of the events (notes) by which a scheduler reports that a preemption has failed, that it has become the
 * leader, or that it has exited. After any of them, the property forgets that scheduler's earlier nominations.
 */
const ENDS = ["scheduler/preemption-failed", "scheduler/leads", "scheduler/exited"];

/**
 * Checks that the room freed for a nominated pod is not given to a less important pod, from the moment of the
 * preemption decision. If such a pod took the room, it would be preempted next.
 */
export const nominatedRoomIsKept: ClusterProperty = {
  id: "scheduler/nominated-room-is-kept",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "Room that was made for a pod goes only to more important pods.",
  source:
    "kubernetes concepts, Pod Priority and Preemption; pkg/scheduler/framework/runtime/framework.go, RunFilterPluginsWithNominatedPods; kubernetes#72124, #93505",
  monitor(context) {
    const decisions = decisionsOf(context);
    /** Nominations by scheduler and UID. */
    const nominations = new Map<string, Map<Uid, Nomination>>();
    decisions.listen((decided) => {
      const { process, pod, decision } = decided;
      const own = subMap(nominations, process.id);
      forgetSettled(own, decided);
      own.delete(uidOf(pod));
      if (decision.node !== "") {
        const robbed = [...own.values()].find((nomination) => isRobbed(nomination, decided));
        if (robbed !== undefined)
          context.violate(
            `${decided.name} of priority ${priorityOf(pod)} takes the room on ${decision.node} from the nominated pod ${robbed.pod.metadata.name} of priority ${priorityOf(robbed.pod)}`,
            evidenceOf(decided),
          );
      } else if (decision.nominated !== "") {
        // Pods of lower priority lose their nomination to this node.
        for (const [uid, other] of own)
          if (other.node === decision.nominated && priorityOf(other.pod) < priorityOf(pod)) own.delete(uid);
        own.set(uidOf(pod), { pod, node: decision.nominated, incarnation: process.incarnation });
      }
    });
    return decisions.with({
      concerns: { changes: [], messages: [], notes: ENDS },
      onNote: ({ id }, name) => {
        if (ENDS.includes(name)) nominations.delete(id);
      },
    });
  },
};

/**
 * Stops tracking the nominations of pods that are bound or deleted, or whose status now names another nominated node or
 * none.
 */
function forgetSettled(own: Map<Uid, Nomination>, { process, state }: Decided): void {
  if (own.size === 0) return;
  const waiting = new Map<Uid, Pod>();
  for (const [, pod] of informed<Pod>(state, "pods")) if (waitsForNode(pod)) waiting.set(uidOf(pod), pod);
  for (const [uid, nomination] of own) {
    const now = waiting.get(uid);
    if (now === undefined || nomination.incarnation !== process.incarnation) own.delete(uid);
    else if (now.metadata.resourceVersion !== nomination.pod.metadata.resourceVersion) {
      const said = now.status?.nominatedNodeName ?? "";
      const before = nomination.pod.status?.nominatedNodeName ?? "";
      if (said === nomination.node || (said === "" && before === "")) own.set(uid, { ...nomination, pod: now });
      else own.delete(uid);
    }
  }
}

/**
 * Whether a decision gives a pod the room of a nominated pod: the pod fits on the node only because the nominated pod
 * is not there yet.
 */
function isRobbed({ pod: other, node: nominated }: Nomination, { pod, node, known }: Decided): boolean {
  if (node?.metadata.name !== nominated || priorityOf(other) < priorityOf(pod)) return false;
  if (naiveRefusals({ ...known, nominated: NOBODY }, pod, node).length > 0) return false;
  return refusalsBeside(known, [onNode(other, nominated)], pod, node).length > 0;
}
