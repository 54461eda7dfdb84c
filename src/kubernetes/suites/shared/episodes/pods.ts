import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { listOf } from "../draws.ts";
import {
  anyWorkload,
  type ClusterEpisode,
  type ClusterEpisodeContext,
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  podRef,
} from "../episode.ts";
import { keepsRestarting, type PodShape, podShape } from "../pods/shapes.ts";
import { IMAGES, manifestsOf, priorityClass } from "../workloads.ts";
import { killsAtEachStep, midWork, nodeRestart } from "./node-restarts.ts";

/**
 * Generates an episode in which pods without a workload run on one node. The pods are changed and deleted, and some are
 * recreated with the same names.
 *
 * @param moreImages additional images, besides those of `IMAGES`, whose behaviours the run defines
 * @param prefix the prefix of the pods' names
 */
export function barePods(
  context: ClusterEpisodeContext,
  moreImages: readonly string[] = [],
  prefix = "own",
): Arbitrary<ClusterEpisode> {
  return onOneNode(context, prefix, listOf(podShape(moreImages), 3, 5));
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
  return onOneNode(context, "hungry", listOf(one, 3, 5));
};

/** The name of a priority class that {@link boundPod} creates. */
export const PRIORITY = "important";

/**
 * Generates an episode in which pods request more than their node has. The kubelet rejects some, which are recreated
 * while or after another pod terminates. For a critical pod, the kubelet preempts others.
 *
 * @param device an extended resource of which the given node has four units. The pods then request that resource
 *   instead of CPU, which leaves the CPUs to other pods.
 */
export function overcommittedNode(
  context: ClusterEpisodeContext,
  prefix = "crowded",
  device?: { readonly node: string; readonly resource: string },
): Arbitrary<ClusterEpisode> {
  const requests: Arbitrary<ManifestSpec> =
    device === undefined
      ? fc.record({ cpu: fc.constantFrom("1", "1500m", "2"), memory: fc.constantFrom("64Mi", "64Mi", "4Gi") })
      : fc.record({
          cpu: fc.constantFrom("10m", "20m"),
          memory: fc.constantFrom("32Mi", "48Mi"),
          [device.resource]: fc.constantFrom("1", "2", "2", "3"),
        });
  const one = fc
    .record({
      image: fc.constantFrom(IMAGES.v1, IMAGES.stubborn, IMAGES.stubborn, IMAGES.job, IMAGES.job),
      requests,
      isGuaranteed: fc.boolean(),
      priorityClassName: weighted([3, PRIORITY], [1, "system-cluster-critical"], [1, "system-node-critical"]),
    })
    .map(({ image, requests, isGuaranteed, ...spec }) =>
      shapeOf(
        image,
        { requests, limits: isGuaranteed ? requests : { ...requests, cpu: "3" } },
        { ...spec, restartPolicy: image === IMAGES.job ? "Never" : "Always" },
      ),
    );
  return onOneNode(context, prefix, listOf(one, 4, 5), device && [device.node]);
}

/**
 * Returns the template of a pod with one container, without a name or a node. The fields of `spec` are added to the
 * pod's spec.
 */
export function shapeOf(image: string, resources: ManifestSpec, spec: ManifestSpec): PodShape {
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

/**
 * Generates an episode in which pods of the given shapes are created on one node, then changed and deleted. The node
 * may restart meanwhile.
 */
function onOneNode(
  context: ClusterEpisodeContext,
  prefix: string,
  shapes: Arbitrary<readonly PodShape[]>,
  nodes = context.cast.nodes,
): Arbitrary<ClusterEpisode> {
  return fc
    .record({
      atMs: episodeStart(context, 18_000, 1000),
      node: fc.constantFrom(...nodes),
      shapes,
      everyMs: fc.constantFrom(10, 500, 1500, 2500),
      restartsAfterMs: fc.option(fc.nat(15_000), { freq: 3 }),
      readmitsAfterMs: fc.option(fc.nat(6000), { freq: 2 }),
      isInterrupted: weighted([2, false], [1, true]),
    })
    .chain(({ atMs, node, shapes, everyMs, restartsAfterMs, readmitsAfterMs, isInterrupted }) => {
      const index = context.cast.nodes.indexOf(node);
      const lives = shapes.map((shape, at) =>
        podLife(context, `${prefix}-${at + 1}`, index, shape, atMs + at * everyMs),
      );
      const restart = restartsAfterMs === null ? fc.constant([]) : nodeRestart(context, index, atMs + restartsAfterMs);
      const first = isInterrupted ? killsAtEachStep(context, index, atMs) : restart;
      // A kubelet that restarts after the last pod has come admits all of them again.
      const lastMs = atMs + shapes.length * everyMs + (readmitsAfterMs ?? Infinity);
      const last =
        lastMs > context.chaosMs ? [] : [outage("kill", { atMs: lastMs }, context.cast.kubelets[index]!, 100)];
      return fc.record({
        workload: fc.tuple(...lives).map((lists) => lists.flat()),
        faults: first.map((faults) => [...faults, ...last]),
      });
    });
}

/**
 * The kubectl session for all commands on the generated pods that have no workload. A session runs its commands in
 * order, so sharing one ensures that the deletions at the end of the run come last.
 */
const SESSION = 3;

/** Returns the operations that create a pod directly on `node` at `atMs`, and delete it when the fault phase ends. */
export function boundPod(context: ClusterEpisodeContext, name: string, node: string, shape: PodShape, atMs: number) {
  return [
    kubectl.apply(Math.min(atMs, context.chaosMs), SESSION, [PRIORITY_CLASS, podOf(name, node, shape)]),
    kubectl.delete(context.chaosMs, SESSION, podRef(name)),
  ];
}

/** A pod status with a wrong condition, which the kubelet must correct whatever state the pod is in. */
export const OTHER_CONDITION = { conditions: [{ type: "ContainersReady", status: "Unknown" }] };

/**
 * Generates a pod status with one wrong field, with one choice for each way in which a kubelet compares fields. Other
 * fields would mislead the kubelet after a restart, or mislead controllers: the kubelet takes the start time and
 * restart counts from the API, and endpoints use the pod's address.
 */
export const otherField = fc.constantFrom<ManifestSpec[]>(
  { message: "Set by a person." },
  { reason: "SetByAPerson" },
  { hostIP: "192.0.2.1" },
);

/**
 * Generates the operations for one pod, with at most one change. If the pod's containers keep restarting, it is deleted
 * after a few restarts.
 */
function podLife(
  context: ClusterEpisodeContext,
  name: string,
  index: number,
  shape: PodShape,
  createdMs: number,
): Arbitrary<readonly ClusterOperation[]> {
  const node = context.cast.nodes[index]!;
  const ref = podRef(name);
  const remove = (atMs: number, gracePeriodSeconds: number) =>
    kubectl.delete(atMs, SESSION, ref, { gracePeriodSeconds });
  return fc
    .record({
      change: fc.constantFrom(
        "none",
        "none",
        "status",
        "status",
        "image",
        "image",
        "deadline",
        "delete",
        "deleteTwice",
        "replace",
        "succeed",
      ),
      afterMs: fc.integer({ min: 300, max: 9000 }),
      on: fc.option(midWork(context.cast.kubelets[index]!), { freq: 2 }),
      seconds: fc.integer({ min: 1, max: 6 }),
      gapMs: fc.constantFrom(1, 400, 1500),
      lifeMs: fc.integer({ min: 10_000, max: 16_000 }),
      field: fc.option(otherField, { freq: 3 }),
    })
    .map(({ change, afterMs, on, seconds, gapMs, lifeMs, field }) => {
      const atMs = createdMs + afterMs;
      const when = on === null ? {} : { on };
      const changes = {
        // The field does not change what the pod does. A new status would hide whether the kubelet has noticed it.
        none: field === null ? [] : [kubectl.patchStatus(atMs, SESSION, ref, field)],
        status: [{ ...kubectl.patchStatus(atMs, SESSION, ref, OTHER_CONDITION), ...when }],
        image: [{ ...kubectl.setImage(atMs, SESSION, ref, IMAGES.v2), ...when }],
        deadline: [kubectl.patch(atMs, SESSION, ref, { spec: { activeDeadlineSeconds: seconds } })],
        delete: [{ ...remove(atMs, seconds - 1), ...when }],
        deleteTwice: [remove(atMs, 4), remove(atMs + gapMs, seconds)],
        // Another pod needs the name, or the resources, while the containers of this one still stop.
        replace: [remove(atMs, 0), ...boundPod(context, name, node, shape, atMs + gapMs)],
        succeed: [remove(atMs, seconds), ...boundPod(context, `${name}-next`, node, shape, atMs + gapMs)],
      };
      const names = !keepsRestarting(shape) ? [] : change === "succeed" ? [`${name}-next`] : [name];
      const ends = names.map((one) => kubectl.delete(createdMs + lifeMs, SESSION, podRef(one)));
      return [...boundPod(context, name, node, shape, createdMs), ...changes[change], ...ends];
    });
}

export const PRIORITY_CLASS = priorityClass(PRIORITY, { value: 1000 });

export function podOf(name: string, nodeName: string, { metadata, spec }: PodShape): ManifestSpec {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, name, namespace: "default", labels: { app: name } },
    spec: { ...spec, nodeName },
  };
}
