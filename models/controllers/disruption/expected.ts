/**
 * Computes the number of pods on which a budget is based (kubernetes pkg/controller/disruption/disruption.go,
 * getExpectedPodCount).
 */

import { scaledValue } from "../../machinery/int-or-string.ts";
import type {
  Deployment,
  KubeObject,
  OwnerReference,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  StatefulSet,
} from "../../machinery/kinds/index.ts";
import { controllerOf, valueAt } from "../../machinery/meta.ts";
import { DEFINITIONS } from "../../machinery/resources.ts";
import { mappingOf } from "../shared/mapping.ts";
import { note } from "./notes.ts";
import type { DisruptionTurn } from "./types.ts";

export interface Expected {
  readonly expected: number;
  readonly desired: number;
}

/**
 * Computes the number of pods that a disruption budget expects. Returns an error message if the number cannot be
 * determined; the budget then allows no disruption.
 */
export function expectedPods(
  turn: DisruptionTurn,
  budget: PodDisruptionBudget,
  pods: readonly Pod[],
): Expected | string {
  const { minAvailable, maxUnavailable } = budget.spec;
  if (maxUnavailable !== undefined) {
    const expected = expectedScale(turn, pods);
    if (typeof expected === "string") return expected;
    return { expected, desired: Math.max(0, expected - scaledValue(maxUnavailable, expected, true)) };
  }
  if (typeof minAvailable === "string") {
    const expected = expectedScale(turn, pods);
    if (typeof expected === "string") return expected;
    return { expected, desired: scaledValue(minAvailable, expected, true) };
  }
  // A budget without a limit expects no pods, and so allows no disruption.
  if (minAvailable === undefined) return { expected: 0, desired: 0 };
  turn.note(note.byCount);
  return { expected: pods.length, desired: minAvailable };
}

/** Adds up the sizes of the controllers of the pods. Pods without a controller do not count (getExpectedScale). */
function expectedScale(turn: DisruptionTurn, pods: readonly Pod[]): number | string {
  turn.note(note.byScale);
  const scales = new Map<string, number>();
  for (const pod of pods) {
    const controller = controllerOf(pod);
    if (controller === null) continue;
    const scale = scaleOf(turn, pod, controller);
    if (scale === null) {
      turn.note(note.noController);
      return `found no controllers for pod "${pod.metadata.name}"`;
    }
    scales.set(scale.uid, scale.replicas);
  }
  return [...scales.values()].reduce((sum, replicas) => sum + replicas, 0);
}

interface ControllerScale {
  readonly uid: string;
  readonly replicas: number;
}

/**
 * Returns the desired replica count of a pod's controller. For a ReplicaSet that a Deployment owns, returns that of the
 * Deployment.
 */
function scaleOf(turn: DisruptionTurn, pod: Pod, reference: OwnerReference): ControllerScale | null {
  const namespace = pod.metadata.namespace ?? "";
  switch (reference.kind) {
    case "ReplicaSet": {
      const set = turn.view<ReplicaSet>("replicasets").get(namespace, reference.name);
      if (set === null || set.metadata.uid !== reference.uid) return null;
      const owner = controllerOf(set);
      if (owner?.kind !== "Deployment") return { uid: reference.uid, replicas: set.spec.replicas ?? 1 };
      const deployment = turn.view<Deployment>("deployments").get(namespace, owner.name);
      if (deployment === null || deployment.metadata.uid !== owner.uid) return null;
      return { uid: owner.uid, replicas: deployment.spec.replicas ?? 1 };
    }
    case "StatefulSet": {
      const set = turn.view<StatefulSet>("statefulsets").get(namespace, reference.name);
      if (set === null || set.metadata.uid !== reference.uid) return null;
      return { uid: reference.uid, replicas: set.spec.replicas ?? 1 };
    }
    default:
      return discoveredScale(turn, namespace, reference);
  }
}

interface Definition extends KubeObject {
  readonly spec?: {
    readonly versions?: readonly {
      readonly subresources?: { readonly scale?: { readonly specReplicasPath: string } };
    }[];
  };
}

/** The size of a ReplicationController, or of a custom resource with the subresource `scale` (getScaleController). */
function discoveredScale(turn: DisruptionTurn, namespace: string, reference: OwnerReference): ControllerScale | null {
  const resource = turn.discovery === undefined ? null : mappingOf(turn, reference);
  if (resource === null) return null;
  const versions = turn.view<Definition>(DEFINITIONS).byKey(resource.name)?.spec?.versions ?? [];
  const scale = versions.find(({ subresources }) => subresources?.scale !== undefined)?.subresources?.scale;
  const path = resource.name === "replicationcontrollers" ? ".spec.replicas" : scale?.specReplicasPath;
  if (path === undefined) return null;
  const owner = turn.view(resource.name).get(resource.namespaced ? namespace : "", reference.name);
  if (owner?.metadata.uid !== reference.uid) return null;
  return { uid: reference.uid, replicas: Number(valueAt(owner, path) ?? 0) };
}
