import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { fc } from "../../../harness/fast-check.ts";
import { weighted } from "../../shared/arbitrary.ts";
import { type EpisodeGenerator, episodeStart, kubectl, objectRef } from "../episode.ts";
import { IMAGES } from "../workloads.ts";
import { perturbationOf } from "./perturbed-changes.ts";

const STORAGE_CLASS: ManifestSpec = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk" },
  provisioner: "example.com/disk",
};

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

const PERTURBATIONS = ["restart", "restart", "staleInformer", "missedEvents", "staleRestart", "lateAnswers"] as const;

const image = fc.constantFrom(IMAGES.v1, IMAGES.stubborn);

/** A change of a database. Its claims only grow, so their size follows from the time. */
const change = fc.oneof(
  { weight: 3, arbitrary: fc.nat(3).map((replicas) => () => ({ replicas })) },
  { weight: 2, arbitrary: fc.constant((atMs: number) => ({ storage: `${1024 + atMs}Mi` })) },
  { weight: 1, arbitrary: image.map((name) => () => ({ image: name })) },
);

/** A database is scaled, gets larger claims or another image, or is deleted, while its operator dies or sees stale state. */
export const operatedDatabase: EpisodeGenerator = (context) =>
  fc
    .record({
      startMs: episodeStart(context, 25_000),
      spec: fc.record({ replicas: fc.integer({ min: 1, max: 3 }), image }),
      changes: fc.array(fc.tuple(fc.integer({ min: 1000, max: 7000 }), change), { minLength: 1, maxLength: 4 }),
      deletion: weighted([3, "none"], [1, "delete"], [1, "recreate"]),
    })
    .chain(({ startMs, spec, changes, deletion }) => {
      let atMs = startMs;
      const patches = changes.map(([afterMs, specAt]) => {
        atMs += afterMs;
        return kubectl.patch(atMs, SESSION, DATABASE, { spec: specAt(atMs) });
      });
      const workload = [create(startMs, spec), ...patches];
      if (deletion !== "none") workload.push(kubectl.delete(atMs + 5000, SESSION, DATABASE, { wait: true }));
      if (deletion === "recreate") workload.push(create(atMs + 5001, spec));
      const faults = patches.map((patch) => perturbationOf(OPERATOR, patch.atMs - 1, context, PERTURBATIONS));
      return fc.tuple(...faults).map((drawn) => ({ workload, faults: drawn.flat() }));
    });

/** Does nothing to a database that another episode has created, whose claims may have grown. */
function create(atMs: number, spec: object): ClusterOperation {
  const metadata = { name: DATABASE.name, namespace: DATABASE.namespace };
  const database = { apiVersion: "example.com/v1", kind: "Database", metadata, spec: { ...spec, storage: "1Gi" } };
  return { kind: "create", atMs, session: SESSION, objects: [STORAGE_CLASS, database], manifests: [] };
}
