import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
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
import { IMAGES, manifestsOf } from "../workloads.ts";

type Fields = Readonly<Record<string, unknown>>;

/** A pod that is created without a workload, directly on a node. */
interface PodShape {
  readonly image: string;
  readonly spec?: Fields;
  readonly container?: Fields;
}

const probe = { httpGet: { path: "/", port: 80 }, periodSeconds: 1, failureThreshold: 2 };
const other = (image: string): Fields => ({ name: "other", image });

/** Pods with probes, restart policies and containers that generated workloads do not have. */
const POD_SHAPES: readonly PodShape[] = [
  { image: IMAGES.v1, container: { readinessProbe: probe } },
  { image: IMAGES.v1, container: { startupProbe: probe } },
  { image: IMAGES.slow, container: { startupProbe: { ...probe, failureThreshold: 30 }, livenessProbe: probe } },
  { image: IMAGES.hanging, container: { livenessProbe: probe }, spec: { terminationGracePeriodSeconds: 4 } },
  { image: IMAGES.v1, spec: { otherContainers: [other(IMAGES.flaky)] } },
  { image: IMAGES.flaky, spec: { otherContainers: [other(IMAGES.v1)], restartPolicy: "OnFailure" } },
  { image: IMAGES.flaky, spec: { restartPolicy: "OnFailure" } },
  { image: IMAGES.job, spec: { restartPolicy: "OnFailure", otherContainers: [other(IMAGES.flaky)] } },
  { image: IMAGES.flaky, spec: { restartPolicy: "Never", otherContainers: [other(IMAGES.job)] } },
  { image: IMAGES.stubborn, spec: { activeDeadlineSeconds: 3, terminationGracePeriodSeconds: 3 } },
  { image: IMAGES.v1, spec: { initContainers: [{ name: "init", image: IMAGES.job }] } },
  {
    image: IMAGES.flaky,
    spec: { initContainers: [{ name: "side", image: IMAGES.v1, restartPolicy: "Always" }], restartPolicy: "OnFailure" },
  },
];

/** Pods without a workload run on one node. They are deleted, and some are created again with the same names. */
export const barePods: EpisodeGenerator = (context) =>
  onOneNode(context, fc.array(fc.constantFrom(...POD_SHAPES), { minLength: 1, maxLength: 4, size: "max" }));

/** Pods exhaust their node's memory, so that some are evicted: first those above their requests, then by priority. */
export const memoryPressure: EpisodeGenerator = (context) => {
  const one = fc
    .record({
      image: fc.constantFrom(IMAGES.hungry, IMAGES.hungry, IMAGES.greedy, IMAGES.v1),
      memory: fc.constantFrom("64Mi", "1Gi", "2Gi"),
      priorityClassName: fc.constantFrom("", "", PRIORITY),
      stubborn: fc.boolean(),
    })
    .map(
      ({ image, memory, priorityClassName }): PodShape => ({
        image,
        container: { resources: { requests: { cpu: "100m", memory } } },
        spec: { terminationGracePeriodSeconds: 4, ...(priorityClassName === "" ? {} : { priorityClassName }) },
      }),
    );
  return onOneNode(context, fc.array(one, { minLength: 3, maxLength: 5, size: "max" }));
};

const PRIORITY = "important";

/** Pods request more than their node has. It refuses some, which are created again while or after another one ends. */
export const overcommittedNode: EpisodeGenerator = (context) => {
  const one = fc
    .record({
      image: fc.constantFrom(IMAGES.v1, IMAGES.stubborn, IMAGES.job),
      cpu: fc.constantFrom("1500m", "2500m"),
      restartPolicy: fc.constantFrom("Always", "Never"),
    })
    .map(
      ({ image, cpu, restartPolicy }): PodShape => ({
        image,
        container: { resources: { requests: { cpu, memory: "64Mi" } } },
        spec: { restartPolicy, terminationGracePeriodSeconds: 4 },
      }),
    );
  return onOneNode(context, fc.array(one, { minLength: 2, maxLength: 4, size: "max" }));
};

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

function onOneNode(context: ClusterEpisodeContext, shapes: Arbitrary<readonly PodShape[]>): Arbitrary<ClusterEpisode> {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 15_000),
    index: fc.integer({ min: 0, max: cast.nodes.length - 1 }),
    shapes,
    everyMs: fc.constantFrom(10, 500, 2000),
    durationMs: fc.integer({ min: 500, max: 12_000 }),
    first: fc.boolean(),
    recreate: fc.boolean(),
    faultKind: fc.constantFrom("none", "kubelet", "kubelet", "runtime", "host"),
    faultMs: fc.integer({ min: 500, max: 12_000 }),
  }).map(({ atMs, index, shapes, everyMs, durationMs, first, recreate, faultKind, faultMs }) => {
    const node = cast.nodes[index]!;
    const pods = shapes.map((shape, at) => podOf(`own-${at + 1}`, node, shape));
    const create = (pod: ManifestSpec, atMs: number) => kubectl.apply(atMs, 3, [PRIORITY_CLASS, pod]);
    const remove = (i: number, atMs: number, session: number) =>
      kubectl.delete(atMs, session, objectRef("pods", "default", `own-${i + 1}`));
    const workload = pods.map((pod, at) => create(pod, atMs + at * everyMs));
    const endMs = atMs + pods.length * everyMs + durationMs;
    // The first pod makes room before the others are created.
    if (first)
      workload.push(
        remove(0, atMs + everyMs + 1000, 2),
        create(podOf("own-late", node, shapes[0]!), atMs + everyMs + 1500),
      );
    if (recreate) workload.push(remove(0, endMs - 400, 2), create(pods[0]!, endMs - 399));
    workload.push(...pods.map((_, at) => remove(at, context.chaosMs, 3)));
    workload.push({ ...remove(0, context.chaosMs, 3), name: "own-late" });
    return { workload, faults: nodeFaults(faultKind, context, index, atMs + faultMs) };
  });
}

function nodeFaults(
  faultKind: "none" | "kubelet" | "runtime" | "host",
  { cast }: ClusterEpisodeContext,
  index: number,
  atMs: number,
): readonly Fault[] {
  switch (faultKind) {
    case "none":
      return [];
    case "kubelet":
      return [{ kind: "kill", atMs, target: cast.kubelets[index]!, downMs: 100 }];
    case "runtime":
      return [{ kind: "kill", atMs, target: cast.runtimes[index]!, downMs: 500 }];
    case "host":
      return [{ kind: "crash", atMs, target: cast.nodes[index]!, downMs: 2000, torn: false }];
  }
}

const PRIORITY_CLASS: ManifestSpec = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: PRIORITY },
  value: 1000,
};

function podOf(name: string, nodeName: string, { image, spec = {}, container = {} }: PodShape): ManifestSpec {
  const { otherContainers = [], ...rest } = spec as Fields & { readonly otherContainers?: readonly Fields[] };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", labels: { app: name } },
    spec: {
      nodeName,
      terminationGracePeriodSeconds: 2,
      containers: [{ name: "main", image, ...container }, ...otherContainers],
      ...rest,
    },
  };
}
