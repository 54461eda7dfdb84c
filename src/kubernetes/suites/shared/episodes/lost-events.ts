import { onSend, outage } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { listOf } from "../draws.ts";
import {
  anyOf,
  anyWorkload,
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  firstPodOf,
  kubectl,
  workloadRef,
} from "../episode.ts";
import { IMAGES, manifestsOf } from "../workloads.ts";
import { unseenEvent } from "./owners.ts";
import { delayedWatchEvents } from "./watch-delays.ts";

/** The resources whose watch events may be lost: those that controllers write or depend on. */
const LOST_RESOURCES = ["pods", "pods", "endpointslices", "endpointslices", "jobs", "replicasets", "services"] as const;

/** The active controller manager misses events of some resources, and sees their old state for some seconds. */
export const eventsLost: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "ReplicaSet", "Job"),
    lost: listOf(fc.tuple(fc.constantFrom(...LOST_RESOURCES), fc.integer({ min: 1, max: 4 })), 1, 3),
    afterMs: fc.integer({ min: 0, max: 3000 }),
    action: fc.constantFrom("scale", "setImage", "delete", "delete"),
  }).map(({ atMs, plan, lost, afterMs, action }) => {
    const ref = workloadRef(plan);
    const at = atMs + afterMs;
    const pod = firstPodOf(plan);
    const workload: ClusterOperation[] = [];
    if (plan.kind === "Job" || action === "delete")
      workload.push(kubectl.delete(atMs, 0, pod), kubectl.delete(at, 1, pod));
    else if (action === "scale" || plan.kind === "ReplicaSet")
      workload.push(kubectl.scale(atMs, 0, ref, plan.replicas + 1), kubectl.scale(at, 0, ref, plan.replicas));
    else workload.push(kubectl.setImage(atMs, 0, ref, IMAGES.v2));
    return { faults: lost.flatMap(([resource, nth]) => unseenEvent(context, resource, atMs, nth)), workload };
  });

/** A Job starts, while its controller misses events of the Job or of its pods, or gets them late. */
export const missedJobEvents: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 10_000),
    plan: anyWorkload(context, "Job"),
    image: fc.constantFrom(IMAGES.job, IMAGES.failingJob, IMAGES.longJob),
    lost: listOf(fc.tuple(fc.constantFrom("pods", "pods", "jobs"), fc.integer({ min: 1, max: 30 })), 1, 4),
    deletesPods: fc.boolean(),
    heldMs: fc.constantFrom(0, 0, 0, 1000, 3000),
  }).map(({ atMs, plan, image, lost, deletesPods, heldMs }) => {
    const name = `${plan.name}-again`;
    const objects = manifestsOf({ ...plan, name, image, replicas: plan.replicas + 2 });
    const workload: ClusterOperation[] = [kubectl.apply(atMs, 0, objects)];
    // Also deletes pods that have finished. In a long Job, some pods fail while others run.
    if (deletesPods)
      for (const afterMs of [4500, 6500, 9000])
        workload.push(kubectl.delete(atMs + afterMs, 1, firstPodOf({ ...plan, name })));
    // Events are lost, or late if `heldMs` is set.
    const faults = lost.flatMap(([resource, nth]) => {
      if (heldMs === 0) return unseenEvent(context, resource, atMs, nth);
      const on = onSend("managerLeader", "apiCall", nth, "before");
      return delayedWatchEvents(context.cast, resource, { atMs, on }, heldMs);
    });
    return { faults, workload };
  });

/** A service is deleted and created again, or somebody deletes or empties its endpoint slices. */
export const servicesChange: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    plan: anyOf(context.plans.filter(({ kind, service }) => service || kind === "StatefulSet")),
    action: fc.constantFrom("recreate", "recreate", "deleteSlices", "emptySlices"),
    faultKind: fc.constantFrom("none", "none", "manager", "event"),
  }).map(({ atMs, plan, action, faultKind }) => {
    const { name, namespace } = plan;
    const service = { resource: "services", namespace, name };
    const slices = { resource: "endpointslices", namespace, name: `${name}-*` };
    const workloads = {
      recreate: [kubectl.delete(atMs, 0, service, { wait: true }), kubectl.apply(atMs + 1, 0, manifestsOf(plan))],
      deleteSlices: [kubectl.delete(atMs, 0, slices)],
      emptySlices: [kubectl.patch(atMs, 0, slices, { endpoints: [] })],
    };
    const faults = {
      none: [],
      manager: [outage("kill", { atMs: atMs + 2 }, "managerLeader", 200)],
      event: unseenEvent(context, "endpointslices", atMs, 1),
    };
    return { faults: faults[faultKind], workload: workloads[action] };
  });
