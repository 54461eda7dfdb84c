import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import {
  anyWorkload,
  type ClusterEpisode,
  type ClusterEpisodeContext,
  EMPTY_EPISODE,
  episodeStart,
  workloadRef,
} from "../episode.ts";
import { IMAGES } from "../workloads.ts";

const image = fc.constantFrom(IMAGES.v1, IMAGES.v2, IMAGES.slow, "app:v3", "slow:v2");

/** Two or three rollouts of a workload overlap, and it may be scaled at the same time. */
export function rollover(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "Deployment", "StatefulSet", "DaemonSet");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting, 15_000),
      plan: workload,
      images: fc.array(image, { minLength: 2, maxLength: 3, size: "max" }),
      everyMs: fc.constantFrom(50, 400, 1500, 4000),
      replicas: fc.option(fc.integer({ min: 1, max: 6 }), { freq: 3 }),
    })
    .map(({ atMs, plan, images, everyMs, replicas }) => {
      const named = workloadRef(plan);
      const workload = images.map(
        (image, i): ClusterOperation => ({
          kind: "setImage",
          atMs: atMs + i * everyMs,
          session: 1,
          ...named,
          container: "*",
          image,
        }),
      );
      if (replicas !== null && plan.kind !== "DaemonSet")
        workload.push({ kind: "scale", atMs: atMs + Math.ceil(everyMs / 2), session: 2, ...named, replicas });
      return { faults: [], workload };
    });
}

/** A person deletes pods of a StatefulSet during a rollout, with their own grace period or with a short one. */
export function podsDeletedInUpdate(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "StatefulSet");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting, 15_000),
      plan: workload,
      image,
      replicas: fc.integer({ min: 2, max: 4 }),
      deletions: fc.array(
        fc.record({
          ordinal: fc.integer({ min: 0, max: 3 }),
          afterMs: fc.integer({ min: 200, max: 12_000 }),
          now: fc.boolean(),
        }),
        { minLength: 1, maxLength: 3 },
      ),
    })
    .map(({ atMs, plan, image, replicas, deletions }) => {
      const named = workloadRef(plan);
      const updatedAt = atMs + 4000;
      const workload: ClusterOperation[] = [
        { kind: "scale", atMs, session: 1, ...named, replicas },
        { kind: "setImage", atMs: updatedAt, session: 1, ...named, container: "*", image },
      ];
      for (const { ordinal, afterMs, now } of deletions)
        workload.push({
          kind: "delete",
          atMs: updatedAt + afterMs,
          session: 2,
          resource: "pods",
          namespace: plan.namespace,
          name: `${plan.name}-${ordinal}`,
          wait: false,
          ...(now ? { gracePeriodSeconds: 1 } : {}),
        });
      return { faults: [], workload };
    });
}
