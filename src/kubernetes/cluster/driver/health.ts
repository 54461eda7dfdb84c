import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Deployment, KubeObject, Node, Pod } from "../../../../models/machinery/kinds/index.ts";
import type { ProcessView } from "../../../engine/simulator/system.ts";
import { nodeCells } from "../http/tables/nodes.ts";
import { podCells } from "../http/tables/pods.ts";
import type { LoadBalancers } from "./balancers.ts";
import { isControlPlane, zoneOf } from "./nodes.ts";
import { type ObjectSource, Reachability, type RoutedCluster } from "./reachability.ts";
import type { Tone } from "./status.ts";
import { servicesWithPods } from "./workloads.ts";

/** All health levels, worst first. */
const TONES: readonly Tone[] = ["bad", "part", "leaving", "good"];

/** The state of nodes, pods and services at one moment. */
export interface ObservedStatus {
  readonly nodes: readonly NodeSummary[];
  /** Pods that are not assigned to any node. */
  readonly waiting: readonly PodSummary[];
  /** Services with pods, and Ingresses. `share` is the fraction of requests that get an answer, from 0 to 1. */
  readonly services: readonly { readonly namespace: string; readonly name: string; readonly share: number }[];
}

/** The health of a cluster at one moment. */
export interface ClusterHealth extends ObservedStatus {
  /** Deployments, StatefulSets and DaemonSets, as their status says. */
  readonly workloads: readonly WorkloadSummary[];
  readonly masters: readonly ProcessSummary[];
}

/**
 * Summarizes the current state of a cluster's nodes, pods and services.
 *
 * @param balancers the state of the load balancers, kept between calls
 */
export function summarizeCluster(cluster: RoutedCluster, balancers: LoadBalancers): ObservedStatus {
  const { lost } = cluster;
  const reach = new Reachability(cluster);
  const running = new Set(
    cluster.world.processes
      .filter(({ config, status }) => config.kind === "runtime" && status === "up")
      .map(({ host }) => host),
  );
  const truthOf = (pod: Pod) => {
    const { nodeName = "" } = pod.spec;
    if (reach.isWorking(pod)) return null;
    return lost.has(nodeName) && running.has(nodeName) ? "out of reach" : "dead";
  };
  const pods = cluster.objects<Pod>("pods").map((pod) => ({ pod, summary: summarizePod(pod, truthOf(pod)) }));
  const nodes = cluster.objects<Node>("nodes").map((node): NodeSummary => {
    const { name } = node.metadata;
    const status = String(nodeCells(node)[0]).split(",")[0]!;
    const own = pods
      .filter(({ pod }) => pod.spec.nodeName === name)
      .map(({ summary }) => summary)
      .toSorted((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone));
    const isCordoned = node.spec?.unschedulable === true;
    return { name, zone: zoneOf(node), status, tone: status === "Ready" ? "good" : "bad", isCordoned, pods: own };
  });
  const known = new Set(nodes.map(({ name }) => name));
  return {
    nodes,
    waiting: pods.filter(({ pod }) => !known.has(pod.spec.nodeName ?? "")).map(({ summary }) => summary),
    services: [...servicesWithPods(cluster), ...cluster.objects(INGRESSES)].map((entryPoint) => {
      const { namespace = "default", name } = entryPoint.metadata;
      const share = reach.answeredShare(entryPoint, balancers);
      return { namespace, name: entryPoint.kind === "Ingress" ? `${name} (Ingress)` : name, share };
    }),
  };
}

/**
 * Summarizes a pod's readiness and health.
 *
 * @param truth the actual reason why the pod does not work, whatever the API reports; null if it works
 */
function summarizePod(pod: Pod, truth: "dead" | "out of reach" | null): PodSummary {
  const { uid = "", namespace = "default", name, deletionTimestamp } = pod.metadata;
  const [ready, status] = podCells(pod, () => "").map(String) as [string, string];
  const [some, all] = ready.split("/");
  const isReady = some === all;
  const isLeaving = deletionTimestamp !== undefined || status === "Completed";
  const isBad = isReady ? truth !== null : /Err|BackOff|OOM|Evicted|Failed/.test(status);
  const tone = isLeaving ? "leaving" : isBad ? "bad" : isReady ? "good" : "part";
  const isUnnoticed = isReady && tone === "bad";
  return { uid, namespace, name, ready, status: isUnnoticed ? truth! : status, tone, isUnnoticed };
}

const INGRESSES = "ingresses.networking.k8s.io";

const WORKLOADS = ["deployments", "statefulsets", "daemonsets"];

export function workloadsOf(cluster: ObjectSource): readonly WorkloadSummary[] {
  return WORKLOADS.flatMap((resource) =>
    cluster.objects<Deployment & KubeObject>(resource).map(({ kind, metadata, spec, status }): WorkloadSummary => {
      const { numberReady, desiredNumberScheduled } = (status ?? {}) as Readonly<Record<string, number>>;
      const { name: container, image = "" } = spec.template.spec.containers[0]!;
      const { namespace = "default", name } = metadata;
      const ready = numberReady ?? status?.readyReplicas ?? 0;
      const wanted = desiredNumberScheduled ?? spec.replicas ?? 0;
      return { kind, resource, namespace, name, ready, wanted, container, image };
    }),
  );
}

/** Summarizes each control plane process: its id, its host, whether it is up, and whether it is a leader. */
export function controlPlaneSummary(processes: readonly ProcessView<ClusterTypes>[]): readonly ProcessSummary[] {
  return processes.filter(isControlPlane).map(({ id, host, status, state }) => {
    const isUp = status === "up";
    return { id, host, isUp, isLeader: isUp && leads(state) };
  });
}

function leads(state: ClusterTypes["state"]): boolean {
  if (state.kind === "member") return state.raft.role === "leader";
  return (state.kind === "controllerManager" || state.kind === "scheduler") && state.election.leading;
}

export interface PodSummary {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  /** The column `READY` of kubectl, such as `1/1`. */
  readonly ready: string;
  /**
   * The column `STATUS` of kubectl. If kubectl wrongly shows the pod as ready, the actual state instead: `dead` or `out
   * of reach`.
   */
  readonly status: string;
  readonly tone: Tone;
  /** Whether kubectl still shows all of the pod's containers as ready, although the pod is dead or unreachable. */
  readonly isUnnoticed: boolean;
}

export interface NodeSummary {
  readonly name: string;
  readonly zone: string;
  readonly status: string;
  readonly tone: Tone;
  readonly isCordoned: boolean;
  readonly pods: readonly PodSummary[];
}

export interface WorkloadSummary {
  readonly kind: string;
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
  readonly ready: number;
  readonly wanted: number;
  /** The name and the image of the first container. The others are usually sidecars. */
  readonly container: string;
  readonly image: string;
}

/** A process of the control plane. */
export interface ProcessSummary {
  readonly id: string;
  readonly host: string;
  readonly isUp: boolean;
  readonly isLeader: boolean;
}
