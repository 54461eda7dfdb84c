import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadKind } from "../../../cluster/scenario/workload-plan.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import {
  anyWorkload,
  type ClusterEpisode,
  type ClusterEpisodeContext,
  EMPTY_EPISODE,
  episodeStart,
  workloadRef,
} from "../episode.ts";
import { manifestsOf, resourceOf } from "../workloads.ts";

const API_VERSIONS: Readonly<Record<WorkloadKind, string>> = {
  Deployment: "apps/v1",
  ReplicaSet: "apps/v1",
  StatefulSet: "apps/v1",
  DaemonSet: "apps/v1",
  Job: "batch/v1",
  CronJob: "batch/v1",
};

/** An object is deleted a second time during its deletion, with another propagation. */
export function deletedTwice(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "ReplicaSet", "Job");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting),
      plan: workload,
      pods: fc.boolean(),
      first: fc.constantFrom("Background" as const, "Orphan" as const, "Foreground" as const),
      second: fc.constantFrom("Foreground" as const, "Foreground" as const, "Orphan" as const),
      afterMs: fc.constantFrom(1, 10, 100, 800),
    })
    .map(({ atMs, plan, pods, first, second, afterMs }) => {
      const { name, namespace } = plan;
      const what = pods ? { resource: "pods", namespace, name: `${name}-*` } : workloadRef(plan);
      const gone = { kind: "delete", ...what, wait: false } as const;
      const workload: ClusterOperation[] = [
        { ...gone, atMs, session: 0, propagation: pods ? "Background" : first },
        { ...gone, atMs: atMs + afterMs, session: 1, propagation: second },
      ];
      return { faults: [], workload };
    });
}

/** An owner is deleted while no controller manager is active, and sometimes created again. */
export function ownerDeletedUnseen(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "ReplicaSet", "Job", "DaemonSet");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting),
      plan: workload,
      afterMs: fc.integer({ min: 50, max: setting.leaseMs - 1000 }),
      downMs: fc.constantFrom(200, setting.leaseMs * 2),
      propagation: fc.constantFrom("Background" as const, "Background" as const, "Foreground" as const),
      again: fc.boolean(),
    })
    .map(({ atMs, plan, afterMs, downMs, propagation, again }) => {
      const at = { atMs: atMs + afterMs, session: 2 };
      const workload: ClusterOperation[] = [{ kind: "delete", ...at, ...workloadRef(plan), propagation, wait: false }];
      if (again)
        workload.push({ kind: "apply", atMs: at.atMs + 1, session: 2, objects: manifestsOf(plan), manifests: [] });
      return { faults: [{ kind: "kill", atMs, target: "managerLeader", downMs }], workload };
    });
}

/** A workload is deleted with orphan propagation, just after it has created pods, which its controller may not have seen yet. */
export function orphanDeletion(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "ReplicaSet");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting),
      plan: workload,
      nth: fc.integer({ min: 1, max: 3 }),
      afterMs: fc.integer({ min: 0, max: 30 }),
      unseen: fc.boolean(),
      again: fc.boolean(),
    })
    .map(({ atMs, plan, nth, afterMs, unseen, again }) => {
      const named = workloadRef(plan);
      const on = {
        process: "managerLeader",
        effect: "send",
        detail: "apiCall create pods",
        nth,
        edge: "after",
      } as const;
      const workload: ClusterOperation[] = [
        { kind: "delete", atMs, on, session: 2, ...named, propagation: "Orphan", wait: false },
        { kind: "scale", atMs: atMs + afterMs, session: 1, ...named, replicas: plan.replicas + 3 },
      ];
      if (again)
        workload.push({ kind: "apply", atMs: atMs + 3000, session: 2, objects: manifestsOf(plan), manifests: [] });
      return { faults: unseen ? [lostEvent("pods", atMs, nth)] : [], workload };
    });
}

/** The active controller manager misses one watch event of a resource. */
export function lostEvent(resource: string, atMs: number, nth: number): Fault {
  const on = { effect: "send", detail: `apiWatchEvents ${resource}`, nth, edge: "before" } as const;
  return { kind: "link", atMs, on, durationMs: 0, from: "self", to: "managerLeader", loss: 1 };
}

/**
 * Somebody writes an owner reference with a wrong name, kind or namespace, alone or next to the right one. Sometimes the garbage
 * collector restarts.
 */
export function wrongOwner(setting: ClusterEpisodeContext): Arbitrary<ClusterEpisode> {
  const workload = anyWorkload(setting, "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet", "Job");
  if (workload === null) return EMPTY_EPISODE;
  return fc
    .record({
      atMs: episodeStart(setting, 10_000),
      plan: workload,
      wrong: fc.constantFrom("name" as const, "kind" as const, "namespace" as const, "namespace" as const),
      alone: fc.boolean(),
      restart: fc.boolean(),
    })
    .map(({ atMs, plan, wrong, alone, restart }) => {
      const { kind, namespace, name } = plan;
      const uid = `uidOf/${resourceOf(kind)}/${namespace}/${name}`;
      const right = { apiVersion: API_VERSIONS[kind], kind, name, uid };
      const bad = {
        ...right,
        ...(wrong === "name" ? { name: `${name}-of-old` } : {}),
        ...(wrong === "kind" ? { apiVersion: "v1", kind: "Service" } : {}),
      };
      const elsewhere = wrong === "namespace";
      const child: ManifestSpec = {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: {
          name: `of-${name}`,
          namespace: elsewhere ? "kube-public" : namespace,
          ownerReferences: alone || elsewhere ? [bad] : [bad, right],
        },
      };
      const make = { kind: "apply", session: 1, objects: [child], manifests: [] } as const;
      const faults: Fault[] = restart ? [{ kind: "kill", atMs: atMs + 5, target: "managerLeader", downMs: 200 }] : [];
      return { faults, workload: [{ ...make, atMs }] };
    });
}
