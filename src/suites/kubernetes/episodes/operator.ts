import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import { outage } from "../../shared/episode.ts";
import { type ClusterEpisodeContext, drawEpisode, type EpisodeGenerator, episodeStart, kubectl } from "../episode.ts";
import { IMAGES } from "../workloads.ts";
import { staleApiServer } from "./watch-delays.ts";

const STORAGE_CLASS: ManifestSpec = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk" },
  provisioner: "example.com/disk",
};

/** Requests of the operator at which it may die. */
const POINTS = [
  "apiCall update persistentvolumeclaims",
  "apiCall update persistentvolumeclaims",
  "apiCall delete pods",
  "apiCall delete persistentvolumeclaims",
  "apiCall create pods",
  "apiCall update databases.example.com/status",
] as const;

/** A database is scaled, gets larger claims or is deleted, while its operator dies or sees stale state. */
export const operatedDatabase: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 20_000),
    replicas: fc.integer({ min: 1, max: 3 }),
    to: fc.integer({ min: 0, max: 3 }),
    grows: fc.boolean(),
    scalesBack: fc.boolean(),
    deletion: fc.constantFrom("none", "none", "delete", "recreate"),
    afterMs: fc.integer({ min: 2000, max: 9000 }),
    faultsAt: operatorFaults(context),
    faultMs: fc.integer({ min: 0, max: 3000 }),
  }).map(({ atMs, replicas, to, grows, scalesBack, deletion, afterMs, faultsAt, faultMs }) => {
    const create = (at: number) => kubectl.apply(at, 1, [STORAGE_CLASS, database(replicas, "1Gi")]);
    const change = (at: number, spec: object): ClusterOperation => ({
      ...DATABASE,
      kind: "patch",
      atMs: at,
      session: 1,
      type: "merge",
      patch: { spec },
    });
    const changedAt = atMs + afterMs;
    const workload = [create(atMs), change(changedAt, { replicas: to, ...(grows ? { storage: "2Gi" } : {}) })];
    if (scalesBack) workload.push(change(changedAt + 4000, { replicas }));
    if (deletion !== "none")
      workload.push({ ...DATABASE, kind: "delete", atMs: changedAt + 8000, session: 1, wait: true });
    if (deletion === "recreate") workload.push(create(changedAt + 8001));
    return { workload, faults: faultsAt(changedAt + faultMs) };
  });

const DATABASE = { resource: "databases.example.com", namespace: "default", name: "orders" } as const;

function database(replicas: number, storage: string): ManifestSpec {
  return {
    apiVersion: "example.com/v1",
    kind: "Database",
    metadata: { name: "orders", namespace: "default" },
    spec: { replicas, image: IMAGES.v1, storage },
  };
}

/** Generates a function that returns faults which begin at a time. */
function operatorFaults({ cast, leaseMs }: ClusterEpisodeContext): Arbitrary<(atMs: number) => readonly Fault[]> {
  const dies = fc
    .record({
      detail: fc.constantFrom(...POINTS),
      edge: fc.constantFrom("before", "after"),
      nth: fc.integer({ min: 1, max: 3 }),
      downMs: fc.constantFrom(200, leaseMs),
    })
    .map(({ detail, edge, nth, downMs }) => (atMs: number) => [
      outage("kill", { atMs: Math.max(0, atMs - 3000), on: { effect: "send", detail, nth, edge } }, "self", downMs),
    ]);
  const delayed = fc.integer({ min: 1000, max: 9000 }).map(
    (durationMs) =>
      (atMs: number): readonly Fault[] =>
        cast.apiServers.map((from): Fault => ({ kind: "clog", atMs, durationMs, from, to: "managerLeader" })),
  );
  // One API server lags, and the next controller manager may connect to it.
  const stale = fc
    .record({
      index: fc.integer({ min: 0, max: cast.apiServers.length - 1 }),
      durationMs: fc.integer({ min: 6000, max: 15_000 }),
    })
    .map(({ index, durationMs }) => (atMs: number): readonly Fault[] => [
      ...staleApiServer(cast, index, atMs, durationMs),
      { kind: "kill", atMs: atMs + Math.floor(durationMs / 2), target: "managerLeader", downMs: 50 },
    ]);
  return fc.oneof(dies, dies, delayed, stale);
}
