import { findCondition, isConditionTrue } from "../../../models/machinery/conditions.ts";
import type { Deployment, Job, KubeObject, Pod, ReplicaSet, Service } from "../../../models/machinery/kinds/index.ts";
import { controllerOf } from "../../../models/machinery/meta.ts";
import { isPodReady, isPodTerminal } from "../../../models/machinery/pods.ts";
import { desiredPodCount } from "../../cluster/manifests/index.ts";
import { attachedDisks, diskOnOtherNode } from "./disks.ts";
import { displayName, objectNameOf } from "./names.ts";
import type { ObjectName } from "./result.ts";
import type { Trial } from "./trial.ts";

/** Kinds that should have pods all the time. */
export const SERVING_KINDS: readonly string[] = ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Pod"];

/** The pods of all workloads, by their {@link displayName} names. A Deployment has those of its ReplicaSets. */
export function podsByWorkload(trial: Trial, pods = trial.pods): ReadonlyMap<string, readonly Pod[]> {
  const aboveSets = new Map(
    trial.objects<ReplicaSet>("replicasets").map((set) => [displayName(objectNameOf(set)), ownerOf(set)]),
  );
  const byName = new Map<string, Pod[]>();
  for (const pod of pods) {
    const owner = ownerOf(pod);
    for (const name of [displayName({ ...objectNameOf(pod), kind: "Pod" }), owner, aboveSets.get(owner ?? "")]) {
      if (name === null || name === undefined) continue;
      const known = byName.get(name);
      if (known === undefined) byName.set(name, [pod]);
      else known.push(pod);
    }
  }
  return byName;
}

function ownerOf(object: KubeObject): string | null {
  const owner = controllerOf(object);
  return owner === null ? null : displayName({ ...objectNameOf(object), kind: owner.kind, name: owner.name });
}

/** The pods of a workload, through its ReplicaSets if it has some. */
export function podsOf(trial: Trial, workload: ObjectName, pods = trial.pods): readonly Pod[] {
  return podsByWorkload(trial, pods).get(displayName(workload)) ?? [];
}

/** Why a workload does not run yet, in the words of the scheduler, the kubelet or the API; null if it does. */
export function whyNotRunning(trial: Trial, object: KubeObject): string | null {
  const pods = podsOf(trial, objectNameOf(object));
  if (object.kind === "Job") {
    const { status, spec } = trial.objects<Job>("jobs").find((job) => isSame(job, object)) ?? (object as Job);
    if (isConditionTrue(status?.conditions, "Complete") || spec.suspend === true) return null;
  }
  if (object.kind === "CronJob") return null;
  const wanted = object.kind === "DaemonSet" ? pods.length : desiredPodCount(object);
  const waiting = pods.filter((pod) => !isPodReady(pod) && !isPodTerminal(pod));
  const ready = pods.filter(isPodReady).length;
  if (ready >= wanted && waiting.length === 0) return null;
  const [first] = waiting;
  const count = wanted > 1 ? `${ready} of ${wanted} pods are ready: ` : "";
  if (first !== undefined) return count + whyWaiting(first, trial);
  return `${count}${whyNoPods(trial, object) ?? "no pod was created"}`;
}

function isSame(one: KubeObject, other: KubeObject): boolean {
  return one.metadata.name === other.metadata.name && one.metadata.namespace === other.metadata.namespace;
}

function whyWaiting(pod: Pod, trial: Trial): string {
  const { metadata, spec, status } = pod;
  const scheduled = findCondition(status?.conditions, "PodScheduled");
  if ((spec.nodeName ?? "") === "") {
    const missing = Object.entries(spec.nodeSelector ?? {}).filter(([key, value]) =>
      trial.nodes.every((node) => node.metadata.labels?.[key] !== value),
    );
    const hint = missing.map(([key, value]) => `; no node has the label ${key}=${value}`).join("");
    return `${scheduled?.message || "the scheduler has not tried it yet"}${hint}`;
  }
  const disk = diskOnOtherNode(pod, attachedDisks(trial));
  if (disk !== null)
    return `pod ${metadata.name} waits for the disk of claim ${disk.claim}, which ${disk.node} still has`;
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  for (const { name, state } of statuses) {
    const { reason = "", message = "" } = state?.waiting ?? {};
    if (reason !== "" && reason !== "PodInitializing" && reason !== "ContainerCreating")
      return `container ${name} of pod ${metadata.name}: ${reason}${message === "" ? "" : `: ${message}`}`;
  }
  const unready = statuses.find(({ ready }) => !ready);
  return `container ${unready?.name ?? spec.containers[0]?.name} of pod ${metadata.name} is not ready`;
}

/** The message of the API that keeps a ReplicaSet from creating pods. */
function whyNoPods(trial: Trial, object: KubeObject): string | null {
  const conditions = [
    ...trial.objects<ReplicaSet>("replicasets").filter((set) => controllerOf(set)?.name === object.metadata.name),
    ...trial.objects<Deployment>("deployments").filter((one) => isSame(one, object)),
  ].map(({ status }) => findCondition((status as ReplicaSet["status"])?.conditions, "ReplicaFailure"));
  return conditions.find((condition) => condition !== null)?.message ?? null;
}

/** Services that have pods of their own behind them. */
export function servicesWithPods(trial: Pick<Trial, "objects">): readonly Service[] {
  return trial
    .objects<Service>("services")
    .filter(({ spec }) => spec.type !== "ExternalName" && Object.keys(spec.selector ?? {}).length > 0);
}
