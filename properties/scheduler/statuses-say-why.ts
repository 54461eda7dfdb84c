import { mapEntries, mapGet } from "../../models/kernel/index.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { conditionOf, uidOf } from "../cluster/objects.ts";
import { checkDecisions, type Decided } from "./decisions.ts";
import { namesNodes } from "./filters-are-exact.ts";
import { claimKeys } from "./naive/storage.ts";
import { type StatusPatch, statusPatchIn } from "./status-patches.ts";
import { mayPreempt } from "./victims.ts";

/**
 * Checks that, after a failed scheduling attempt, the pod's status gives the reason and the nominated node. The
 * property looks at the status in the scheduler's informer, with the patch that the scheduler sends applied to it.
 */
export const statusesSayWhy: ClusterProperty = {
  id: "scheduler/statuses-say-why",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "After a failed attempt, the status of the pod gives the reason, and the node that is kept for it or none.",
  source:
    "kubernetes pkg/scheduler/schedule_one.go, handleSchedulingFailure and updatePod; kubernetes#72124; pkg/scheduler/framework/preemption/preemption.go, Preempt",
  monitor: (context) =>
    checkDecisions(context, (decided) => {
      const wrong = decided.decision.node === "" ? whatIsWrong(decided) : null;
      return wrong && `${decided.name} gets no node, but ${wrong}`;
    }),
};

function whatIsWrong(decided: Decided): string | null {
  const { state, name, decision } = decided;
  const pod = cachedObject(state, "pods", name) as Pod | null;
  if (pod === null || uidOf(pod) !== uidOf(decided.pod)) return null;
  const patch = newPatchOf(decided);
  const condition = conditionOf([...(patch?.conditions ?? []), ...(pod.status?.conditions ?? [])], "PodScheduled");
  const reason = decided.isError ? "SchedulerError" : "Unschedulable";
  if (condition?.status !== "False" || condition.reason !== reason || condition.message !== decision.message)
    return `its condition PodScheduled does not say ${reason}: ${decision.message}`;
  const kept = mapGet(state.queue.nominator.byPod, uidOf(pod))?.node;
  if (decision.nominated !== "" && (pod.spec.nodeName ?? "") === "" && kept !== decision.nominated)
    return `its room on ${decision.nominated} is not kept until its status says so`;
  const before = pod.status?.nominatedNodeName ?? "";
  const after = patch?.nominated ?? before;
  const expected = expectedNominations(decided, before);
  if (expected.includes(after)) return null;
  return `its status has the wrong ${describeMismatch("nominatedNodeName", expected[0], after)}`;
}

/** The patch of the pod's status that was sent in the step of the decision. */
function newPatchOf({ state, pod, nowUs }: Decided): StatusPatch | undefined {
  return mapEntries(state.api.calls)
    .filter(([, { deadline }]) => deadline === nowUs + state.apiConfig.requestTimeoutUs)
    .flatMap(([, { request }]) => statusPatchIn(request) ?? [])
    .findLast(({ uid }) => uid === uidOf(pod));
}

/**
 * Returns the acceptable values of a pod's nominated node after a failed attempt, where `before` is the previous value.
 * A pod that has searched for victims in vain loses its nomination; a pod that has not searched keeps it.
 */
function expectedNominations(decided: Decided, before: string): readonly string[] {
  const { decision, known, pod } = decided;
  if (decision.nominated !== "") return [decision.nominated];
  if (before === "" || decided.isError || known.cluster.nodes.length === 0) return [""];
  const hasLooked = mayPreempt(decided);
  if (hasLooked === false) return [before];
  // A PreFilter may have ended the cycle before the search, because of a claim or of node names.
  return hasLooked === null || claimKeys(pod).length > 0 || namesNodes(pod) ? ["", before] : [""];
}
