/** An operator as a user of Kubernetes might write it. Its custom resource describes a database of pods with claims. */
import type { Micros } from "../../kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../machinery/api.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import {
  createRequest,
  deleteRequest,
  getRequest,
  listRequest,
  updateRequest,
} from "../../machinery/client/requests.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, Pod } from "../../machinery/kinds/index.ts";
import { isDeleting, keyFor, keyOf, splitKey, withMeta, withoutFinalizer } from "../../machinery/meta.ts";
import { isAlreadyExists, isNotFound, isSuccess, objectOf } from "../../machinery/status.ts";
import { type Controller, DONE, NO_SETTINGS } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { note } from "./notes.ts";
import { DATABASE_LABEL, databaseOf, FINALIZER, newClaim, newPod, ordinalOf, podName } from "./objects.ts";
import { type Action, type Instances, nextStep, type Step, statusOf } from "./plan.ts";
import {
  type Claim,
  DATABASES,
  type Database,
  type DatabaseOutcome,
  type DatabaseTask,
  type DatabaseTurn,
  type InstanceResource,
} from "./types.ts";

export { NOTE_NAMES as DATABASE_OPERATOR_NOTES } from "./notes.ts";

/** How long the operator waits for its cache to show an object that it has created. */
const RECHECK_US: Micros = 2_000_000;

export const databaseOperator: Controller<null, DatabaseTask, Readonly<Record<string, never>>> = {
  name: "database-operator",
  isDisabledByDefault: true,
  informers: [informer(DATABASES), informer("pods", ["byController"]), informer("persistentvolumeclaims")],
  workers: 1,
  defaults: NO_SETTINGS,
  initial: null,
  observe,
  sync,
  answered,
};

function observe(turn: DatabaseTurn, { resource, old, object }: InformerEvent): void {
  if (resource === DATABASES) {
    turn.enqueue(keyOf(object));
    return;
  }
  for (const one of [old, object]) {
    const name = one === null ? null : databaseOf(one as Pod | Claim);
    if (name !== null) turn.enqueue(keyFor(one!.metadata.namespace ?? "", name));
  }
}

function sync(turn: DatabaseTurn, key: string): DatabaseOutcome {
  const database = turn.view<Database>(DATABASES).byKey(key);
  if (database === null) return collectClaims(turn, key);
  const instances = instancesOf(turn, database);
  const step = nextStep(database, instances);
  if (isAction(step)) return take(turn, database, step);
  const status = statusOf(database, instances);
  if (isDeleting(database) || deepEqual(status, database.status)) return DONE;
  return write(updateRequest({ ...database, status } as KubeObject, "status"));
}

/**
 * Begins to delete a claim whose Database is gone. The finalizer cannot prevent such a claim, because the request of a
 * former leader may create it at any later time.
 */
function collectClaims(turn: DatabaseTurn, key: string): DatabaseOutcome {
  const [namespace, name] = splitKey(key);
  const claim = claimsOf(turn, namespace, name).find((one) => !isDeleting(one));
  if (claim === undefined) return DONE;
  return { kind: "call", request: getRequest(DATABASES, namespace, name), task: { step: "confirmGone", claim } };
}

function claimsOf(turn: DatabaseTurn, namespace: string, name: string): readonly Claim[] {
  return turn
    .view<Claim>("persistentvolumeclaims")
    .list(namespace)
    .filter((claim) => databaseOf(claim) === name);
}

function isAction(step: Step): step is Action {
  return step.kind !== "none" && step.kind !== "wait";
}

/**
 * Returns the cached pods and PersistentVolumeClaims of a Database, each by ordinal. Pods are found by their owner
 * reference, and claims by their label.
 */
function instancesOf(turn: DatabaseTurn, { metadata }: Database): Instances {
  const pods = turn.view<Pod>("pods").byIndex("byController", metadata.uid ?? "");
  const claims = claimsOf(turn, metadata.namespace ?? "", metadata.name);
  const byOrdinal = <O extends KubeObject>(objects: readonly O[]) =>
    new Map(objects.map((object) => [ordinalOf(object.metadata.name), object] as const).sort(([a], [b]) => a - b));
  return { pods: byOrdinal(pods), claims: byOrdinal(claims) };
}

function write(request: ApiRequest): DatabaseOutcome {
  return { kind: "call", request, task: { step: "write" } };
}

function create(resource: InstanceResource, object: Pod | Claim): DatabaseOutcome {
  return { kind: "call", request: createRequest(object), task: { step: "create", resource, key: keyOf(object) } };
}

function take(turn: DatabaseTurn, database: Database, step: Action): DatabaseOutcome {
  const { namespace = "", finalizers = [] } = database.metadata;
  switch (step.kind) {
    case "addFinalizer":
      return write(updateRequest(withMeta(database, { finalizers: [...finalizers, FINALIZER] })));
    case "createClaim":
      turn.note(note.claimMade);
      return create("persistentvolumeclaims", newClaim(database, step.ordinal));
    case "createPod":
      turn.note(note.podMade);
      return create("pods", newPod(database, step.ordinal, step.claim));
    case "growClaim":
      turn.note(note.claimGrown);
      return {
        kind: "call",
        request: updateRequest(grown(step.claim, database.spec.storage)),
        task: { step: "grown", ordinal: step.ordinal },
      };
    case "deletePod":
      if (step.why !== "over") turn.note(step.why === "surplus" ? note.podSurplus : note.behind);
      return write(deletion("pods", step.pod));
    case "deleteClaim":
      // A database that is being deleted does not need any claim.
      if (isDeleting(database)) return write(deletion("persistentvolumeclaims", step.claim));
      return confirm(database, step);
    case "tornDown": {
      const labelSelector = `${DATABASE_LABEL}=${database.metadata.name}`;
      const request = listRequest("persistentvolumeclaims", { namespace, labelSelector });
      return { kind: "call", request, task: { step: "confirmEmpty", database } };
    }
  }
}

function grown(claim: Claim, storage: string): Claim {
  const { resources } = claim.spec;
  const requests = { ...resources?.requests, storage };
  return { ...claim, spec: { ...claim.spec, resources: { ...resources, requests } } };
}

/** Returns a delete request with a UID precondition, so that it cannot delete a later object with the same name. */
function deletion(resource: InstanceResource, { metadata }: KubeObject): ApiRequest {
  const preconditions = { uid: metadata.uid ?? "" };
  return deleteRequest(resource, metadata.namespace ?? "", metadata.name, { preconditions });
}

/**
 * Reads the live Database to confirm that a claim is no longer needed before deleting it, because the cache may be
 * stale (cassandra-operator#402).
 */
function confirm({ metadata }: Database, { claim, ordinal }: { claim: Claim; ordinal: number }): DatabaseOutcome {
  const request = getRequest(DATABASES, metadata.namespace ?? "", metadata.name);
  return { kind: "call", request, task: { step: "confirm", claim, ordinal } };
}

function answered(turn: DatabaseTurn, key: string, task: DatabaseTask, response: ApiResponse | null): DatabaseOutcome {
  switch (task.step) {
    case "write":
      // The cache will show that an object is gone.
      return isSuccess(response) || isNotFound(response) ? DONE : retry(errorOf(response));
    case "create":
      // Only a namespace can be missing, and the database is then gone too.
      if (isNotFound(response)) return DONE;
      if (!isSuccess(response) && !isAlreadyExists(response)) return retry(errorOf(response));
      // An object that comes and goes while the watch is broken causes no event.
      return turn.view(task.resource).byKey(task.key) === null ? { kind: "after", us: RECHECK_US } : DONE;
    case "grown":
      if (!isSuccess(response)) return retry(errorOf(response));
      return restart(turn, key, task.ordinal);
    case "confirm": {
      const database = objectOf<Database>(response);
      if (database === null) return retry(errorOf(response));
      if (isDeleting(database) || database.spec.replicas > task.ordinal) {
        turn.note(note.claimSpared);
        return DONE;
      }
      turn.note(note.claimDeleted);
      return write(deletion("persistentvolumeclaims", task.claim));
    }
    case "confirmGone":
      if (isNotFound(response)) {
        turn.note(note.claimDeleted);
        return write(deletion("persistentvolumeclaims", task.claim));
      }
      // The cache may never show this Database, if it is deleted while the watch is broken.
      return isSuccess(response) ? { kind: "after", us: RECHECK_US } : retry(errorOf(response));
    case "confirmEmpty":
      if (response?.kind !== "list") return retry(errorOf(response));
      if (response.items.length > 0) {
        turn.note(note.claimsLeft);
        return retry("the database has claims that the cache lacks");
      }
      turn.note(note.tornDown);
      return write(updateRequest(withoutFinalizer(task.database, FINALIZER)));
  }
}

/**
 * Restarts an instance after its claim was resized. If the operator crashes before this, its successor notices that the
 * pod was started with the old size (cluster-operator#782).
 */
function restart(turn: DatabaseTurn, key: string, ordinal: number): DatabaseOutcome {
  const database = turn.view<Database>(DATABASES).byKey(key);
  const pod =
    database === null
      ? null
      : turn.view<Pod>("pods").get(database.metadata.namespace ?? "", podName(database, ordinal));
  if (pod === null || isDeleting(pod)) return DONE;
  turn.note(note.restarted);
  return write(deletion("pods", pod));
}
