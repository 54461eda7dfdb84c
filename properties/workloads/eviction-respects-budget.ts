import type { DisruptionConfig } from "../../models/controllers/disruption/types.ts";
import type { Pod, PodDisruptionBudget } from "../../models/machinery/kinds/index.ts";
import type { Revision } from "../../models/store/types.ts";
import { callLedgerOf, isDryRun, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import type { Change, ClusterLedger } from "../cluster/ledger.ts";
import {
  isDeleting,
  isReady,
  isTerminal,
  isTrue,
  joinKey,
  microsOf,
  namespaceOf,
  selects,
} from "../cluster/objects.ts";
import { leadersOf } from "../controllers/leaders.ts";

/**
 * Checks that each eviction uses up one disruption that a budget allows, so that evictions never leave fewer healthy
 * pods than the budget requires, as far as the API knows. A budget may allow evictions only by a status of its latest
 * generation, and only as many as there are healthy pods beyond the required ones. It cannot know of a node that has
 * just been lost.
 */
export const evictionRespectsBudget: ClusterProperty = {
  id: "workloads/eviction-respects-budget",
  kind: "always",
  components: ["apiserver"],
  summary:
    "Each eviction uses up one that a disruption budget allows, and the budget remembers it until the pod is gone.",
  source:
    "kubernetes pkg/registry/core/pod/storage/eviction.go, checkAndDecrement; pkg/controller/disruption/disruption.go, updatePdbStatus, buildDisruptedPodMap; kubernetes#82149, #34546",
  monitor(context) {
    const calls = callLedgerOf(context);
    const mayForget = followForgettable(context);
    calls.ledger.on<PodDisruptionBudget>("poddisruptionbudgets", (change) => {
      if (change.after !== null) check(context, calls.ledger, change, (name) => mayForget(change.beforeRevision, name));
    });
    /** When the pod of each name was created. */
    const created = new Map<string, Revision>();
    calls.ledger.on<Pod>("pods", ({ key, before, after, revision }) => {
      if (after === null) created.delete(key);
      else if (before?.metadata.uid !== after.metadata.uid) created.set(key, revision);
    });
    calls.listen({
      resources: ["pods"],
      answered({ from, request, sentAt }, response) {
        if (request.verb !== "create" || request.subresource !== "eviction" || isDryRun(request)) return;
        if (response.kind === "status" && response.status.status !== "Success") return;
        const stored = calls.ledger.get<Pod>("pods", keyOfRequest(request));
        if (stored === undefined || isDeleting(stored.object) || isTerminal(stored.object)) return;
        // The evicted pod is gone, and this is its successor.
        if ((created.get(stored.key) ?? 0) > sentAt) return;
        context.violate(`the eviction of pod ${stored.key} by ${from} is granted, but the pod is not deleted`, {
          uid: stored.object.metadata.uid,
        });
      },
    });
    return leadersOf(context).with(calls.with());
  },
};

/**
 * Returns a function that says whether the disruption controller had a reason to drop a pod from the `disruptedPods` of
 * the budget at a revision: its cache lacked the pod, which it then does not count as healthy either, or the timeout
 * was over by its clock (buildDisruptedPodMap).
 */
function followForgettable(context: ClusterContext): (revision: Revision, name: string) => boolean {
  const forgettable = new Set<string>();
  leadersOf(context).listen("disruption", {
    requested({ key, config }, { view, wall }) {
      const budget = view.get<PodDisruptionBudget>("poddisruptionbudgets", key);
      if (budget === undefined) return;
      const { deletionTimeoutUs } = config as DisruptionConfig;
      for (const [name, at] of Object.entries(budget.status?.disruptedPods ?? {})) {
        const pod = view.get<Pod>("pods", joinKey(budget.metadata.namespace, name));
        const isUnseen = pod === undefined || isDeleting(pod) || !selects(budget.spec.selector, pod.metadata.labels);
        if (isUnseen || microsOf(at) + deletionTimeoutUs <= wall)
          forgettable.add(`${budget.metadata.resourceVersion} ${name}`);
      }
    },
  });
  return (revision, name) => forgettable.has(`${revision} ${name}`);
}

function check(
  context: ClusterContext,
  ledger: ClusterLedger,
  { key, before, after }: Change<PodDisruptionBudget>,
  mayForget: (pod: string) => boolean,
): void {
  const status = after!.status;
  if (status === undefined) return;
  const { disruptionsAllowed: allowed = 0, currentHealthy: healthy = 0, desiredHealthy: desired = 0 } = status;
  const say = (what: string) => context.violate(`budget ${key} ${what}`, { allowed, healthy, desired });
  if (allowed < 0) say(`allows ${allowed} disruptions`);
  else if (allowed > Math.max(0, healthy - desired))
    say(`allows ${allowed} disruptions, but has ${healthy} healthy pods and needs ${desired}`);
  const old = before?.status;
  if (old === undefined || before?.metadata.uid !== after!.metadata.uid) return;
  const was = old.disruptedPods ?? {};
  const is = status.disruptedPods ?? {};
  const taken = Object.keys(is).filter((name) => was[name] === undefined);
  if (taken.length > 0) {
    if ((old.observedGeneration ?? 0) < (before!.metadata.generation ?? 0))
      say(
        `lets ${taken[0]} be evicted by a status for generation ${old.observedGeneration}, but is at generation ${before!.metadata.generation}`,
      );
    else if (allowed !== (old.disruptionsAllowed ?? 0) - taken.length)
      say(`lets ${taken[0]} be evicted, but allows ${allowed} more evictions after ${old.disruptionsAllowed}`);
    else if (allowed === 0 && isTrue(status.conditions, "DisruptionAllowed"))
      say(`lets ${taken[0]} use up its last disruption, but keeps the condition DisruptionAllowed`);
    return;
  }
  for (const name of Object.keys(was)) {
    if (is[name] !== undefined) continue;
    const pod = ledger.get<Pod>("pods", joinKey(namespaceOf(key), name))?.object;
    const counts =
      pod !== undefined && !isDeleting(pod) && isReady(pod) && selects(after!.spec.selector, pod.metadata.labels);
    if (counts && !mayForget(name)) say(`forgets that ${name} was evicted, but the pod still exists`);
  }
}
