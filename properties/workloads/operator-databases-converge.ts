import { DATABASES, type Database } from "../../models/controllers/database-operator/types.ts";
import type { PersistentVolumeClaim, Pod } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { controllerOf, isDeleting, isReady, joinKey, namespaceOf, quantityOf, uidOf } from "../cluster/objects.ts";
import { type Programs, programsOf } from "../cluster/programs.ts";
import { type Exemptions, exemptionsOf } from "../exemptions/index.ts";
import type { Reason } from "../exemptions/reasons.ts";
import { isObserved, whyNotReady } from "./converging.ts";
import { databaseNameOf } from "./databases.ts";
import { runsController } from "./leaders.ts";

const STORAGE = "example.com/storage";
const STORAGE_CLASS = "disk";

/**
 * Checks that each Database of the operator eventually has exactly its instances, each with a claim of the wanted size.
 * Each instance must have been started with the current size of its claim. A deleted Database must leave no claim
 * behind.
 */
export const operatorDatabasesConverge: ClusterProperty = {
  id: "workloads/operator-databases-converge",
  kind: "eventually",
  components: "cluster",
  summary: "Each database of an operator has its instances and no others, each with a claim of the wanted size.",
  source:
    "Sieve: the end state with faults equals that without; rabbitmq cluster-operator#782, cassandra-operator#398; Kubernetes documentation, Operator pattern",
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const { ledger } = exemptions;
    const programs = programsOf(context);
    /** The UIDs of the claims that a user has asked to delete, and of the pods that a user has asked to patch. */
    const touched = new Set<string>();
    callLedgerOf(context).listen({
      resources: ["persistentvolumeclaims", "pods"],
      called({ request }, { config }) {
        if (config.kind !== "kubectl" || request.verb !== (request.resource === "pods" ? "patch" : "delete")) return;
        const stored = ledger.get(request.resource, keyOfRequest(request));
        if (stored !== undefined) touched.add(uidOf(stored.object));
      },
    });
    const reasonOf = (database: Stored) =>
      obstacleOf(exemptions, programs, database as Stored<Database>) ??
      obstacleByUser(ledger, (database as Stored<Database>).object, touched);
    const pending = () => {
      // Without the operator, nobody acts on databases.
      if (!runsController(context, "database-operator")) return null;
      for (const stored of ledger.all<Database>(DATABASES).values()) {
        const why = reasonOf(stored) === null ? whyPending(ledger, stored) : null;
        if (why !== null) return why;
      }
      return claimLeft(ledger);
    };
    return exemptions.with([DATABASES], { pending }, reasonOf);
  },
};

/** Returns why a Database need not converge, or null. A Database that is being deleted is never exempt. */
function obstacleOf(exemptions: Exemptions, programs: Programs, database: Stored<Database>): Reason | null {
  if (isDeleting(database.object)) return null;
  if (programs.neverReady({ containers: [{ name: "database", image: database.object.spec.image }] })) return "program";
  if (exemptions.ledger.get("storageclasses", STORAGE_CLASS) === undefined) return "noVolume";
  // The operator has to replace an instance with an old, broken image.
  const reason = exemptions.ofWorkload(database);
  return reason === "program" ? exemptions.ofCreation(database) : reason;
}

/**
 * Returns how a user has blocked a Database, or null. The operator adopts no pod that has lost its owner, and a deleted
 * claim stays for as long as its pod does.
 */
function obstacleByUser(ledger: ClusterLedger, database: Database, touched: ReadonlySet<string>): Reason | null {
  const { name, namespace } = database.metadata;
  for (const stored of ledger.all<Pod>("pods").values()) {
    const { object: pod } = stored;
    const ordinal = pod.metadata.namespace === namespace ? ordinalIn(database, stored) : -1;
    if (ordinal < 0 || isDeleting(pod)) continue;
    if (controllerOf(pod) === undefined && touched.has(uidOf(pod))) return "disowned";
    if (isDeleting(database) || ordinal >= database.spec.replicas || !isReady(pod)) continue;
    const claim = ledger.get("persistentvolumeclaims", joinKey(namespace, `data-${name}-${ordinal}`))?.object;
    if (claim !== undefined && isDeleting(claim) && touched.has(uidOf(claim))) return "claimInUse";
  }
  return null;
}

function whyPending(ledger: ClusterLedger, { key, object: database }: Stored<Database>): string | null {
  const { metadata, spec, status } = database;
  const what = `database ${key}`;
  if (isDeleting(database)) return `${what} is being deleted`;
  const namespace = metadata.namespace ?? "";
  for (let ordinal = 0; ordinal < spec.replicas; ordinal++) {
    const name = `${metadata.name}-${ordinal}`;
    const pod = ledger.get<Pod>("pods", joinKey(namespace, name));
    if (pod === undefined) return `${what} has no instance ${name}`;
    if (isDeleting(pod.object) || !isReady(pod.object)) return `${what} is not complete: ${whyNotReady(pod)}`;
    const why = whyNotRight(ledger, database, name, pod.object);
    if (why !== null) return `${what} has instance ${name} ${why}`;
  }
  for (const resource of ["pods", "persistentvolumeclaims"])
    for (const other of ledger.all(resource).values())
      if (namespaceOf(other.key) === namespace && ordinalIn(database, other) >= spec.replicas)
        return `${what} wants ${spec.replicas} instances, but ${other.key} of ${resource} exists`;
  if (!isObserved(database) || status?.readyReplicas !== spec.replicas || status.storage !== spec.storage)
    return `the status of ${what} says ${status?.readyReplicas ?? 0} ready of ${status?.storage || "no size"}`;
  return null;
}

function whyNotRight(ledger: ClusterLedger, { spec }: Database, name: string, pod: Pod): string | null {
  const namespace = pod.metadata.namespace ?? "";
  const claim = ledger.get<PersistentVolumeClaim>("persistentvolumeclaims", joinKey(namespace, `data-${name}`));
  if (claim === undefined) return "without a claim";
  if (isDeleting(claim.object)) return "whose claim is being deleted";
  const size = String(claim.object.spec.resources?.requests?.["storage"] ?? "");
  // A claim cannot shrink, even if a late patch makes the database ask for less.
  if (quantityOf(size) < quantityOf(spec.storage)) return `with a claim of ${size}, where ${spec.storage} is wanted`;
  const started = pod.metadata.annotations?.[STORAGE];
  if (started !== size) return `started with ${started}, where its claim has ${size}`;
  const image = pod.spec.containers[0]?.image;
  return image === spec.image ? null : `of ${image}, where ${spec.image} is wanted`;
}

/** Returns the ordinal of a pod or claim of this Database, or -1 if it belongs to another one. */
function ordinalIn({ metadata }: Database, { object }: Stored): number {
  if (databaseNameOf(object) !== metadata.name) return -1;
  return Number(object.metadata.name.slice(object.metadata.name.lastIndexOf("-") + 1));
}

function claimLeft(ledger: ClusterLedger): string | null {
  for (const { key, object } of ledger.all("persistentvolumeclaims").values()) {
    const name = databaseNameOf(object);
    if (name !== undefined && ledger.get(DATABASES, joinKey(namespaceOf(key), name)) === undefined)
      return `claim ${key} is left of database ${name}, which is gone`;
  }
  return null;
}
