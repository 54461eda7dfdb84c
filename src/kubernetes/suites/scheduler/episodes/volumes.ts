import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { drawEpisode, type EpisodeGenerator, episodeStart, kubectl, objectRef } from "../../shared/episode.ts";
import { serverRestarts } from "../../shared/episodes/watch-delays.ts";
import {
  CONFINED_CLASS,
  claim,
  claimDemand,
  claimSpec,
  IMMEDIATE_CLASS,
  PROVISIONED_CLASS,
  variedVolumes,
  ZONAL_CLASS,
  zonalVolume,
} from "../../shared/features/scheduling/volumes.ts";
import { claimMountFields, pod, podPlan } from "../workloads.ts";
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
    spares: fc.integer({ min: 1, max: 3 }).chain((zones) => variedVolumes("spare", ZONAL_CLASS, zones, 5)),
    storageClass: weighted<string>([5, ZONAL_CLASS], [2, PROVISIONED_CLASS], [1, CONFINED_CLASS]),
    demand: claimDemand,
    isEphemeral: weighted([9, false], [1, true]),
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
  }).map(({ atMs, count, spares, storageClass, pods, detail, nth, faultKind, durationMs, ...drawn }) => {
    const { demand, isEphemeral, lateVolume } = drawn;
    const on = onSend(LEADER, detail, nth);
    const names = Array.from({ length: count }, (_, i) => `stored-${i + 1}`);
    const plan = { ...pods, cpu: "100m", app: "stored", friend: "w1", wishes: [] };
    // The claim of this ephemeral volume has the right name, but does not belong to the pod.
    const volumeClaimTemplate = { spec: claimSpec(storageClass) };
    const ephemeral = pod("stored", plan, { volumes: [{ name: "1", ephemeral: { volumeClaimTemplate } }] });
    const claims = names.map((name, i) => claim(name, storageClass, i === 0 ? demand : {}));
    const users = names.map((name) => pod(name, plan, claimMountFields(name)));
    const workload: ClusterOperation[] = [
      ...applyInSequence(spares, atMs - 300, { session: 1 }),
      ...applyInSequence(claims, atMs - 200, { session: 1 }),
      ...applyInSequence(users, atMs, { everyMs: 5 }),
      ...(isEphemeral ? applyInSequence([ephemeral], atMs) : []),
      ...(lateVolume ? applyInSequence([zonalVolume("late", "zone-1")], atMs + 5000) : []),
    ];
    if (faultKind === "node")
      for (const node of cast.nodes.slice(0, 2)) workload.push({ kind: "cordon", atMs, on, session: 0, node });
    if (faultKind === "claimDeleted")
      workload.push(
        podDeleted(names[0]!, atMs, { on }),
        kubectl.delete(atMs + 1500, 3, objectRef("persistentvolumeclaims", "default", names[0]!)),
        ...applyInSequence([claim(names[0]!, storageClass)], atMs + 4000),
        ...applyInSequence([pod(names[0]!, plan, claimMountFields(names[0]!))], atMs + 4200),
      );
    const faults: Partial<Record<typeof faultKind, readonly Fault[]>> = {
      scheduler: [outage("kill", { atMs, on }, "self", Math.min(durationMs, 2000))],
      manager: [outage("kill", { atMs, on }, "managerLeader", durationMs)],
      server: serverRestarts(cast, { atMs, on }, 300),
      volumeLag: watchDelay(cast, atMs - 100, 3000, "persistentvolumes"),
    };
    return { workload, faults: faults[faultKind] ?? [] };
  });
};

/**
 * Two pods with different claims compete for the last volume. The component that binds the volume may not see its own
 * writes in time.
 */
export const oneVolumeForTwo: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 8000),
    everyMs: fc.constantFrom(0, 1, 10),
    pods: podPlan,
    isLagging: weighted([3, true], [1, false]),
    storageClass: fc.constantFrom(ZONAL_CLASS, IMMEDIATE_CLASS),
  }).map(({ atMs, everyMs, pods, isLagging, storageClass }) => {
    const names = ["one", "two"];
    const plan = { ...pods, cpu: "100m", app: "pair", friend: "w1", wishes: [] };
    const binder = storageClass === IMMEDIATE_CLASS ? "managerLeader" : LEADER;
    return {
      faults: isLagging ? watchDelay(context.cast, atMs + 150, 2500, "persistentvolumes", binder) : [],
      workload: [
        ...applyInSequence([zonalVolume("only", "zone-1", storageClass)], atMs, { session: 1 }),
        ...names.flatMap((name, i) => applyInSequence([claim(name, storageClass)], atMs + 200, { session: i + 1 })),
        ...names.flatMap((name, i) =>
          applyInSequence([pod(name, plan, claimMountFields(name))], atMs + 600 + i * everyMs, { session: i + 1 }),
        ),
      ],
    };
  });
