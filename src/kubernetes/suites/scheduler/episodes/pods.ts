import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { drawEpisode, type EpisodeGenerator, episodeStart, kubectl, objectRef, podRef } from "../../shared/episode.ts";
import { serverRestarts } from "../../shared/episodes/watch-delays.ts";
import type { Priority } from "../../shared/features/scheduling/resources.ts";
import { appSelector } from "../../shared/features/scheduling/topology.ts";
import { disruptionBudget, IMAGES } from "../../shared/workloads.ts";
import { placedPodPlan, pod, podPlan, replicaSetOf } from "../workloads.ts";
import {
  AT_ATTEMPT,
  applyInSequence,
  delayedResponses,
  LEADER,
  podDeleted,
  schedulerFault,
  schedulerFaults,
  watchEventLoss,
} from "./actions.ts";

/** Requests of the scheduler at which it may die or get no answer. */
const POINTS = [
  "apiCall create pods/binding",
  "apiCall create pods/binding",
  "apiCall delete pods",
  "apiCall patch pods/status",
  "apiCall patch persistentvolumeclaims",
  "apiCall update persistentvolumes",
] as const;

const podBatch = fc.record({
  pods: podPlan,
  count: fc.integer({ min: 1, max: 5 }),
  everyMs: fc.constantFrom(0, 5, 200),
});

/** The scheduler dies between two requests, or gets no answer to one, or the pod is deleted at that moment. */
export const interruptedRequest: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 8000),
    detail: fc.constantFrom(...POINTS),
    nth: fc.integer({ min: 1, max: 4 }),
    edge: fc.constantFrom("before", "after"),
    mode: fc.constantFrom("kill", "unanswered", "server", "withdrawn"),
    durationMs: fc.constantFrom(50, 600, 2000, 2000, 6000),
    podBatch,
  }).map(({ atMs, detail, nth, edge, mode, durationMs, podBatch: { pods, count, everyMs } }) => {
    const on = onSend(LEADER, detail, nth, edge);
    const list = Array.from({ length: count }, (_, i) => pod(`cut-${i + 1}`, { ...pods, app: "cut", friend: "w1" }));
    const workload = [...applyInSequence(list, atMs + 100, { everyMs })];
    if (mode === "withdrawn") workload.push(podDeleted("cut-1", atMs + 100, { on }));
    const faults = {
      kill: [outage("kill", { atMs, on }, "self", durationMs)],
      unanswered: delayedResponses(cast, { atMs, on }, durationMs),
      server: serverRestarts(cast, { atMs, on }, Math.min(durationMs, 600)),
      withdrawn: [],
    };
    return { faults: faults[mode], workload };
  });
};

const important = fc.constantFrom<Priority[]>("high", "urgent", "urgent", "patient");

/**
 * Pods with a high priority preempt others, which a ReplicaSet may create again. Pods with other priorities arrive at
 * the same time. One of the important pods may be deleted just after it has preempted others.
 */
export const preemptingPods: EpisodeGenerator = (context) => {
  const nodes = context.cast.nodes.length;
  return drawEpisode({
    atMs: episodeStart(context, 10_000, 6000),
    first: important,
    second: fc.constantFrom<(Priority | null)[]>(null, "patient", "high", "urgent"),
    counts: fc.tuple(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 0, max: 3 })),
    laterMs: fc.integer({ min: 0, max: 3000 }),
    pods: placedPodPlan(context, "major", ["minor", "filler"]),
    budget: fc.constantFrom(null, null, 0, 1, 2),
    cpu: fc.constantFrom("500m", "1000m", "1000m", "1500m"),
    fillerCpu: fc.constantFrom("500m", "800m", "1000m"),
    fill: weighted([5, true], [1, false]),
    withdrawn: fc.constantFrom("no", "atAttempt", "atDelete", "later"),
    withdrawnMs: fc.integer({ min: 50, max: 1500 }),
    sideEffect: fc.constantFrom("none", "unanswered", "server", "roomElsewhere"),
    faultKind: schedulerFault,
    faultMs: fc.integer({ min: 100, max: 4000 }),
    faultAfterMs: fc.integer({ min: 0, max: 2500 }),
  }).map((drawn) => {
    const { atMs, first, second, counts, laterMs, pods, budget, cpu, fill, withdrawn, sideEffect } = drawn;
    const list = (name: string, priority: Priority | null, count: number) =>
      Array.from({ length: count }, (_, i) => pod(`${name}-${i + 1}`, { ...pods, cpu, priority, app: name }));
    const filler = { ...pods, patches: [], cpu: drawn.fillerCpu, priority: "low" as const, app: "filler" };
    const fillers = [replicaSetOf("filler", nodes * 3, filler), ...fillerBudget(budget)];
    const workload: ClusterOperation[] = [
      ...(fill ? applyInSequence(fillers, Math.max(0, atMs - 5000)) : []),
      ...applyInSequence(list("major", first, counts[0]), atMs, { everyMs: 20 }),
      ...applyInSequence(list("minor", second, counts[1]), atMs + laterMs, { everyMs: 20, session: 1 }),
    ];
    if (sideEffect === "roomElsewhere")
      workload.push(kubectl.scale(atMs + drawn.withdrawnMs, 3, objectRef("replicasets", "default", "filler"), 1));
    if (withdrawn === "later") workload.push(podDeleted("major-1", atMs + drawn.withdrawnMs));
    else if (withdrawn === "atDelete") workload.push(podDeleted("major-1", atMs, { on: atDeletion }));
    else if (withdrawn === "atAttempt") workload.push(podDeleted("major-1", atMs, { on: AT_ATTEMPT }));
    const faults: Fault[] = [...schedulerFaults(drawn.faultKind, context, atMs + drawn.faultAfterMs, drawn.faultMs)];
    const when = { atMs, on: atDeletion };
    if (sideEffect === "unanswered") faults.push(...delayedResponses(context.cast, when, 2000));
    if (sideEffect === "server") faults.push(...serverRestarts(context.cast, when, 300));
    return { workload, faults };
  });
};

function fillerBudget(maxUnavailable: number | null): readonly ManifestSpec[] {
  if (maxUnavailable === null) return [];
  return [disruptionBudget("default", "filler", { maxUnavailable, selector: appSelector("filler") })];
}

/** The fault point at which the scheduler sends the deletion of a preempted pod. */
const atDeletion = onSend(LEADER, "apiCall delete pods");

/** Pods with scheduling gates, which are removed one by one. The first pod may be deleted before that. */
export const gatedPods: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 8000),
    podBatch,
    priority: fc.constantFrom<(Priority | null)[]>(null, "high"),
    ungateMs: fc.integer({ min: 300, max: 5000 }),
    deleted: fc.boolean(),
    faultKind: schedulerFault,
    faultMs: fc.integer({ min: 100, max: 3000 }),
  }).map(({ atMs, podBatch: { pods, count, everyMs }, priority, ungateMs, deleted, faultKind, faultMs }) => {
    const names = Array.from({ length: count }, (_, i) => `gated-${i + 1}`);
    const last = { name: "example.com/quota" };
    const gates = { schedulingGates: [{ name: "example.com/review" }, last] };
    const list = names.map((name) => pod(name, { ...pods, priority, app: "gated", friend: "w1" }, gates));
    const removeGates = (name: string, i: number) =>
      [[last], null].map((schedulingGates, step) =>
        kubectl.patch(atMs + ungateMs + (i + step - 1) * 150, 3, podRef(name), {
          spec: { schedulingGates },
        }),
      );
    return {
      workload: [
        ...applyInSequence(list, atMs, { everyMs }),
        ...(deleted ? [podDeleted(names[0]!, atMs + ungateMs - 50)] : []),
        ...names.flatMap(removeGates),
      ],
      faults: schedulerFaults(faultKind, context, atMs + ungateMs - 100, faultMs),
    };
  });

/** Pods wait until another pod starts or ends near them. That pod is then created, deleted, or gets another label. */
export const affinityTargetChurn: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 10_000),
    pods: podPlan,
    constraint: fc.constantFrom("together", "apartInZone", "apart", "hostPort", "gpu"),
    count: fc.integer({ min: 1, max: 4 }),
    createMs: fc.integer({ min: 500, max: 4000 }),
    deleteMs: fc.integer({ min: 500, max: 4000 }),
    relabelled: fc.boolean(),
    faultKind: schedulerFault,
    faultMs: fc.integer({ min: 100, max: 3000 }),
  }).map(({ atMs, pods, constraint, count, createMs, deleteMs, relabelled, faultKind, faultMs }) => {
    const plan = { ...pods, cpu: "100m", priority: null };
    const waiting = Array.from({ length: count }, (_, i) =>
      pod(`waiting-${i + 1}`, { ...plan, wishes: [constraint], app: "waiting", friend: "friend" }),
    );
    const wishes = constraint === "hostPort" || constraint === "gpu" ? [constraint] : [];
    const friend = pod("friend", { ...plan, wishes, app: relabelled ? "stranger" : "friend", friend: "w1" });
    const relabel = kubectl.label(atMs + createMs, 1, podRef("friend"), {
      app: constraint === "apartInZone" ? "nobody" : "friend",
    });
    const isFirst = constraint !== "together" || relabelled;
    return {
      workload: [
        ...applyInSequence([friend], isFirst ? atMs - 400 : atMs + createMs, { session: 1 }),
        ...applyInSequence(waiting, atMs, { everyMs: 10 }),
        ...(relabelled ? [relabel] : []),
        podDeleted("friend", atMs + createMs + deleteMs),
      ],
      faults: schedulerFaults(faultKind, context, atMs + createMs - 100, faultMs),
    };
  });

/** Pods are deleted, and one is created again with the same name, while the scheduler gets no events. */
export const missedPodDeletions: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 9000),
    podBatch,
    recreate: fc.boolean(),
    lossMs: fc.constantFrom(3000, 4500),
  }).map(({ atMs, podBatch: { pods, count, everyMs }, recreate, lossMs }) => {
    const plan = { ...pods, graceSeconds: 1, image: IMAGES.v1, app: "fleeting", friend: "w1" };
    const list = Array.from({ length: count }, (_, i) => pod(`fleeting-${i + 1}`, plan));
    return {
      workload: [
        ...applyInSequence(list, atMs - 2000, { everyMs }),
        ...list.map((_, i) => podDeleted(`fleeting-${i + 1}`, atMs + 100 + i)),
        ...(recreate ? applyInSequence(list.slice(0, 1), atMs + lossMs - 300, { session: 1 }) : []),
      ],
      faults: watchEventLoss(context.cast, atMs, lossMs),
    };
  });

/** Another scheduler takes over while many pods arrive, and the old one may still believe it is active. */
export const schedulerFailover: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, context.leaseMs * 2),
    podBatch,
    mode: fc.constantFrom("kill", "pause", "partition"),
    durationMs: fc.integer({ min: 500, max: 8000 }),
    beforeMs: fc.constantFrom(0, 50, 300),
  }).map(({ atMs, podBatch: { pods, everyMs }, mode, durationMs, beforeMs }) => {
    const list = Array.from({ length: 6 }, (_, i) => pod(`rush-${i + 1}`, { ...pods, app: "rush", friend: "w1" }));
    return {
      workload: applyInSequence(list, atMs, { everyMs: everyMs + 20 }),
      faults: schedulerFaults(mode, context, atMs + beforeMs, durationMs),
    };
  });
