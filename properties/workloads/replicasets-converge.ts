import type { ReplicaSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Stored } from "../cluster/ledger.ts";
import { isDeleting, isReady, isTerminal } from "../cluster/objects.ts";
import type { Exemptions } from "../exemptions/index.ts";
import { isObserved, podsOf, watchConvergence, whyNotAllReady, whyNotObserved } from "./converging.ts";

export const replicaSetsConverge: ClusterProperty = {
  id: "workloads/replicasets-converge",
  kind: "eventually",
  components: "cluster",
  summary: "Each ReplicaSet has its pods, all of them ready, and its status says so.",
  source:
    'kubernetes concepts, ReplicaSet: "A ReplicaSet\'s purpose is to maintain a stable set of replica Pods running at any given time"; Anvil, eventually stable reconciliation',
  monitor: (context) => watchConvergence(context, "replicasets", whyPending),
};

/**
 * Returns why a ReplicaSet has not converged, or null. The function reads no selector, so it also works for a
 * ReplicationController.
 */
export function whyPending(exemptions: Exemptions, stored: Stored<ReplicaSet>): string | null {
  const { key, object: set } = stored;
  if (exemptions.ofPreemption(set) !== null) return null;
  const pods = podsOf(exemptions.ledger, set.metadata.uid ?? "").filter(({ object }) => !isTerminal(object));
  const { replicas = 1 } = set.spec;
  const wanted = exemptions.ofCreation(stored) === null ? replicas : Math.min(replicas, pods.length);
  const demanded = pods.filter(({ object }) => exemptions.ofPod(object) === null);
  const isRight = pods.length === wanted && demanded.every(({ object }) => isReady(object) && !isDeleting(object));
  if (!isRight)
    return whyNotAllReady(
      `${set.kind} ${key}`,
      [...demanded, ...pods.filter((pod) => !demanded.includes(pod))],
      wanted,
    );
  if (exemptions.isStatusLate(stored)) return null;
  const { replicas: told = 0, readyReplicas: ready = 0 } = set.status ?? {};
  // A program that crashes again and again is ready in between.
  const readyMax = pods.filter(({ object }) => object.spec.nodeName !== undefined).length;
  if (!isObserved(set)) return whyNotObserved(stored);
  if (told !== wanted || ready < demanded.length || ready > Math.max(readyMax, demanded.length))
    return `the status of ${set.kind} ${key} says ${told} replicas, ${ready} ready, but there are ${wanted}`;
  return null;
}
