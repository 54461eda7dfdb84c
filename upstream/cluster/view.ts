import type { VolumeAttachment } from "../../models/machinery/attachments.ts";
import { isConditionTrue } from "../../models/machinery/conditions.ts";
import type { Deployment, EndpointSlice, Node, Pod } from "../../models/machinery/kinds/index.ts";
import { isPodReady, isPodTerminal } from "../../models/machinery/pods.ts";

/** What an API server shows of one pair. */
export interface Shown {
  readonly pods: readonly Pod[];
  readonly slices: readonly EndpointSlice[];
  readonly deployments: readonly Deployment[];
  /** The attachments of disks to any node of the pair. */
  readonly attachments: readonly VolumeAttachment[];
  /** The nodes that the incident affects. */
  readonly nodes: readonly Node[];
  /** The names of nodes without power or network. */
  readonly lost: ReadonlySet<string>;
}

/** Everything that is compared, as numbers: `web: ready pods`, `web: available`, `affected nodes: ready`. */
export function viewOf({ pods, slices, deployments, attachments, nodes, lost }: Shown): ReadonlyMap<string, number> {
  const view = new Map<string, number>();
  const add = (name: string, count: number) => view.set(name, (view.get(name) ?? 0) + count);
  for (const pod of pods) {
    const app = pod.metadata.labels?.["app"] ?? pod.metadata.name;
    const stays = pod.metadata.deletionTimestamp === undefined && !isPodTerminal(pod);
    add(`${app}: pods`, Number(stays));
    add(`${app}: ready pods`, Number(stays && isPodReady(pod)));
    add(`${app}: leaving pods`, Number(pod.metadata.deletionTimestamp !== undefined));
  }
  for (const { metadata, endpoints } of slices) {
    const service = metadata.labels?.["kubernetes.io/service-name"] ?? metadata.name;
    const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    add(`${service}: endpoints`, ready.length);
    // Those on nodes that have power and network.
    add(`${service}: endpoints that answer`, ready.filter(({ nodeName }) => !lost.has(nodeName ?? "")).length);
  }
  for (const { metadata, status } of deployments) {
    add(`${metadata.name}: available`, Number(isConditionTrue(status?.conditions, "Available")));
    add(`${metadata.name}: progressing`, Number(isConditionTrue(status?.conditions, "Progressing")));
  }
  for (const { spec, status } of attachments) {
    const isAffected = nodes.some(({ metadata }) => metadata.name === spec.nodeName);
    add(`${isAffected ? "affected" : "other"} nodes: disks`, Number(status?.attached === true));
  }
  for (const { status, spec } of nodes) {
    add("affected nodes: ready", Number(isConditionTrue(status?.conditions, "Ready")));
    add("affected nodes: evicting", Number((spec?.taints ?? []).some(({ effect }) => effect === "NoExecute")));
  }
  return view;
}
