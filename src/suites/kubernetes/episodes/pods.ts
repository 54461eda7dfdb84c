import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import { weighted } from "../../shared/arbitrary.ts";
import { onSend } from "../../shared/episode.ts";
import {
  anyWorkload,
  type ClusterEpisode,
  type ClusterEpisodeContext,
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  objectRef,
} from "../episode.ts";
import { type PodShape, podShape } from "../pods/shapes.ts";
import { IMAGES, manifestsOf } from "../workloads.ts";

/**
 * Pods without a workload run on one node. They are deleted, and some are created again with the same names.
 *
 * @param moreImages images beside those of `IMAGES` whose behaviours the run has
 * @param prefix of the names of the pods
 */
export function barePods(
  context: ClusterEpisodeContext,
  moreImages: readonly string[] = [],
  prefix = "own",
): Arbitrary<ClusterEpisode> {
  return onOneNode(context, prefix, fc.array(podShape(moreImages), { minLength: 1, maxLength: 4, size: "max" }));
}

/** Pods exhaust their node's memory, so that some are evicted: first those above their requests, then by priority. */
export const memoryPressure: EpisodeGenerator = (context) => {
  const one = fc
    .record({
      image: fc.constantFrom(IMAGES.hungry, IMAGES.hungry, IMAGES.greedy, IMAGES.v1),
      memory: fc.constantFrom("64Mi", "1Gi", "2Gi", "3Gi"),
      priority: fc.constantFrom({}, {}, { priorityClassName: PRIORITY }),
    })
    .map(({ image, memory, priority }) => shapeOf(image, { requests: { cpu: "100m", memory } }, priority));
  return onOneNode(context, "hungry", fc.array(one, { minLength: 3, maxLength: 5, size: "max" }));
};

const PRIORITY = "important";

/**
 * Pods request more than their node has. It refuses some, which are created again while or after another one ends. For
 * a critical pod, it preempts others.
 */
export function overcommittedNode(context: ClusterEpisodeContext, prefix = "crowded"): Arbitrary<ClusterEpisode> {
  const one = fc
    .record({
      image: fc.constantFrom(IMAGES.v1, IMAGES.stubborn, IMAGES.job),
      requests: fc.record({ cpu: fc.constantFrom("1", "1500m", "2"), memory: fc.constantFrom("64Mi", "64Mi", "4Gi") }),
      isGuaranteed: fc.boolean(),
      restartPolicy: fc.constantFrom("Always", "Never"),
      priorityClassName: weighted([4, PRIORITY], [1, "system-cluster-critical"], [1, "system-node-critical"]),
    })
    .map(({ image, requests, isGuaranteed, ...spec }) =>
      shapeOf(image, { requests, limits: isGuaranteed ? requests : { cpu: "2" } }, spec),
    );
  return onOneNode(context, prefix, fc.array(one, { minLength: 3, maxLength: 5, size: "max" }));
}

function shapeOf(image: string, resources: ManifestSpec, spec: ManifestSpec): PodShape {
  return { spec: { terminationGracePeriodSeconds: 4, containers: [{ name: "main", image, resources }], ...spec } };
}

/** A kubelet is cut off just before it reports the status of a pod that starts or ends. */
export const statusLost: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 8000),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet"),
    kubelet: fc.constantFrom(...context.cast.kubelets),
    nth: fc.integer({ min: 1, max: 4 }),
    durationMs: fc.integer({ min: 1000, max: 8000 }),
    replicas: fc.integer({ min: 1, max: 6 }),
  }).map(({ atMs, plan, kubelet, nth, durationMs, replicas }) => {
    const on = onSend(kubelet, "apiCall patch pods/status", nth, "before");
    const objects = manifestsOf({ ...plan, replicas });
    return {
      faults: [{ kind: "partition", atMs, on, side: [kubelet], direction: "both", durationMs }],
      workload: [kubectl.apply(atMs + 10, 0, objects)],
    };
  });

function onOneNode(
  context: ClusterEpisodeContext,
  prefix: string,
  shapes: Arbitrary<readonly PodShape[]>,
): Arbitrary<ClusterEpisode> {
  const { cast, chaosMs } = context;
  return drawEpisode({
    atMs: episodeStart(context, 15_000, 1000),
    index: fc.integer({ min: 0, max: cast.nodes.length - 1 }),
    shapes,
    everyMs: fc.constantFrom(10, 500, 2000),
    durationMs: fc.integer({ min: 500, max: 12_000 }),
    first: fc.boolean(),
    later: fc.constantFrom("nothing", "recreate", "setImage"),
    faultKind: fc.constantFrom("none", "kubelet", "kubelet", "runtime", "host"),
    faultMs: fc.integer({ min: 500, max: 15_000 }),
    downMs: fc.constantFrom(100, 500, 2000, 8000),
  }).map(({ atMs, index, shapes, everyMs, durationMs, first, later, faultKind, faultMs, downMs }) => {
    const node = cast.nodes[index]!;
    const names = shapes.map((_, at) => `${prefix}-${at + 1}`);
    const [one, late] = [names[0]!, `${prefix}-late`];
    const ref = (name: string) => objectRef("pods", "default", name);
    const create = (name: string, shape: PodShape, atMs: number) =>
      kubectl.apply(atMs, 3, [PRIORITY_CLASS, podOf(name, node, shape)]);
    const workload = names.map((name, at) => create(name, shapes[at]!, atMs + at * everyMs));
    const endMs = atMs + names.length * everyMs + durationMs;
    // The first pod makes room before the others are created.
    if (first)
      workload.push(
        kubectl.delete(atMs + everyMs + 1000, 2, ref(one)),
        create(late, shapes[0]!, atMs + everyMs + 1500),
      );
    if (later === "recreate")
      workload.push(kubectl.delete(endMs - 400, 2, ref(one)), create(one, shapes[0]!, endMs - 399));
    if (later === "setImage") workload.push(kubectl.setImage(endMs - 400, 2, ref(names.at(-1)!), IMAGES.v2));
    workload.push(...[...names, ...(first ? [late] : [])].map((name) => kubectl.delete(chaosMs, 3, ref(name))));
    return { workload, faults: nodeFaults(faultKind, context, index, atMs + faultMs, downMs) };
  });
}

function nodeFaults(
  faultKind: "none" | "kubelet" | "runtime" | "host",
  { cast }: ClusterEpisodeContext,
  index: number,
  atMs: number,
  downMs: number,
): readonly Fault[] {
  switch (faultKind) {
    case "none":
      return [];
    case "kubelet":
      return [{ kind: "kill", atMs, target: cast.kubelets[index]!, downMs }];
    case "runtime":
      return [{ kind: "kill", atMs, target: cast.runtimes[index]!, downMs }];
    case "host":
      return [{ kind: "crash", atMs, target: cast.nodes[index]!, downMs, torn: false }];
  }
}

const PRIORITY_CLASS: ManifestSpec = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: PRIORITY },
  value: 1000,
};

function podOf(name: string, nodeName: string, { metadata, spec }: PodShape): ManifestSpec {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, name, namespace: "default", labels: { app: name } },
    spec: { ...spec, nodeName },
  };
}
