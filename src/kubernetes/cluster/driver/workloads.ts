import { findCondition, isConditionTrue } from "../../../../models/machinery/conditions.ts";
import type {
  Container,
  DaemonSet,
  Deployment,
  Job,
  KubeObject,
  Pod,
  ReplicaSet,
  Service,
} from "../../../../models/machinery/kinds/index.ts";
import { controllerOf } from "../../../../models/machinery/meta.ts";
import { sumBy } from "../../../engine/simulator/collections.ts";
import { desiredPodCount } from "../manifests/index.ts";
import { attachedDisks, diskOnOtherNode } from "./disks.ts";
import { displayName, displayNameOf, type ObjectName, objectNameOf } from "./names.ts";
import type { ObjectSource } from "./reachability.ts";
import { podHealth } from "./status.ts";

/** Kinds that should have pods all the time. */
export const SERVING_KINDS: readonly string[] = ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Pod"];

/** The pods of all workloads, by their {@link displayName} names. A Deployment has those of its ReplicaSets. */
export function podsByWorkload(
  cluster: ObjectSource,
  pods = cluster.objects<Pod>("pods"),
): ReadonlyMap<string, readonly Pod[]> {
  const aboveSets = new Map(
    cluster.objects<ReplicaSet>("replicasets").map((set) => [displayNameOf(set), ownerOf(set)]),
  );
  const byName = new Map<string, Pod[]>();
  for (const pod of pods) {
    const owner = ownerOf(pod);
    for (const name of [displayName({ ...objectNameOf(pod), kind: "Pod" }), owner, aboveSets.get(owner ?? "")])
      if (name !== null && name !== undefined) byName.getOrInsert(name, []).push(pod);
  }
  return byName;
}

function ownerOf(object: KubeObject): string | null {
  const owner = controllerOf(object);
  return owner === null ? null : displayName({ ...objectNameOf(object), kind: owner.kind, name: owner.name });
}

/** The pods of a workload, through its ReplicaSets if it has some. */
export function podsOf(
  cluster: ObjectSource,
  workload: ObjectName,
  pods = cluster.objects<Pod>("pods"),
): readonly Pod[] {
  return podsByWorkload(cluster, pods).get(displayName(workload)) ?? [];
}

/** Why a workload does not run yet, in the words of the scheduler, the kubelet or the API; null if it does. */
export function whyNotRunning(cluster: ObjectSource, object: KubeObject): string | null {
  const pods = podsOf(cluster, objectNameOf(object));
  if (object.kind === "Job") {
    const { status, spec } = cluster.objects<Job>("jobs").find((job) => isSame(job, object)) ?? (object as Job);
    if (isConditionTrue(status?.conditions, "Complete") || spec.suspend === true) return null;
  }
  if (object.kind === "CronJob") return null;
  const wanted =
    object.kind === "DaemonSet" ? Math.max(pods.length, nodesFor(cluster, object)) : desiredPodCount(object);
  const having = (health: ReturnType<typeof podHealth>) => pods.filter((pod) => podHealth(pod) === health);
  // A Job says itself when enough of its pods have succeeded.
  const ready = having("ready").length + (object.kind === "Pod" ? having("succeeded").length : 0);
  const [waiting] = having("unready");
  const [failed] = having("failed");
  if (ready >= wanted && waiting === undefined) return null;
  const count = wanted > 1 ? `${ready} of ${wanted} pods are ready: ` : "";
  if (waiting !== undefined) return count + whyWaiting(waiting, cluster);
  if (failed !== undefined) return `${count}pod ${failed.metadata.name} has failed`;
  return (
    count + (whyNoPods(cluster, object) ?? (pods.length === 0 ? "no pod was created" : "too few pods were created"))
  );
}

/** On how many nodes a DaemonSet should have a pod. */
function nodesFor(cluster: ObjectSource, object: KubeObject): number {
  return (
    cluster.objects<DaemonSet>("daemonsets").find((set) => isSame(set, object))?.status?.desiredNumberScheduled ?? 0
  );
}

function isSame(one: KubeObject, other: KubeObject): boolean {
  return one.metadata.name === other.metadata.name && one.metadata.namespace === other.metadata.namespace;
}

function whyWaiting(pod: Pod, cluster: ObjectSource): string {
  const { metadata, spec, status } = pod;
  const scheduled = findCondition(status?.conditions, "PodScheduled");
  if ((spec.nodeName ?? "") === "") {
    const missing = Object.entries(spec.nodeSelector ?? {}).filter(([key, value]) =>
      cluster.objects("nodes").every((node) => node.metadata.labels?.[key] !== value),
    );
    const hint = missing.map(([key, value]) => `; no node has the label ${key}=${value}`).join("");
    return `${scheduled?.message || "the scheduler has not tried it yet"}${hint}`;
  }
  const disk = diskOnOtherNode(pod, attachedDisks(cluster));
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

/** Returns the API's error message that explains why a workload's ReplicaSet cannot create pods, or null. */
function whyNoPods(cluster: ObjectSource, object: KubeObject): string | null {
  const conditions = [
    ...cluster.objects<ReplicaSet>("replicasets").filter((set) => controllerOf(set)?.name === object.metadata.name),
    ...cluster.objects<Deployment>("deployments").filter((one) => isSame(one, object)),
  ].map(({ status }) => findCondition((status as ReplicaSet["status"])?.conditions, "ReplicaFailure"));
  return conditions.find((condition) => condition !== null)?.message ?? null;
}

/** Services that have pods of their own behind them. */
export function servicesWithPods(cluster: ObjectSource): readonly Service[] {
  return cluster
    .objects<Service>("services")
    .filter(({ spec }) => spec.type !== "ExternalName" && Object.keys(spec.selector ?? {}).length > 0);
}

/** How long a container that is healthy may need to pass its probes. */
export function probeSecondsOf({ startupProbe, readinessProbe }: Container): number {
  return sumBy([startupProbe ?? [], readinessProbe ?? []].flat(), (probe) => {
    const { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 } = probe;
    return initialDelaySeconds + (successThreshold + 1) * periodSeconds;
  });
}
