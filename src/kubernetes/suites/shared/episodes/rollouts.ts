import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import { listOf } from "../draws.ts";
import {
  anyWorkload,
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  objectRef,
  workloadRef,
} from "../episode.ts";
import { IMAGES } from "../workloads.ts";

const image = fc.constantFrom(IMAGES.v1, IMAGES.v2, IMAGES.slow, "app:v3", "slow:v2");

/** Two or three rollouts of a workload overlap, and it may be scaled at the same time. */
export const rollover: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 15_000),
    plan: anyWorkload(context, "Deployment", "Deployment", "StatefulSet", "DaemonSet"),
    images: listOf(image, 2, 3),
    everyMs: fc.constantFrom(50, 400, 1500, 4000),
    replicas: fc.option(fc.integer({ min: 1, max: 6 }), { freq: 3 }),
  }).map(({ atMs, plan, images, everyMs, replicas }) => {
    const ref = workloadRef(plan);
    const workload = images.map((image, i) => kubectl.setImage(atMs + i * everyMs, 1, ref, image));
    if (replicas !== null && plan.kind !== "DaemonSet")
      workload.push(kubectl.scale(atMs + Math.ceil(everyMs / 2), 2, ref, replicas));
    return { workload };
  });

/** A person deletes pods of a StatefulSet during a rollout, with their own grace period or with a short one. */
export const podsDeletedInUpdate: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 15_000),
    plan: anyWorkload(context, "StatefulSet"),
    image,
    replicas: fc.integer({ min: 2, max: 4 }),
    deletions: listOf(
      fc.record({ ordinal: fc.nat(3), afterMs: fc.integer({ min: 200, max: 12_000 }), now: fc.boolean() }),
      1,
      3,
    ),
  }).map(({ atMs, plan, image, replicas, deletions }) => {
    const ref = workloadRef(plan);
    const updatedAt = atMs + 4000;
    const workload = [kubectl.scale(atMs, 1, ref, replicas), kubectl.setImage(updatedAt, 1, ref, image)];
    for (const { ordinal, afterMs, now } of deletions) {
      const pod = objectRef("pods", plan.namespace, `${plan.name}-${ordinal}`);
      workload.push(kubectl.delete(updatedAt + afterMs, 2, pod, now ? { gracePeriodSeconds: 1 } : {}));
    }
    return { workload };
  });
