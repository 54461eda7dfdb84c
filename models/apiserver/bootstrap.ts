import { mapEntries, mapGet } from "../kernel/index.ts";
import type { ResourceName } from "../machinery/api.ts";
import { createRequest } from "../machinery/client/requests.ts";
import type { KubeObject } from "../machinery/kinds/index.ts";
import { keyOf, withMeta } from "../machinery/meta.ts";
import { CLUSTER_ROLE_BINDINGS, CLUSTER_ROLES, ROLE_BINDINGS, ROLES } from "../machinery/rbac.ts";
import { resourceOfKind } from "../machinery/resources.ts";
import { timeOf } from "../machinery/time.ts";
import { builtInPolicy, isBuiltIn } from "./authorization/policy.ts";
import { defaultObjects, kubernetesService } from "./default-objects.ts";
import { note } from "./notes.ts";
import { beginFlight } from "./rest/handler.ts";
import { callStore } from "./storage/calls.ts";
import { storeKey } from "./storage/keys.ts";
import { createIfAbsent } from "./storage/requests.ts";
import { isReadyToWrite, type ServerTurn } from "./turn.ts";

const SECOND_US = 1_000_000;
/**
 * How often the server checks that its bootstrap objects, such as the system namespaces, exist
 * (pkg/controlplane/controller/systemnamespaces).
 */
const INTERVAL_US = 60 * SECOND_US;
/**
 * How soon the server checks again after it has created a default object (controlplane,
 * DefaultEndpointReconcilerInterval).
 */
const RECHECK_US = 10 * SECOND_US;
/**
 * How long the server waits for the system namespaces to exist, before it tries again to create the objects in them.
 */
const NAMESPACES_WAIT_US = 20_000;

/** The namespaces that always exist (pkg/controlplane/instance.go, SystemNamespaces). */
export const SYSTEM_NAMESPACES: readonly KubeObject[] = [
  "kube-system",
  "kube-public",
  "kube-node-lease",
  "default",
].map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } }));

/**
 * Creates the system's namespaces (systemnamespaces controller) and priority classes (registry/scheduling/rest,
 * AddSystemPriorityClasses) if the cache does not have them. If two servers try, the second create is refused, which is
 * fine.
 */
export function bootstrapWhenDue(turn: ServerTurn): void {
  const { state, now } = turn;
  if (state.bootstrapAt > now) return;
  if (!isReadyToWrite(turn)) {
    state.bootstrapAt = now + SECOND_US;
    return;
  }
  state.bootstrapAt = now + INTERVAL_US;
  for (const object of turn.rules.bootstrap) {
    const request = createRequest(object);
    if (mapGet(turn.cacheOf(request.resource)!.objects, object.metadata.name) !== undefined) continue;
    turn.note(note.bootstrapped);
    beginFlight(turn, "", turn.newId(), "system:apiserver", request);
  }
  const { defaultObjects: settings } = state.config;
  if (settings !== undefined) createDefaultObjects(turn, settings.authority);
}

/**
 * Creates the missing default objects that only external clients need, such as the `kubernetes` Service and the
 * built-in RBAC roles.
 */
function createDefaultObjects(turn: ServerTurn, authority: string): void {
  const { state, now } = turn;
  if (SYSTEM_NAMESPACES.some((namespace) => isMissing(turn, namespace))) {
    // The wait grows with the time since the start, in case the store does not answer.
    state.bootstrapAt = now + Math.min(RECHECK_US, NAMESPACES_WAIT_US + Math.floor((now - state.bootedAt) / 100));
    return;
  }
  const range = state.config.serviceClusterIPRange;
  const service = kubernetesService(range);
  const batches = [...defaultObjects(range, authority).map((object) => [object]), ...missingPolicy(turn)]
    .map((objects) => objects.filter((object) => isMissing(turn, object)))
    .filter((objects) => objects.length > 0);
  for (const objects of batches) putAll(turn, objects);
  const isServiceMissing = isMissing(turn, service);
  if (isServiceMissing) beginFlight(turn, "", turn.newId(), "system:apiserver", createRequest(service));
  if (isServiceMissing || batches.length > 0) state.bootstrapAt = now + RECHECK_US;
}

function resourceOf({ apiVersion, kind }: KubeObject): ResourceName {
  return resourceOfKind(apiVersion, kind).name;
}

function isMissing(turn: ServerTurn, object: KubeObject): boolean {
  const cache = turn.cacheOf(resourceOf(object));
  return cache === undefined || mapGet(cache.objects, keyOf(object)) === undefined;
}

/**
 * Returns the built-in roles and bindings that must be created, grouped by resource. A deleted one is not recreated,
 * unless all built-in objects of its resource are gone.
 */
function missingPolicy(turn: ServerTurn): readonly (readonly KubeObject[])[] {
  const missing = [CLUSTER_ROLES, CLUSTER_ROLE_BINDINGS, ROLES, ROLE_BINDINGS].filter((one) => !hasBuiltIn(turn, one));
  if (missing.length === 0) return [];
  const policy = builtInPolicy();
  return missing.map((resource) => policy.get(resource)!);
}

function hasBuiltIn(turn: ServerTurn, resource: ResourceName): boolean {
  const cache = turn.cacheOf(resource);
  return cache !== undefined && mapEntries(cache.objects).some(([, object]) => isBuiltIn(object));
}

/**
 * Stores complete objects in a single transaction, which writes nothing if one of them already exists. The real server
 * sends itself a request for each object, which here would take as long as the rest of the startup.
 */
function putAll(turn: ServerTurn, objects: readonly KubeObject[]): void {
  const creationTimestamp = timeOf(turn.wall);
  const creates = objects.map((object) => {
    const value = turn.encode(withMeta(object, { uid: turn.newUid(), creationTimestamp }));
    return createIfAbsent(storeKey(resourceOf(object), keyOf(object)), value);
  });
  const compare = creates.flatMap((create) => create.compare);
  const success = creates.flatMap((create) => create.success);
  // No request waits for the answer. The next check shows the outcome.
  callStore(turn, "flight", "", { kind: "txn", compare, success, failure: [] });
}
