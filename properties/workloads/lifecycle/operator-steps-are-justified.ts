import { DATABASES, type Database } from "../../../models/controllers/database-operator/types.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { PersistentVolumeClaim as Claim, Pod } from "../../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import {
  claimSizeOf,
  controllerOf,
  hasFinalizer,
  isDeleting,
  isReady,
  isTerminal,
  joinKey,
  keyOf,
  quantityOf,
} from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { databaseNameOf, type Instance } from "../databases.ts";
import { CLAIMS } from "./storage.ts";

const FINALIZER = "example.com/claims";

export const operatorStepsAreJustified: ClusterProperty = {
  id: "workloads/lifecycle/operator-steps-are-justified",
  kind: "always",
  components: ["database-operator"],
  summary:
    "An operator creates only what its database lacks, disturbs one instance at a time, deletes a claim after its pod or its database, and lets the database go after its claims.",
  source:
    "models/controllers/README.md, An operator of databases; Kubernetes documentation, Operator pattern, Finalizers",
  monitor: eachSession((session) => {
    session.checkRequests("database-operator", (request, sync) => {
      if (request.verb === "get" || request.verb === "list") return null;
      return request.resource === DATABASES ? whyUntrue(request, sync) : whyUnjustified(request, sync);
    });
  }),
};

function instanceOf(view: View, database: Database, ordinal: number): Instance {
  const { namespace, uid } = database.metadata;
  const name = `${database.metadata.name}-${ordinal}`;
  const pod = view.get<Pod>("pods", joinKey(namespace, name));
  const claim = view.get<Claim>(CLAIMS, joinKey(namespace, `data-${name}`));
  return { name, pod: pod && controllerOf(pod)?.uid === uid ? pod : undefined, claim };
}

function wantedInstances(view: View, database: Database): readonly Instance[] {
  return Array.from({ length: database.spec.replicas }, (_, ordinal) => instanceOf(view, database, ordinal));
}

function whyUntrue(request: ApiRequest, sync: Sync): string | null {
  if (request.verb !== "update") return null;
  const database = request.object as Database;
  if (request.subresource === "status") {
    const ready = wantedInstances(sync.view, database).filter(({ pod }) => pod !== undefined && isReady(pod)).length;
    const { readyReplicas } = database.status ?? {};
    return readyReplicas === ready
      ? null
      : `reports for ${keyOf(database)} the wrong ${describeMismatch("readyReplicas", ready, readyReplicas)}`;
  }
  if (hasFinalizer(database, FINALIZER) || (isDeleting(database) && sync.listed(CLAIMS)?.length === 0)) return null;
  return `lets database ${keyOf(database)} go without having seen that it has no claims`;
}

/** Whether a request deletes a claim of this Database, after the sync has read that the Database is gone. */
function deletesLeftClaim(request: ApiRequest, sync: Sync, name: string): boolean {
  if (request.verb !== "delete" || request.resource !== CLAIMS) return false;
  if (databaseNameOf(sync.view.get<Claim>(CLAIMS, keyOfRequest(request))) !== name) return false;
  const answer = sync.answerTo("get", DATABASES, joinKey(request.namespace, name));
  return answer?.kind === "status" && answer.status.reason === "NotFound";
}

function whyUnjustified(request: ApiRequest, sync: Sync): string | null {
  const { view } = sync;
  const key = keyOfRequest(request);
  const [, name = "", ordinal = ""] = /\/(?:data-)?(.*)-(\d+)$/.exec(key) ?? [];
  const database = view.get<Database>(DATABASES, joinKey(request.namespace, name));
  const does = `${request.verb}s ${request.resource === "pods" ? "pod" : "claim"} ${key}`;
  if (request.verb === "delete" && request.options.preconditions?.uid === undefined)
    return `${does} without naming its UID`;
  if (database === undefined && deletesLeftClaim(request, sync, name)) return null;
  if (database === undefined || !hasFinalizer(database, FINALIZER))
    return `${does}, but no finalizer holds its database`;
  const { pod, claim, name: instance } = instanceOf(view, database, Number(ordinal));
  const isWanted = !isDeleting(database) && Number(ordinal) < database.spec.replicas;
  if (request.verb === "create") {
    if (!isWanted) return `${does}, which its database does not want`;
    return request.resource === "pods" && (claim === undefined || isDeleting(claim)) ? `${does} without a claim` : null;
  }
  if (request.verb === "delete" && request.resource === CLAIMS) {
    if (pod !== undefined) return `${does} before its pod is gone`;
    const live = sync.told<Database>(DATABASES, keyOf(database));
    const isConfirmed = isDeleting(database) || (live !== undefined && Number(ordinal) >= live.spec.replicas);
    return isConfirmed ? null : `${does} without having read that its database does not want it`;
  }
  if (request.verb === "delete" && (!isWanted || (pod !== undefined && isTerminal(pod)))) return null;
  if (pod === undefined || claim === undefined) return `${does} of an incomplete instance`;
  const isSmall = claimSizeOf(claim) < quantityOf(database.spec.storage);
  const isOld =
    pod.spec.containers[0]?.image !== database.spec.image ||
    quantityOf(pod.metadata.annotations?.["example.com/storage"]) !== claimSizeOf(claim);
  if (!isSmall && (request.verb === "update" || !isOld)) return `${does}, which is as its database wants it`;
  const down = wantedInstances(view, database).find(
    (other) => other.name !== instance && !(other.pod && isReady(other.pod)),
  );
  return down === undefined ? null : `${does} while instance ${down.name} is not ready`;
}
