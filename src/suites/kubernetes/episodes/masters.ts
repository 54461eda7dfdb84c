import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import {
  anyApiServer,
  anyWorkload,
  type ClusterEpisode,
  type ClusterEpisodeContext,
  EMPTY_EPISODE,
  episodeStart,
  workloadRef,
} from "../episode.ts";
import { IMAGES, manifestsOf, namespaceManifest } from "../workloads.ts";

/** Requests of controllers. A crash between two of them leaves work half done. */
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

/** The active controller manager dies or is cut off between two requests. Another one takes over, or it comes back itself. */
export function managerDies(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet");
  return fc
    .record({
      atMs: episodeStart(setting),
      detail: fc.constantFrom(...MANAGER_CALLS),
      nth: fc.integer({ min: 1, max: 5 }),
      edge: fc.constantFrom("before" as const, "after" as const),
      how: fc.constantFrom("kill" as const, "kill" as const, "pause" as const, "cut" as const),
      downMs: fc.constantFrom(200, setting.leaseMs, setting.leaseMs * 3),
      plan: workload ?? fc.constant(null),
      image: fc.constantFrom(IMAGES.v2, IMAGES.slow),
    })
    .map(({ atMs, detail, nth, edge, how, downMs, plan, image }) => {
      const on = { effect: "send", detail, nth, edge } as const;
      const workload: ClusterOperation[] = [];
      if (plan !== null && plan.kind !== "ReplicaSet")
        workload.push({ kind: "setImage", atMs: atMs + 10, session: 0, ...workloadRef(plan), container: "*", image });
      if (plan !== null && plan.kind === "ReplicaSet")
        workload.push({
          kind: "scale",
          atMs: atMs + 10,
          session: 0,
          ...workloadRef(plan),
          replicas: plan.replicas + 2,
        });
      return { faults: [dies(how, atMs, on, downMs)], workload };
    });
}

function dies(how: "kill" | "pause" | "cut", atMs: number, on: NonNullable<Fault["on"]>, lastsMs: number): Fault {
  switch (how) {
    case "kill":
      return { kind: "kill", atMs, on, target: "self", downMs: lastsMs };
    case "pause":
      return { kind: "pause", atMs, on, target: "self", durationMs: lastsMs };
    case "cut":
      return { kind: "partition", atMs, on, side: ["self"], direction: "both", durationMs: lastsMs };
  }
}

/** A whole master or one of its processes fails, while a workload is scaled. */
export function masterFails(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const { cast } = setting;
  const workload = anyWorkload(setting, "Deployment", "StatefulSet");
  return fc
    .record({
      atMs: episodeStart(setting),
      target: fc.constantFrom(...cast.masters, ...cast.members, "leader", "managerLeader", "schedulerLeader", "api"),
      how: fc.constantFrom("crash" as const, "partition" as const, "kill" as const),
      lastsMs: fc.integer({ min: 500, max: setting.leaseMs * 3 }),
      plan: workload ?? fc.constant(null),
      replicas: fc.integer({ min: 0, max: 5 }),
      afterMs: fc.integer({ min: -1000, max: 2000 }),
    })
    .map(({ atMs, target, how, lastsMs, plan, replicas, afterMs }) => {
      const fault: Fault =
        how === "partition"
          ? { kind: how, atMs, side: [target], direction: "both", durationMs: lastsMs }
          : how === "crash"
            ? { kind: how, atMs, target, downMs: lastsMs, torn: false }
            : { kind: how, atMs, target, downMs: lastsMs };
      const workload: ClusterOperation[] =
        plan === null
          ? []
          : [{ kind: "scale", atMs: Math.max(0, atMs + afterMs), session: 1, ...workloadRef(plan), replicas }];
      return { faults: [fault], workload };
    });
}

/**
 * Messages from the store to one API server are late. Meanwhile a workload changes, and a client that restarts and connects to this
 * server sees the old state.
 */
export function staleServer(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const { cast } = setting;
  const workload = anyWorkload(setting, "Deployment", "ReplicaSet", "StatefulSet", "Job");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting),
      server: fc.integer({ min: 0, max: cast.apiServers.length - 1 }),
      lastsMs: fc.integer({ min: 1000, max: 12_000 }),
      plan: workload,
      what: fc.constantFrom("scale" as const, "delete" as const, "recreate" as const, "setImage" as const),
      afterMs: fc.integer({ min: 50, max: 2000 }),
      newcomer: fc.constantFrom("managerLeader", "schedulerLeader", "busyKubelet", ...cast.kubelets),
      cut: fc.boolean(),
    })
    .map(({ atMs, server, lastsMs, plan, what, afterMs, newcomer, cut }) => {
      const api = cast.apiServers[server]!;
      const local = cast.members[server];
      const isStacked = cast.memberHosts[server] === cast.masters[server];
      const behind: Fault[] =
        isStacked && local !== undefined
          ? [{ kind: "partition", atMs, durationMs: lastsMs, side: [local], direction: "in" }]
          : cast.members.map((from): Fault => ({ kind: "clog", atMs, durationMs: lastsMs, from, to: api }));
      const away: Fault = { kind: "kill", atMs: atMs + afterMs + 1000, target: newcomer, downMs: 50 };
      const others = cast.apiServers.filter((other) => other !== api);
      const closed: Fault[] = cut
        ? others.map((to): Fault => ({ kind: "link", atMs, durationMs: lastsMs, from: newcomer, to, loss: 1 }))
        : [];
      return { faults: [...behind, away, ...closed], workload: changed(what, plan, atMs + afterMs) };
    });
}

type Change = "scale" | "delete" | "recreate" | "setImage";

function changed(what: Change, plan: Parameters<typeof workloadRef>[0], atMs: number): ClusterOperation[] {
  const named = workloadRef(plan);
  const isJob = plan.kind === "Job";
  switch (what) {
    case "scale":
      if (isJob) return [];
      return [
        { kind: "scale", atMs, session: 2, ...named, replicas: 0 },
        { kind: "scale", atMs: atMs + 1500, session: 2, ...named, replicas: plan.replicas },
      ];
    case "setImage":
      return isJob || plan.kind === "ReplicaSet"
        ? []
        : [{ kind: "setImage", atMs, session: 2, ...named, container: "*", image: IMAGES.v2 }];
    case "delete":
      return [{ kind: "delete", atMs, session: 2, ...named, wait: true }];
    case "recreate":
      return [
        { kind: "delete", atMs, session: 2, ...named, wait: true },
        { kind: "apply", atMs: atMs + 1, session: 2, objects: manifestsOf(plan), manifests: [] },
      ];
  }
}

/** Messages from an API server to one client are late or lost, so that a watch lags or breaks silently. */
export function cutWatch(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const { cast } = setting;
  const workload = anyWorkload(setting, "Deployment", "ReplicaSet", "StatefulSet", "Job", "DaemonSet");
  return fc
    .record({
      atMs: episodeStart(setting),
      from: anyApiServer(setting),
      to: fc.constantFrom("managerLeader", "managerLeader", "schedulerLeader", "busyKubelet", ...cast.kubelets),
      how: fc.constantFrom("clog" as const, "link" as const),
      lastsMs: fc.integer({ min: 500, max: 10_000 }),
      plan: workload ?? fc.constant(null),
      what: fc.constantFrom("scale" as const, "delete" as const, "recreate" as const, "setImage" as const),
      afterMs: fc.integer({ min: 0, max: 1000 }),
    })
    .map(({ atMs, from, to, how, lastsMs, plan, what, afterMs }) => ({
      faults: [
        how === "clog"
          ? { kind: how, atMs, durationMs: lastsMs, from, to }
          : { kind: how, atMs, durationMs: lastsMs, from, to, loss: 1 },
      ],
      workload: plan === null ? [] : changed(plan.kind === "DaemonSet" ? "recreate" : what, plan, atMs + afterMs),
    }));
}

/** kubectl gets no answer to a request, which may have succeeded. */
export function lostResponse(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting),
      plan: workload,
      replicas: fc.integer({ min: 1, max: 5 }),
      nth: fc.integer({ min: 1, max: 4 }),
      lastsMs: fc.integer({ min: 100, max: 6000 }),
      again: fc.boolean(),
    })
    .map(({ atMs, plan, replicas, nth, lastsMs, again }) => {
      const on = { process: "kubectl", effect: "send", detail: "apiCall", nth, edge: "after" } as const;
      const workload: ClusterOperation[] = [
        { kind: "apply", atMs: atMs + 10, session: 0, objects: manifestsOf({ ...plan, replicas }), manifests: [] },
      ];
      if (again)
        workload.push({ kind: "apply", atMs: atMs + 500, session: 1, objects: manifestsOf(plan), manifests: [] });
      return {
        faults: [{ kind: "partition", atMs, on, side: ["kubectl"], direction: "in", durationMs: lastsMs }],
        workload,
      };
    });
}

/** Somebody keeps writing an object that its controller has to update, too. */
export function competingWriter(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet", "Job");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting),
      plan: workload,
      count: fc.integer({ min: 5, max: 60 }),
      everyMs: fc.constantFrom(10, 20, 50),
      replicas: fc.integer({ min: 1, max: 6 }),
      afterMs: fc.integer({ min: 0, max: 300 }),
    })
    .map(({ atMs, plan, count, everyMs, replicas, afterMs }) => {
      const named = workloadRef(plan);
      const workload: ClusterOperation[] = [{ kind: "rewrite", atMs, session: 0, ...named, count, everyMs }];
      const scales = plan.kind !== "DaemonSet" && plan.kind !== "Job";
      if (scales) workload.push({ kind: "scale", atMs: atMs + afterMs, session: 1, ...named, replicas });
      return { faults: [], workload };
    });
}

/** A workload gets an image that never gets ready or does not exist. Then the rollout is undone, or gets a good image. */
export function badRollout(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "DaemonSet");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting, 10_000),
      plan: workload,
      image: fc.constantFrom(IMAGES.broken, IMAGES.missing),
      lastsMs: fc.integer({ min: 300, max: 8000 }),
      undo: fc.boolean(),
      paused: fc.boolean(),
    })
    .map(({ atMs, plan, image, lastsMs, undo, paused }) => {
      const named = workloadRef(plan);
      const at = { session: 1, ...named };
      const workload: ClusterOperation[] = [
        { kind: "setImage", atMs, ...at, container: "*", image },
        undo && !paused
          ? { kind: "rolloutUndo", atMs: atMs + lastsMs, ...at, toRevision: 0 }
          : { kind: "setImage", atMs: atMs + lastsMs, ...at, container: "*", image: IMAGES.v1 },
      ];
      if (paused && plan.kind === "Deployment")
        workload.push(
          { kind: "rolloutPause", atMs: atMs + Math.floor(lastsMs / 2), ...at, paused: true },
          { kind: "rolloutPause", atMs: atMs + lastsMs + 1000, ...at, paused: false },
        );
      return { faults: [], workload };
    });
}

/** A namespace with a workload is created and deleted, and sometimes created again. */
export function namespaceDeleted(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "Job", "ReplicaSet");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting, 10_000),
      plan: workload,
      lastsMs: fc.integer({ min: 500, max: 6000 }),
      again: fc.boolean(),
      trouble: fc.constantFrom("none" as const, "manager" as const, "watch" as const),
    })
    .map(({ atMs, plan, lastsMs, again, trouble }) => {
      const objects = [namespaceManifest("extra"), ...manifestsOf({ ...plan, namespace: "extra", claims: "none" })];
      const make = { kind: "apply", session: 2, objects, manifests: [] } as const;
      const gone = { kind: "delete", session: 2, resource: "namespaces", namespace: "", name: "extra" } as const;
      const deletedAt = atMs + lastsMs;
      const workload: ClusterOperation[] = [
        { ...make, atMs },
        { ...gone, atMs: deletedAt, wait: true },
      ];
      if (again) workload.push({ ...make, atMs: deletedAt + 1 });
      const faults: Fault[] =
        trouble === "none"
          ? []
          : trouble === "manager"
            ? [{ kind: "kill", atMs: deletedAt + 200, target: "managerLeader", downMs: 1000 }]
            : [{ kind: "clog", atMs: deletedAt - 100, from: "api", to: "managerLeader", durationMs: 3000 }];
      return { workload, faults };
    });
}

/** The clock of a master jumps, possibly that of the active controller manager. */
export function masterClockJump(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const { cast } = setting;
  return fc
    .record({
      atMs: episodeStart(setting),
      target: fc.constantFrom(...cast.masters, "managerLeader"),
      byMs: fc.constantFrom(-3_600_000, -5000, 5000, 3_600_000),
      kill: fc.boolean(),
    })
    .map(({ atMs, target, byMs, kill }) => ({
      workload: [],
      faults: [
        { kind: "clockJump", atMs, target, byMs },
        ...(kill ? [{ kind: "kill", atMs: atMs + 500, target: "managerLeader", downMs: 2000 } as const] : []),
      ],
    }));
}
