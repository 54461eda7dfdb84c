import type { Deployment, ReplicaSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { templateOf } from "../cluster/desired.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { isDeleting, isReady, same, uidOf } from "../cluster/objects.ts";
import type { Exemptions } from "../exemptions/index.ts";
import { isObserved, watchConvergence, whyNotObserved, whyNotReady } from "./converging.ts";

/**
 * Checks that each Deployment eventually has all of its replicas in the ReplicaSet of its template. Paused Deployments
 * are exempt. A rollout whose new pods are blocked must still go as far as it can.
 */
export const deploymentsConverge: ClusterProperty = {
  id: "workloads/deployments-converge",
  kind: "eventually",
  components: "cluster",
  summary:
    "Each Deployment has all replicas in the ReplicaSet of its template and none in others, and its status says so.",
  source:
    "kubernetes pkg/controller/deployment/util, DeploymentComplete: all replicas updated, no old ones, all available; kubernetes#29735",
  monitor: (context) => watchConvergence(context, "deployments", whyPending),
};

function whyPending(exemptions: Exemptions, stored: Stored<Deployment>): string | null {
  const { key, object } = stored;
  const { ledger } = exemptions;
  if (object.spec.paused === true || (exemptions.ofCreation(stored) ?? exemptions.ofPreemption(object)) !== null)
    return null;
  const what = `Deployment ${key}`;
  const wanted = object.spec.replicas ?? 1;
  const sets = [...ledger.controlledBy<ReplicaSet>(object.metadata.uid ?? "", "replicasets")];
  const current = sets.filter(({ object: set }) =>
    same(templateOf(set.spec.template), templateOf(object.spec.template)),
  );
  if (current.length === 0) return `${what} has no ReplicaSet of its template`;
  const now = current[0]!;
  const old = sets.find((set) => set !== now && (set.object.spec.replicas ?? 1) > 0);
  const isBlocked = exemptions.ofWorkload(stored) !== null;
  // Recreate removes the old pods before it creates new ones, whether those can run or not.
  if (old !== undefined && isBlocked && object.spec.strategy?.type !== "Recreate") {
    const total = sets.reduce((sum, set) => sum + (set.object.spec.replicas ?? 1), 0);
    return total < wanted
      ? `${what} wants ${wanted} replicas, but its ReplicaSets have ${total}`
      : whyNotObserved(stored);
  }
  if (old !== undefined && !current.includes(old))
    return `${what} still has ReplicaSet ${old.key} with ${old.object.spec.replicas} replicas`;
  const replicas = current.reduce((sum, set) => sum + (set.object.spec.replicas ?? 1), 0);
  if (replicas !== wanted) return `${what} wants ${wanted} replicas, but its ReplicaSet ${now.key} has ${replicas}`;
  const { status } = object;
  if (isBlocked || !isObserved(object)) return whyNotObserved(stored);
  const available = status?.availableReplicas ?? 0;
  if (available !== wanted || (status?.updatedReplicas ?? 0) !== wanted || (status?.replicas ?? 0) !== wanted)
    return `${what} has ${available} of ${wanted} available${example(ledger, sets)}`;
  return null;
}

function example(ledger: ClusterLedger, sets: readonly Stored<ReplicaSet>[]): string {
  const pods = sets.flatMap((set) => ledger.podsOf(uidOf(set.object)));
  const pod = pods.find(({ object }) => isDeleting(object) || !isReady(object));
  return pod === undefined ? "" : `: ${whyNotReady(pod)}`;
}
