import { requestOf } from "../../machinery/pods.ts";
import type { NodeInfo } from "../framework/node-info.ts";
import { NO_ANSWER, type Plugin } from "../framework/plugin.ts";
import { type PodInfo, podInfoOf } from "../framework/pod-info.ts";
import { isExtendedResource } from "../framework/resource-names.ts";
import { type Status, unresolvable, unschedulable } from "../framework/status.ts";
import { type WantedResource, wantedResources } from "./resource-allocation.ts";
import { type ScoringStrategy, scorerOf } from "./scoring-strategies.ts";

export interface NodeResourcesFitArgs {
  readonly ignoredResources: readonly string[];
  readonly ignoredResourceGroups: readonly string[];
  readonly scoringStrategy: ScoringStrategy;
}

/** A resource of which a node has too little for a pod. CPU is in millicores. */
export interface InsufficientResource {
  readonly resource: string;
  readonly reason: string;
  readonly requested: number;
  readonly used: number;
  readonly capacity: number;
  /** Whether the node would have too little even without any pods, so that preemption cannot help. */
  readonly unresolvable: boolean;
}

const ENOUGH: readonly InsufficientResource[] = Object.freeze([]);
const STANDARD_RESOURCES = ["cpu", "memory", "ephemeral-storage"];

/** The requests of all pods must fit into what the node can allocate (plugins/noderesources/fit.go). */
export function nodeResourcesFit(args: NodeResourcesFitArgs): Plugin<never, readonly WantedResource[]> {
  const { resources } = args.scoringStrategy;
  const scorer = scorerOf(args.scoringStrategy);
  return {
    name: "NodeResourcesFit",
    preFilter: () => NO_ANSWER,
    filter: (_, { pod }, info) => {
      if (isPlainFit(pod, info)) return null;
      const insufficient = insufficientResources(pod, info, args);
      return insufficient.length === 0 ? null : statusOf(insufficient);
    },
    preScore: ({ pod }) => ({ status: null, state: wantedResources(withoutPodLevel(pod), resources, "nonzero") }),
    score: (wanted, _, info) => scorer(info, wanted!),
  };
}

/** The score ignores the new pod's pod-level requests, because NewFit does not give its scorer the feature gate. */
function withoutPodLevel(info: PodInfo): PodInfo {
  if (info.pod.spec.resources === undefined) return info;
  const { resources: _, ...spec } = info.pod.spec;
  return podInfoOf({ ...info.pod, spec });
}

/** A fast path for the common case: true if the pod requests only CPU and memory, and fits on the node. */
function isPlainFit({ requests, others }: PodInfo, { podsLeft, milliCpuLeft, memoryBytesLeft }: NodeInfo): boolean {
  return (
    podsLeft > 0 &&
    requests.milliCpu <= milliCpuLeft &&
    requests.memoryBytes <= memoryBytesLeft &&
    requests.ephemeralStorageBytes === 0 &&
    others.length === 0
  );
}

function statusOf(insufficient: readonly InsufficientResource[]): Status {
  const reasons = insufficient.map(({ reason }) => reason);
  return insufficient.some((one) => one.unresolvable) ? unresolvable(...reasons) : unschedulable(...reasons);
}

/**
 * The resources of which the node has too little for one more pod with these requests (fit.go, fitsRequest). A request
 * of 0 always fits.
 */
export function insufficientResources(
  { requests, others }: PodInfo,
  info: NodeInfo,
  ignored: Pick<NodeResourcesFitArgs, "ignoredResources" | "ignoredResourceGroups">,
): readonly InsufficientResource[] {
  let found = ENOUGH;
  if (info.pods.length + 1 > info.allowedPods)
    found = [
      {
        resource: "pods",
        reason: "Too many pods",
        requested: 1,
        used: info.pods.length,
        capacity: info.allowedPods,
        unresolvable: false,
      },
    ];
  for (const name of STANDARD_RESOURCES) found = withLack(found, name, requestOf(requests, name), info);
  for (const name of others)
    if (!isIgnored(name, ignored)) found = withLack(found, name, requestOf(requests, name), info);
  return found;
}

/** Adds a resource to the list if the node has less of it left than is requested. */
function withLack(
  found: readonly InsufficientResource[],
  resource: string,
  requested: number,
  info: NodeInfo,
): readonly InsufficientResource[] {
  const used = requestOf(info.requested, resource);
  const capacity = requestOf(info.allocatable, resource);
  if (requested <= 0 || requested <= capacity - used) return found;
  const lack = { resource, reason: `Insufficient ${resource}`, requested, used, capacity };
  return [...found, { ...lack, unresolvable: requested > capacity }];
}

/**
 * Whether the arguments of NodeResourcesFit tell it to ignore an extended resource, by name or by group, so that
 * others, such as an extender, check it.
 */
function isIgnored(
  name: string,
  { ignoredResources, ignoredResourceGroups }: Pick<NodeResourcesFitArgs, "ignoredResources" | "ignoredResourceGroups">,
): boolean {
  if (ignoredResources.length === 0 && ignoredResourceGroups.length === 0) return false;
  if (!isExtendedResource(name)) return false;
  return ignoredResources.includes(name) || ignoredResourceGroups.includes(name.split("/")[0]!);
}
