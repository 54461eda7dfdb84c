import { onSend, outage } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import {
  anyApiServer,
  anyWorkload,
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  workloadRef,
} from "../episode.ts";
import { IMAGES, manifestsOf, namespaceManifest } from "../workloads.ts";
import { staleApiServer } from "./watch-delays.ts";

/** Requests of controllers at which a fault is injected. A crash between two of them leaves work half done. */
const MANAGER_CALLS = [
  "apiCall create pods",
  "apiCall create pods",
  "apiCall delete pods",
  "apiCall create replicasets",
  "apiCall update replicasets",
  "apiCall update deployments/status",
  "apiCall update replicasets/status",
  "apiCall create controllerrevisions",
  "apiCall patch pods",
  "apiCall create jobs",
  "apiCall update jobs/status",
  "apiCall update nodes",
  "apiCall patch nodes",
  "apiCall update poddisruptionbudgets/status",
  "apiCall update endpointslices",
  "apiCall update namespaces/finalize",
] as const;

/** The active controller manager dies or is cut off between two requests. Another one takes over, or it recovers. */
export const managerDies: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    detail: fc.constantFrom(...MANAGER_CALLS),
    nth: fc.integer({ min: 1, max: 5 }),
    edge: fc.constantFrom("before", "after"),
    mode: fc.constantFrom("kill", "kill", "pause", "partition"),
    downMs: fc.constantFrom(200, context.leaseMs, context.leaseMs * 3),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet") ?? fc.constant(null),
    image: fc.constantFrom(IMAGES.v2, IMAGES.slow),
  }).map(({ atMs, detail, nth, edge, mode, downMs, plan, image }) => {
    const on = { effect: "send", detail, nth, edge } as const;
    const workload: ClusterOperation[] = [];
    if (plan !== null && plan.kind !== "ReplicaSet")
      workload.push(kubectl.setImage(atMs + 10, 0, workloadRef(plan), image));
    if (plan !== null && plan.kind === "ReplicaSet")
      workload.push(kubectl.scale(atMs + 10, 0, workloadRef(plan), plan.replicas + 2));
    return { faults: [outage(mode, { atMs, on }, "self", downMs)], workload };
  });

/** A whole master or one of its processes fails, while a workload is scaled. */
export const masterFails: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context),
    target: fc.constantFrom(...cast.masters, ...cast.members, "leader", "managerLeader", "schedulerLeader", "api"),
    mode: fc.constantFrom("crash", "partition", "kill"),
    durationMs: fc.integer({ min: 500, max: context.leaseMs * 3 }),
    plan: anyWorkload(context, "Deployment", "StatefulSet") ?? fc.constant(null),
    replicas: fc.integer({ min: 0, max: 5 }),
    afterMs: fc.integer({ min: -1000, max: 2000 }),
  }).map(({ atMs, target, mode, durationMs, plan, replicas, afterMs }) => {
    const workload: ClusterOperation[] =
      plan === null ? [] : [kubectl.scale(Math.max(0, atMs + afterMs), 1, workloadRef(plan), replicas)];
    return { faults: [outage(mode, { atMs }, target, durationMs)], workload };
  });
};

/**
 * Messages from the store to one API server are late. Meanwhile a workload changes, and a client that restarts and
 * connects to this server sees the old state.
 */
export const staleServer: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context),
    server: fc.integer({ min: 0, max: cast.apiServers.length - 1 }),
    durationMs: fc.integer({ min: 1000, max: 12_000 }),
    plan: anyWorkload(context, "Deployment", "ReplicaSet", "StatefulSet", "Job"),
    action: fc.constantFrom("scale", "delete", "recreate", "setImage"),
    afterMs: fc.integer({ min: 50, max: 2000 }),
    client: fc.constantFrom("managerLeader", "schedulerLeader", "busyKubelet", ...cast.kubelets),
    cut: fc.boolean(),
  }).map(({ atMs, server, durationMs, plan, action, afterMs, client, cut }) => {
    const api = cast.apiServers[server]!;
    const behind = staleApiServer(cast, server, atMs, durationMs);
    const restart: Fault = { kind: "kill", atMs: atMs + afterMs + 1000, target: client, downMs: 50 };
    const others = cast.apiServers.filter((other) => other !== api);
    const closed = cut
      ? others.map((to): Fault => ({ kind: "link", atMs, durationMs, from: client, to, loss: 1 }))
      : [];
    return { faults: [...behind, restart, ...closed], workload: changeWorkload(action, plan, atMs + afterMs) };
  });
};

type Change = "scale" | "delete" | "recreate" | "setImage";

function changeWorkload(action: Change, plan: WorkloadPlan, atMs: number): ClusterOperation[] {
  const ref = workloadRef(plan);
  switch (action) {
    case "scale":
      if (plan.kind === "Job") return [];
      return [kubectl.scale(atMs, 2, ref, 0), kubectl.scale(atMs + 1500, 2, ref, plan.replicas)];
    case "setImage":
      return plan.kind === "Job" || plan.kind === "ReplicaSet" ? [] : [kubectl.setImage(atMs, 2, ref, IMAGES.v2)];
    case "delete":
      return [kubectl.delete(atMs, 2, ref, { wait: true })];
    case "recreate":
      return [kubectl.delete(atMs, 2, ref, { wait: true }), kubectl.apply(atMs + 1, 2, manifestsOf(plan))];
  }
}

/** Messages from an API server to one client are late or lost, so that a watch lags or breaks silently. */
export const cutWatch: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context),
    from: anyApiServer(context),
    to: fc.constantFrom("managerLeader", "managerLeader", "schedulerLeader", "busyKubelet", ...cast.kubelets),
    mode: fc.constantFrom("clog", "link"),
    durationMs: fc.integer({ min: 500, max: 10_000 }),
    plan: anyWorkload(context, "Deployment", "ReplicaSet", "StatefulSet", "Job", "DaemonSet") ?? fc.constant(null),
    action: fc.constantFrom("scale", "delete", "recreate", "setImage"),
    afterMs: fc.integer({ min: 0, max: 1000 }),
  }).map(({ atMs, from, to, mode, durationMs, plan, action, afterMs }) => ({
    faults: [
      // Nothing is lost within a host, and a sole master has the API server and both leaders.
      mode === "clog" || (cast.masters.length === 1 && to.endsWith("Leader"))
        ? { kind: "clog", atMs, durationMs, from, to }
        : { kind: mode, atMs, durationMs, from, to, loss: 1 },
    ],
    workload:
      plan === null ? [] : changeWorkload(plan.kind === "DaemonSet" ? "recreate" : action, plan, atMs + afterMs),
  }));
};

/** kubectl gets no answer to a request, which may have succeeded. */
export const lostResponse: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet"),
    replicas: fc.integer({ min: 1, max: 5 }),
    nth: fc.integer({ min: 1, max: 4 }),
    durationMs: fc.integer({ min: 100, max: 6000 }),
    recreate: fc.boolean(),
  }).map(({ atMs, plan, replicas, nth, durationMs, recreate }) => {
    const on = onSend("kubectl", "apiCall", nth);
    const workload: ClusterOperation[] = [kubectl.apply(atMs + 10, 0, manifestsOf({ ...plan, replicas }))];
    if (recreate) workload.push(kubectl.apply(atMs + 500, 1, manifestsOf(plan)));
    return { faults: [{ kind: "partition", atMs, on, side: ["kubectl"], direction: "in", durationMs }], workload };
  });

/** Somebody keeps writing an object that its controller has to update, too. */
export const competingWriter: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet", "Job"),
    count: fc.integer({ min: 5, max: 60 }),
    everyMs: fc.constantFrom(10, 20, 50),
    replicas: fc.integer({ min: 1, max: 6 }),
    afterMs: fc.integer({ min: 0, max: 300 }),
  }).map(({ atMs, plan, count, everyMs, replicas, afterMs }) => {
    const ref = workloadRef(plan);
    const workload: ClusterOperation[] = [{ kind: "rewrite", atMs, session: 0, ...ref, count, everyMs }];
    const scales = plan.kind !== "DaemonSet" && plan.kind !== "Job";
    if (scales) workload.push(kubectl.scale(atMs + afterMs, 1, ref, replicas));
    return { workload };
  });

/** A workload gets an image that never gets ready or does not exist. Then it is rolled back, or gets a good image. */
export const badRollout: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 10_000),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "DaemonSet"),
    image: fc.constantFrom(IMAGES.broken, IMAGES.missing),
    durationMs: fc.integer({ min: 300, max: 8000 }),
    undo: fc.boolean(),
    paused: fc.boolean(),
  }).map(({ atMs, plan, image, durationMs, undo, paused }) => {
    const ref = workloadRef(plan);
    const at = { session: 1, ...ref };
    const workload: ClusterOperation[] = [
      kubectl.setImage(atMs, 1, ref, image),
      undo && !paused
        ? { kind: "rolloutUndo", atMs: atMs + durationMs, ...at, toRevision: 0 }
        : kubectl.setImage(atMs + durationMs, 1, ref, IMAGES.v1),
    ];
    if (paused && plan.kind === "Deployment")
      workload.push(
        { kind: "rolloutPause", atMs: atMs + Math.floor(durationMs / 2), ...at, paused: true },
        { kind: "rolloutPause", atMs: atMs + durationMs + 1000, ...at, paused: false },
      );
    return { workload };
  });

/** A namespace with a workload is created and deleted, and sometimes created again. */
export const namespaceDeleted: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 10_000),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "Job", "ReplicaSet"),
    durationMs: fc.integer({ min: 500, max: 6000 }),
    recreate: fc.boolean(),
    faultKind: fc.constantFrom("none", "manager", "watch"),
  }).map(({ atMs, plan, durationMs, recreate, faultKind }) => {
    const objects = [namespaceManifest("extra"), ...manifestsOf({ ...plan, namespace: "extra", claims: "none" })];
    const creation = { kind: "apply", session: 2, objects, manifests: [] } as const;
    const deletion = { kind: "delete", session: 2, resource: "namespaces", namespace: "", name: "extra" } as const;
    const deletedAt = atMs + durationMs;
    const workload: ClusterOperation[] = [
      { ...creation, atMs },
      { ...deletion, atMs: deletedAt, wait: true },
    ];
    if (recreate) workload.push({ ...creation, atMs: deletedAt + 1 });
    const faults: Record<typeof faultKind, Fault[]> = {
      none: [],
      manager: [outage("kill", { atMs: deletedAt + 200 }, "managerLeader", 1000)],
      watch: [{ kind: "clog", atMs: deletedAt - 100, from: "api", to: "managerLeader", durationMs: 3000 }],
    };
    return { workload, faults: faults[faultKind] };
  });

/** The clock of a master jumps, possibly that of the active controller manager. */
export const masterClockJump: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context),
    target: fc.constantFrom(...cast.masters, "managerLeader"),
    byMs: fc.constantFrom(-3_600_000, -5000, 5000, 3_600_000),
    kill: fc.boolean(),
  }).map(({ atMs, target, byMs, kill }) => ({
    faults: [
      { kind: "clockJump", atMs, target, byMs },
      ...(kill ? [{ kind: "kill", atMs: atMs + 500, target: "managerLeader", downMs: 2000 } as const] : []),
    ],
  }));
};
