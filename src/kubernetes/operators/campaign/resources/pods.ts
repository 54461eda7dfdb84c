/** A workload in which a pod is lost, for an operator that creates or watches pods. */
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { keyFor, keyOf, splitKey } from "../../../../../models/machinery/meta.ts";
import { hasBuiltInController, idOf, keyOfId } from "../objects.ts";
import type { Step } from "../scenario.ts";
import type { ResourceWorkload } from "./index.ts";
import { AT_ONCE } from "./steps.ts";

/**
 * Returns a workload that deletes one of the pods after the creations, as an eviction would. Returns none without pods.
 *
 * @param creations a workload that only creates objects
 * @param pods the keys of the pods that run because of those objects. A `*` stands for the generated part of a name
 */
export function podLossWorkloads(
  { name, steps }: ResourceWorkload,
  pods: readonly string[],
): readonly ResourceWorkload[] {
  const [key] = pods.toSorted();
  if (key === undefined) return [];
  const [namespace, pod] = splitKey(key);
  const loss: Step = { kind: "delete", ...AT_ONCE, resource: "pods", namespace, name: pod, wait: true };
  return [{ name: `${name && `${name}, `}pod ${pod} is deleted`, steps: [...steps, loss] }];
}

export function deletesPod(step: Step): boolean {
  return step.kind === "delete" && step.resource === "pods";
}

/**
 * Whether a step has deleted a pod that a built-in controller owns, and therefore replaces.
 *
 * @param lost the pods whose deletion has begun since the step, including those that the operator has deleted
 */
export function deletesDerivedPod(step: Step, lost: readonly KubeObject[]): boolean {
  if (step.kind !== "delete" || !deletesPod(step)) return false;
  const key = keyFor(step.namespace, step.name);
  const pod = lost.find((one) => keyOf(one) === key || keyOfId(idOf("pods", one)) === key);
  return pod !== undefined && hasBuiltInController(pod);
}
