import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { type ClusterEpisodeContext, type EpisodeGenerator, episodeStart, kubectl, objectRef } from "../episode.ts";
import { IMAGES, storageClass } from "../workloads.ts";
import { perturbationOf } from "./perturbed-changes.ts";

const STORAGE_CLASS = storageClass("disk", { provisioner: "example.com/disk", allowVolumeExpansion: true });

const DATABASE = objectRef("databases.example.com", "default", "orders");
const SESSION = 1;

const OPERATOR = {
  process: "managerLeader",
  writes: [
    "update persistentvolumeclaims",
    "update persistentvolumeclaims",
    "delete pods",
    "delete persistentvolumeclaims",
    "create pods",
    "update databases.example.com/status",
  ],
  watches: ["pods", "persistentvolumeclaims", DATABASE.resource],
};

const PERTURBATIONS = ["restart", "staleInformer", "missedEvents", "staleRestart", "lateAnswers"] as const;

/** A change of a Database's spec, and the first write with which the operator acts on it. */
interface Change {
  specAt(atMs: number): object;
  readonly write: string;
}

/** A change that enlarges the database's claims. The size is derived from the time, because claims can only grow. */
const GROWTH: Change = { specAt: (atMs) => ({ storage: `${1024 + atMs}Mi` }), write: "update persistentvolumeclaims" };

const UPGRADE: Change = { specAt: () => ({ image: IMAGES.v2 }), write: "delete pods" };

/**
 * Generates two or three kinds of change to a database, in any order. A database that was scaled down may be scaled up
 * again immediately.
 */
function changesOf(replicas: number): Arbitrary<readonly Change[]> {
  const shrink: Change = { specAt: () => ({ replicas: replicas - 1 }), write: "delete pods" };
  const regrow: Change = { specAt: () => ({ replicas }), write: "create pods" };
  // An upgrade restarts all instances, and so repairs what another change has left undone.
  const others = weighted([4, [GROWTH]], [1, [UPGRADE]], [1, [GROWTH, UPGRADE]]);
  return fc
    .tuple(fc.constantFrom([shrink], [shrink, regrow]), others)
    .chain(([scaling, rest]) =>
      fc.shuffledSubarray([scaling, ...rest.map((change) => [change])], { minLength: 1 + rest.length }),
    )
    .map((groups) => groups.flat());
}

const gapMs = fc.oneof(
  fc.integer({ min: 50, max: 2000 }),
  ...[4000, 7000].map((max) => fc.integer({ min: 2000, max })),
);

/**
 * Generates the faults during one change: the operator dies after its first write, suffers some other perturbation, or
 * is left alone.
 */
function faultsIn({ write }: Change, atMs: number, context: ClusterEpisodeContext): Arbitrary<readonly Fault[]> {
  const dies = outage("kill", { atMs, on: onSend(OPERATOR.process, `apiCall ${write}`) }, "self", 100);
  const any = perturbationOf(OPERATOR, atMs, context, PERTURBATIONS);
  return fc.oneof(fc.constant([dies]), fc.constant([dies]), any, fc.constant([]));
}

/** A database is scaled, gets larger claims or another image, or is deleted, while its operator dies or sees stale state. */
export const operatedDatabase: EpisodeGenerator = (context) =>
  weighted([1, 1], [5, 2], [1, 3])
    .chain((replicas) =>
      fc.record({
        startMs: episodeStart(context, 25_000),
        spec: fc.record({ replicas: fc.constant(replicas), image: weighted([2, IMAGES.v1], [1, IMAGES.stubborn]) }),
        changes: changesOf(replicas).chain((changes) =>
          fc.tuple(...changes.map((change) => fc.tuple(gapMs, fc.constant(change)))),
        ),
        deletion: weighted([3, "none"], [1, "delete"], [1, "recreate"]),
      }),
    )
    .chain(({ startMs, spec, changes, deletion }) => {
      let atMs = startMs + 1000;
      const workload = [create(startMs, spec)];
      const faults = changes.map(([afterMs, change]) => {
        atMs += afterMs;
        workload.push(kubectl.patch(atMs, SESSION, DATABASE, { spec: change.specAt(atMs) }));
        return faultsIn(change, atMs - 1, context);
      });
      if (deletion !== "none") workload.push(kubectl.delete(atMs + 5000, SESSION, DATABASE, { wait: true }));
      if (deletion === "recreate") workload.push(create(atMs + 5001, spec));
      return fc.tuple(...faults).map((drawn) => ({ workload, faults: drawn.flat() }));
    });

/**
 * Returns the operation that creates the database. It uses `create`, so it leaves a database from another episode
 * unchanged, whose claims may have grown.
 */
function create(atMs: number, spec: object): ClusterOperation {
  const metadata = { name: DATABASE.name, namespace: DATABASE.namespace };
  const database = { apiVersion: "example.com/v1", kind: "Database", metadata, spec: { ...spec, storage: "1Gi" } };
  return kubectl.create(atMs, SESSION, [STORAGE_CLASS, database]);
}
