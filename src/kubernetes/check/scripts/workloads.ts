/** The scripts of the incidents that target workloads. */
import { findCondition } from "../../../../models/machinery/conditions.ts";
import type { Deployment, KubeObject, Pod } from "../../../../models/machinery/kinds/index.ts";
import { isDeleting } from "../../../../models/machinery/meta.ts";
import { isPodReady } from "../../../../models/machinery/pods.ts";
import { attachedDisks, diskOnOtherNode } from "../../cluster/driver/disks.ts";
import { displayName, type ObjectName, objectNameOf } from "../../cluster/driver/names.ts";
import { podHealth } from "../../cluster/driver/status.ts";
import { podsOf, whyNotRunning } from "../../cluster/driver/workloads.ts";
import type { KubectlCommand } from "../../cluster/system/requests.ts";
import { containersOf } from "../application/selection.ts";
import { withBehaviourOf } from "../application/simulation.ts";
import type { AwaitedResource, BlockedOperation } from "../result.ts";
import { deletionOf, type Trial } from "../trial.ts";
import { after, attempt, type IncidentScript, type IncidentTarget, SECOND_MS } from "./steps.ts";

/** The fields of a Deployment, a StatefulSet or a DaemonSet that tell how far a rollout is. */
interface Rolled extends KubeObject {
  readonly spec: {
    readonly replicas?: number;
    readonly paused?: boolean;
    readonly updateStrategy?: { readonly type?: string; readonly rollingUpdate?: { readonly partition?: number } };
  };
  readonly status?: Readonly<Record<string, number | undefined>>;
}

/**
 * The number of times that a failing kubectl command is tried. Commands may fail while a control plane node is lost.
 */
const ATTEMPTS = 120;

export function podToKill(trial: Trial, { workload, pod }: IncidentTarget): Pod | undefined {
  const pods = podsOf(trial, workload!);
  return pods.find(({ metadata }) => metadata.name === pod) ?? pods[0];
}

export function* killPod(trial: Trial, target: IncidentTarget): IncidentScript {
  const pod = podToKill(trial, target);
  if (pod !== undefined) yield* deletePod(trial, pod);
}

function* deletePod(trial: Trial, pod: Pod): IncidentScript {
  trial.kubectl(deletionOf(objectNameOf(pod)));
  yield after(trial, SECOND_MS);
}

export function rollOut(image: string) {
  return function* (trial: Trial, target: IncidentTarget, blocked: BlockedOperation[]): IncidentScript {
    const workload = target.workload!;
    const by = displayName(workload);
    const block = (cause: Cause) => blocked.push({ operation: "rollout", what: `rollout of ${by}`, by, ...cause });
    let refusal = "";
    function* steps(): IncidentScript {
      const command = newImages(workload, current(trial, workload), image);
      for (let attempts = 0; attempts < ATTEMPTS && (attempts === 0 || refusal !== ""); attempts++) {
        const answer = trial.kubectl(command);
        yield () => answer() !== null;
        const response = answer()!;
        refusal = response.kind === "failed" ? response.status.message : "";
        yield after(trial, SECOND_MS);
      }
      if (refusal !== "") return;
      if (current(trial, workload).spec.updateStrategy?.type === "OnDelete") yield* replaceInTurn(trial, workload);
      yield () => hasArrived(current(trial, workload), image);
    }
    yield* attempt(steps(), () => block(whyRolloutWaits(trial, workload)));
    if (refusal !== "") block({ reason: refusal });
  };
}

/**
 * Rolls out a workload with the OnDelete strategy as a person would: deletes one pod at a time, and waits after each
 * until all pods are ready again.
 */
function* replaceInTurn(trial: Trial, workload: ObjectName): IncidentScript {
  const old = podsOf(trial, workload);
  for (const pod of old.toReversed()) {
    yield* deletePod(trial, pod);
    yield () =>
      podsOf(trial, workload).filter(
        (one) => one.metadata.uid !== pod.metadata.uid && !isDeleting(one) && isPodReady(one),
      ).length >= old.length;
  }
}

function resourceOf({ kind }: ObjectName): string {
  return `${kind.toLowerCase()}s`;
}

function current(trial: Trial, workload: ObjectName): Rolled {
  const { namespace, name } = workload;
  return trial
    .objects<Rolled>(resourceOf(workload))
    .find(({ metadata }) => metadata.namespace === namespace && metadata.name === name)!;
}

/**
 * Returns the kubectl patch that gives every container of a workload the new image. The containers keep their simulated
 * start and stop behaviour.
 */
function newImages(workload: ObjectName, object: KubeObject, image: string): KubectlCommand {
  const containers = containersOf(object).map((one) => ({ name: one.name, image: withBehaviourOf(one, image) }));
  const { namespace, name } = workload;
  const patch = { spec: { template: { spec: { containers } } } };
  return { kind: "patch", type: "strategic", resource: resourceOf(workload), namespace, name, patch };
}

/**
 * Returns whether a rollout is complete according to the workload's status: all pods that it replaces have the given
 * image.
 */
function hasArrived(object: Rolled, image: string): boolean {
  if (containersOf(object).some((container) => !container.image?.endsWith(image))) return false;
  const { kind, spec, status = {}, metadata } = object;
  const { observedGeneration = 0, updatedReplicas = 0, replicas = 0 } = status;
  if (observedGeneration < (metadata.generation ?? 0)) return false;
  if (kind === "DaemonSet") return (status["updatedNumberScheduled"] ?? 0) >= (status["desiredNumberScheduled"] ?? 0);
  const kept = spec.updateStrategy?.rollingUpdate?.partition ?? 0;
  return updatedReplicas + kept >= Math.max(replicas, spec.replicas ?? 1);
}

type Cause = Pick<BlockedOperation, "reason" | "waitsFor">;

export const PAUSED = "spec.paused is true";

function whyRolloutWaits(trial: Trial, workload: ObjectName): Cause {
  const object = current(trial, workload);
  if (object.spec.paused === true) return { reason: PAUSED };
  const reason = whyNotRunning(trial, object) ?? creationFailureOf(trial, workload) ?? "the new version never arrives";
  return { reason, ...awaitedBy(trial, workload) };
}

/**
 * Returns the API server's reason for rejecting the pods of a Deployment, or null if there is none or the workload is
 * not a Deployment.
 */
export function creationFailureOf(trial: Trial, { kind, namespace, name }: ObjectName): string | null {
  const found = trial
    .objects<Deployment>("deployments")
    .find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  return kind === "Deployment" ? (findCondition(found?.status?.conditions, "ReplicaFailure")?.message ?? null) : null;
}

/** Returns the resource that a workload's first unready pod waits for. `whyNotRunning` describes the same pod. */
export function awaitedBy(trial: Trial, workload: ObjectName): { readonly waitsFor?: AwaitedResource } {
  const pod = podsOf(trial, workload).find((one) => podHealth(one) === "unready");
  if (pod === undefined) return {};
  if (findCondition(pod.status?.conditions, "PodScheduled")?.reason === "Unschedulable") return { waitsFor: "node" };
  return diskOnOtherNode(pod, attachedDisks(trial)) === null ? {} : { waitsFor: "disk" };
}
