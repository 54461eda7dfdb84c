import type { Database } from "../../../models/controllers/database-operator/types.ts";
import type { PersistentVolumeClaim as Claim, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, isReady, isTerminal, quantityOf, uidOf } from "../../cluster/objects.ts";
import { databaseNameOf, type Instance } from "../databases.ts";
import { count, wrongCount } from "./counts.ts";
import { checkIdle, type Idle } from "./idle.ts";

const CLAIMS = "persistentvolumeclaims";

export const idleDatabasesAreDone: ClusterProperty = {
  id: "workloads/apps/idle-databases-are-done",
  kind: "always",
  components: "cluster",
  summary:
    "A database for which its operator plans no work has no instance to create, remove or restart, and has a right status.",
  source: "models/controllers/README.md, An operator of databases; rabbitmq cluster-operator#782",
  monitor: (context) => checkIdle(context, "database-operator", ["pods", CLAIMS], workLeft),
};

function workLeft({ owner: database, view, wakeAt }: Idle<Database>): string | null {
  if (wakeAt !== null) return null;
  const { metadata, spec, status } = database;
  const wanted = Array.from({ length: spec.replicas }, (_, ordinal): Instance => {
    const name = `${metadata.name}-${ordinal}`;
    const { namespace } = metadata;
    return { name, pod: view.named("pods", namespace, name), claim: view.named(CLAIMS, namespace, `data-${name}`) };
  });
  // The pod of an earlier database with this name has to go first.
  if (wanted.some(({ pod }) => pod !== undefined && controllerOf(pod)?.uid !== uidOf(database))) return null;
  const claims = view.all<Claim>(CLAIMS, metadata.namespace).filter((claim) => databaseNameOf(claim) === metadata.name);
  const surplus = [...view.controlledBy<Pod>("pods", uidOf(database)), ...claims].filter(
    (object) => !wanted.some(({ pod, claim }) => object === pod || object === claim),
  );
  const readyReplicas = count(wanted, ({ pod }) => pod !== undefined && isReady(pod));
  const wrong = wrongCount(status, { observedGeneration: metadata.generation ?? 0, readyReplicas });
  if (wrong !== null || surplus.some((object) => object.kind === "Pod" && isDeleting(object))) return wrong;
  const extra = surplus.find((object) => !isDeleting(object));
  if (extra !== undefined) return `${extra.metadata.name} is surplus`;
  return missing(wanted) ?? outdated(database, wanted);
}

function missing(instances: readonly Instance[]): string | null {
  for (const { name, pod, claim } of instances) {
    if (claim === undefined) return `${name} has no claim`;
    if (pod === undefined && !isDeleting(claim)) return `${name} has no pod`;
    if (pod !== undefined && isTerminal(pod) && !isDeleting(pod)) return `pod ${name} has ended`;
  }
  return null;
}

/**
 * Describes an instance of a Database that should have been updated, or returns null. An update may wait for an
 * instance that is not ready, or for a claim that is not bound.
 */
function outdated({ spec }: Database, instances: readonly Instance[]): string | null {
  const isSteady = ({ pod, claim }: Instance) =>
    pod !== undefined && isReady(pod) && !isDeleting(pod) && claim?.status?.phase === "Bound";
  if (!instances.every(isSteady)) return null;
  for (const { name, pod, claim } of instances) {
    const size = quantityOf(claim!.spec.resources?.requests?.["storage"]);
    if (size < quantityOf(spec.storage)) return `the claim of ${name} is too small`;
    if (quantityOf(pod!.metadata.annotations?.["example.com/storage"]) !== size)
      return `pod ${name} was started before its claim grew`;
    if (pod!.spec.containers[0]?.image !== spec.image) return `pod ${name} has another image`;
  }
  return null;
}
