import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import { drawEpisode, type EpisodeGenerator, episodeStart, kubectl } from "../../kubernetes/episode.ts";
import { onSend } from "../../shared/episode.ts";
import {
  claim,
  claimMountFields,
  IMMEDIATE_CLASS,
  PROVISIONED_CLASS,
  pod,
  podPlan,
  ZONAL_CLASS,
  zonalVolume,
} from "../workloads.ts";
import { applyInSequence, LEADER, podDeleted, watchDelay } from "./actions.ts";

/**
 * Pods have claims that wait for their first consumer, and there may be too few volumes. Between the choice of a node
 * and the binding, a process dies or nodes are cordoned. Or a claim is recreated, and needs another volume.
 */
export const lateBindingClaims: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 12_000),
    count: fc.integer({ min: 1, max: 4 }),
    volumes: fc.integer({ min: 0, max: 4 }),
    zones: fc.integer({ min: 1, max: 3 }),
    storageClass: fc.constantFrom(ZONAL_CLASS, ZONAL_CLASS, PROVISIONED_CLASS),
    pods: podPlan,
    detail: fc.constantFrom(
      "apiCall patch persistentvolumeclaims",
      "apiCall update persistentvolumes",
      "apiCall create pods/binding",
    ),
    nth: fc.integer({ min: 1, max: 2 }),
    faultKind: fc.constantFrom("none", "scheduler", "manager", "node", "claimDeleted", "server", "volumeLag"),
    durationMs: fc.constantFrom(100, 2000, 12_000),
    lateVolume: fc.boolean(),
  }).map(({ atMs, count, volumes, zones, storageClass, pods, detail, nth, faultKind, durationMs, lateVolume }) => {
    const on = onSend(LEADER, detail, nth);
    const names = Array.from({ length: count }, (_, i) => `stored-${i + 1}`);
    const plan = { ...pods, cpu: "100m", app: "stored", friend: "w1", wishes: [] };
    const spares = Array.from({ length: volumes }, (_, i) => zonalVolume(`spare-${i + 1}`, `zone-${(i % zones) + 1}`));
    const workload: ClusterOperation[] = [
      ...applyInSequence(spares, atMs - 300, { session: 1 }),
      ...applyInSequence(
        names.map((name) => claim(name, storageClass)),
        atMs - 200,
        { session: 1 },
      ),
      ...applyInSequence(
        names.map((name) => pod(name, plan, claimMountFields(name))),
        atMs,
        { everyMs: 5 },
      ),
      ...(lateVolume ? applyInSequence([zonalVolume("late", "zone-1")], atMs + 5000) : []),
    ];
    const faults: Fault[] = [];
    switch (faultKind) {
      case "none":
        break;
      case "scheduler":
        faults.push({ kind: "kill", atMs, on, target: "self", downMs: Math.min(durationMs, 2000) });
        break;
      case "manager":
        faults.push({ kind: "kill", atMs, on, target: "managerLeader", downMs: durationMs });
        break;
      case "node":
        for (const node of cast.nodes.slice(0, 2)) workload.push({ kind: "cordon", atMs, on, session: 0, node });
        break;
      case "claimDeleted": {
        workload.push(podDeleted(names[0]!, atMs, { on }));
        const ref = { resource: "persistentvolumeclaims", namespace: "default", name: names[0]! };
        workload.push(kubectl.delete(atMs + 1500, 3, ref));
        workload.push(...applyInSequence([claim(names[0]!, storageClass)], atMs + 4000));
        workload.push(...applyInSequence([pod(names[0]!, plan, claimMountFields(names[0]!))], atMs + 4200));
        break;
      }
      case "server":
        faults.push(...cast.apiServers.map((target): Fault => ({ kind: "kill", atMs, on, target, downMs: 300 })));
        break;
      case "volumeLag":
        faults.push(...watchDelay(cast, atMs - 100, 3000, "persistentvolumes"));
        break;
    }
    return { workload, faults };
  });
};

/** Two pods with different claims compete for the last volume. */
export const oneVolumeForTwo: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 8000),
    everyMs: fc.constantFrom(0, 1, 10),
    pods: podPlan,
    wait: fc.boolean(),
    storageClass: fc.constantFrom(ZONAL_CLASS, IMMEDIATE_CLASS),
  }).map(({ atMs, everyMs, pods, wait, storageClass }) => {
    const names = ["one", "two"];
    const plan = { ...pods, cpu: "100m", app: "pair", friend: "w1", wishes: [] };
    return {
      faults: wait ? watchDelay(context.cast, atMs + 300, 2500, "persistentvolumes") : [],
      workload: [
        ...applyInSequence([zonalVolume("only", "zone-1", storageClass)], atMs, { session: 1 }),
        ...names.flatMap((name, i) => applyInSequence([claim(name, storageClass)], atMs + 200, { session: i + 1 })),
        ...names.flatMap((name, i) =>
          applyInSequence([pod(name, plan, claimMountFields(name))], atMs + 600 + i * everyMs, { session: i + 1 }),
        ),
      ],
    };
  });
