/** Generators for the operations that workload features add to a run. */

import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { type ClusterEpisodeContext, episodeStart, kubectl, objectRef, session, workloadRef } from "../../episode.ts";
import { goodImage } from "../../operations.ts";
import { IMAGES } from "../../workloads.ts";
import { type Action, deleting, inSession, patching } from "../lifecycle/actions.ts";

/**
 * Generates the time between two steps: from less than one controller sync up to the time that a few pods take to
 * start.
 */
const gapMs = fc.oneof(fc.integer({ min: 1, max: 100 }), ...[1500, 6000].map((max) => fc.integer({ min: 300, max })));

/** A marker between steps: the next step waits until pods have had time to start or terminate. */
export const SETTLE = "settle";

const settlingMs = fc.integer({ min: 2000, max: 4000 });

/**
 * Generates the operations of these steps, in order and in one session. The gaps between them shrink if the fault phase
 * is too short.
 */
export function inTurn(context: ClusterEpisodeContext, ...parts: (Arbitrary<Action> | typeof SETTLE)[]) {
  const steps = parts.flatMap((part, i) =>
    part === SETTLE ? [] : [fc.tuple(parts[i - 1] === SETTLE ? settlingMs : gapMs, part)],
  );
  const timed = fc.tuple(...steps);
  return fc.tuple(episodeStart(context, 4000 * steps.length), session, timed).map(([startMs, session, drawn]) => {
    const totalMs = drawn.reduce((sum, [gap]) => sum + gap, 0);
    const scale = Math.min(1, (context.chaosMs - startMs) / totalMs);
    let atMs = startMs;
    return drawn.flatMap(([gap, step]) => {
      atMs += Math.floor(gap * scale);
      return inSession(session, step(atMs));
    });
  });
}

/**
 * Generates the image for a rollout: mostly one that the workload has not used before, so that it gets a new revision.
 */
const nextImage = fc.oneof(goodImage, fc.constantFrom("app:v3", "app:v4", "app:v5"));

/** Generates a step that starts a rollout of the workload, by default to an image whose pods become ready. */
export function rollout(plan: WorkloadPlan, image: Arbitrary<string> = nextImage): Arbitrary<Action> {
  return image.map((image) => (atMs) => [kubectl.setImage(atMs, 0, workloadRef(plan), image)]);
}

/**
 * Generates a step that starts a rollout of the workload to an image whose pods become ready late or never. Without a
 * probe, a pod is ready as soon as it runs.
 */
export function slowRollout(plan: WorkloadPlan): Arbitrary<Action> {
  const images = plan.readinessProbe ? ["slow:v2", IMAGES.broken, IMAGES.missing] : [IMAGES.missing, "missing:v2"];
  return rollout(plan, fc.constantFrom<string[]>(...images));
}

export function undo(plan: WorkloadPlan): Arbitrary<Action> {
  return fc
    .nat(2)
    .map((toRevision) => (atMs) => [{ kind: "rolloutUndo", atMs, session: 0, ...workloadRef(plan), toRevision }]);
}

/** Generates a replica count. It is mostly small, because each pod costs simulation events. */
const anySize = weighted([2, 0], [3, 1], [3, 2], [3, 3], [2, 4], [1, 5], [1, 6]);

export function scale(plan: WorkloadPlan, replicas: Arbitrary<number> = anySize): Arbitrary<Action> {
  return replicas.map((replicas) => (atMs) => [kubectl.scale(atMs, 0, workloadRef(plan), replicas)]);
}

export function patchSpec(plan: WorkloadPlan, spec: Arbitrary<ManifestSpec>): Arbitrary<Action> {
  return spec.map((spec) => patching(workloadRef(plan), { spec }));
}

/**
 * Generates a reference to one of a workload's pods. Only the pods of a StatefulSet have predictable names; for other
 * workloads, the reference selects the first pod.
 */
export function anyPod({ kind, name, namespace, replicas }: WorkloadPlan) {
  const suffix = kind === "StatefulSet" ? fc.nat(replicas - 1).map(String) : fc.constant("*");
  return suffix.map((suffix) => objectRef("pods", namespace, `${name}-${suffix}`));
}

export function deletePod(plan: WorkloadPlan): Arbitrary<Action> {
  return anyPod(plan).map((pod) => deleting(pod));
}

export function patchPod(plan: WorkloadPlan, metadata: Arbitrary<ManifestSpec>): Arbitrary<Action> {
  return fc.tuple(anyPod(plan), metadata).map(([pod, metadata]) => patching(pod, { metadata }));
}

/** A running pod gets a deadline that has passed. It fails, and stays until its controller deletes it. */
export function failPod(plan: WorkloadPlan): Arbitrary<Action> {
  return anyPod(plan).map((pod) => patching(pod, { spec: { activeDeadlineSeconds: 1 } }));
}

/** A pod gets an image that does not exist, and so stops being ready. */
export function breakPod(plan: WorkloadPlan): Arbitrary<Action> {
  return anyPod(plan).map((pod) => (atMs) => [
    { ...kubectl.setImage(atMs, 0, pod, IMAGES.missing), container: "main" },
  ]);
}

/**
 * Generates a step that disturbs a workload shortly before or during a rollout: a pod fails or is deleted, or a slow
 * rollout starts.
 */
export function disturbance(plan: WorkloadPlan): Arbitrary<Action> {
  return fc.oneof(failPod(plan), failPod(plan), deletePod(plan), slowRollout(plan));
}
