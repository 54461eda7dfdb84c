import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Deployment, KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { nodeCells } from "../../cluster/http/tables/nodes.ts";
import { podCells } from "../../cluster/http/tables/pods.ts";
import type { ProcessView } from "../../simulator/system.ts";
import type { LoadBalancers } from "../../tools/outages/balancers.ts";
import { servicesWithPods } from "../../tools/outages/loaded.ts";
import { Reachability, type RoutedCluster } from "../../tools/outages/reach.ts";
import type {
  AvailabilitySample,
  NodeSummary,
  PodSummary,
  ProcessSummary,
  ServiceSummary,
  Tone,
  WorkloadSummary,
} from "./protocol.ts";

const withoutAge = () => "";

/** The worst first. */
const TONES: readonly Tone[] = ["bad", "part", "leaving", "good"];

/** What the page shows of nodes, pods and services at one moment. */
export interface ObservedStatus {
  readonly nodes: readonly NodeSummary[];
  readonly waiting: readonly PodSummary[];
  readonly services: readonly Omit<ServiceSummary, "history">[];
}

/** @param balancers what load balancers remember */
export function summarizeCluster(cluster: RoutedCluster, balancers: LoadBalancers): ObservedStatus {
  const reach = new Reachability(cluster);
  const running = new Set(
    cluster.world.processes
      .filter(({ config, status }) => config.kind === "runtime" && status === "up")
      .map(({ host }) => host),
  );
  const truthOf = (pod: Pod) => {
    const { nodeName = "" } = pod.spec;
    if (reach.isWorking(pod)) return null;
    return cluster.lost.has(nodeName) && running.has(nodeName) ? "out of reach" : "dead";
  };
  const pods = cluster.objects<Pod>("pods").map((pod) => ({ pod, sight: sightOfPod(pod, truthOf(pod)) }));
  const nodes = cluster.objects<Node>("nodes").map((node): NodeSummary => {
    const { name, labels = {} } = node.metadata;
    const status = String(nodeCells(node, withoutAge)[1]).split(",")[0]!;
    const own = pods
      .filter(({ pod }) => pod.spec.nodeName === name)
      .map(({ sight }) => sight)
      .toSorted((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone));
    const isCordoned = node.spec?.unschedulable === true;
    const zone = labels["topology.kubernetes.io/zone"] ?? "";
    return { name, zone, status, tone: status === "Ready" ? "good" : "bad", isCordoned, pods: own };
  });
  const known = new Set(nodes.map(({ name }) => name));
  return {
    nodes,
    waiting: pods.filter(({ pod }) => !known.has(pod.spec.nodeName ?? "")).map(({ sight }) => sight),
    services: [...servicesWithPods(cluster), ...cluster.objects(INGRESSES)].map((front) => {
      const { namespace = "default", name } = front.metadata;
      const share = reach.answeredShare(front, balancers);
      return { namespace, name: front.kind === "Ingress" ? `${name} (Ingress)` : name, share };
    }),
  };
}

/** @param truth why it does not work, whatever the API says; null: it works */
function sightOfPod(pod: Pod, truth: "dead" | "out of reach" | null): PodSummary {
  const { uid = "", namespace = "default", name, deletionTimestamp } = pod.metadata;
  const [, ready, status] = podCells(pod, withoutAge).map(String) as [string, string, string];
  const [some, all] = ready.split("/");
  const isReady = some === all;
  const tone: Tone =
    deletionTimestamp !== undefined || status === "Completed"
      ? "leaving"
      : isReady
        ? truth === null
          ? "good"
          : "bad"
        : /Err|BackOff|OOM|Evicted|Failed/.test(status)
          ? "bad"
          : "part";
  const isUnnoticed = isReady && tone === "bad";
  return { uid, namespace, name, ready, status: isUnnoticed ? truth! : status, tone, isUnnoticed };
}

const INGRESSES = "ingresses.networking.k8s.io";

/** Adds a share to a history, if it differs from the last one. Only the last changes are kept. */
export function appendSample(
  history: readonly AvailabilitySample[],
  atMs: number,
  share: number,
): readonly AvailabilitySample[] {
  return history.at(-1)?.[1] === share ? history : [...history.slice(-HISTORY_MAX), [atMs, share]];
}

const HISTORY_MAX = 500;

const WORKLOADS = ["deployments", "statefulsets", "daemonsets"];

export function workloadsOf(cluster: Pick<RoutedCluster, "objects">): readonly WorkloadSummary[] {
  return WORKLOADS.flatMap((resource) =>
    cluster.objects<Deployment & KubeObject>(resource).map(({ kind, metadata, spec, status }): WorkloadSummary => {
      const { numberReady, desiredNumberScheduled } = (status ?? {}) as Readonly<Record<string, number>>;
      const images = spec.template.spec.containers.map(({ image }) => image ?? "");
      const { namespace = "default", name } = metadata;
      const ready = numberReady ?? status?.readyReplicas ?? 0;
      return { kind, resource, namespace, name, ready, wanted: desiredNumberScheduled ?? spec.replicas ?? 0, images };
    }),
  );
}

const MASTERS: readonly string[] = ["member", "apiServer", "controllerManager", "scheduler"];

/** The processes of the control plane. */
export function controlPlaneSummary(processes: readonly ProcessView<ClusterTypes>[]): readonly ProcessSummary[] {
  return processes
    .filter(({ config }) => MASTERS.includes(config.kind))
    .map(({ id, host, status, state }) => {
      const isUp = status === "up";
      return { id, host, isUp, isLeader: isUp && leads(state) };
    });
}

function leads(state: ClusterTypes["state"]): boolean {
  if (state.kind === "member") return state.raft.role === "leader";
  return (state.kind === "controllerManager" || state.kind === "scheduler") && state.election.leading;
}
