/** Maintains the Endpoints objects of Services (kubernetes pkg/controller/endpoint/endpoints_controller.go). */
import type { Micros } from "../../kernel/index.ts";
import { NO_WRITES, type Writes } from "../../machinery/client/consistency.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import { createRequest, deleteRequest, updateRequest } from "../../machinery/client/requests.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Endpoints, Pod, Service } from "../../machinery/kinds/index.ts";
import { annotationOf, keyOf, labelOf, splitKey } from "../../machinery/meta.ts";
import { isNamespaceTerminating, isNotFound, isSuccess, objectOf } from "../../machinery/status.ts";
import {
  ENDPOINTS_MANAGED_BY_LABEL,
  HEADLESS_LABEL,
  LEADER_ANNOTATION,
  OVER_CAPACITY_ANNOTATION,
} from "../../machinery/well-known.ts";
import { type Controller, type ControllerTurn, DONE, type Outcome } from "../controller.ts";
import { podChanged, selects } from "../endpointslice/index.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { awaitOwnWrites, wrote } from "../shared/writes.ts";
import { note } from "./notes.ts";
import { packed, type Target, targetsOfPod, targetsOfSubsets } from "./subsets.ts";

export { NOTE_NAMES as ENDPOINTS_NOTES } from "./notes.ts";

/** The settings of the Endpoints controller. Values in brackets are those of kube-controller-manager. */
export interface EndpointsConfig {
  /** How long pod changes are batched before their Service is synced [endpoint-updates-batch-period, 0]. */
  readonly updatesBatchUs: Micros;
  /** The maximum number of addresses in one Endpoints object [1000]. */
  readonly addressesMax: number;
}

const CONTROLLER = "endpoint-controller";

type State = { readonly writes: Writes };
type Turn = ControllerTurn<State, EndpointsConfig>;
type Task = "write" | "delete";

export const endpointsController: Controller<State, Task, EndpointsConfig> = {
  name: "endpoints",
  // Nothing in the simulation reads these objects. Clients outside do.
  isDisabledByDefault: true,
  informers: [informer("services"), informer("pods"), informer("endpoints")],
  workers: 5,
  defaults: { updatesBatchUs: 0, addressesMax: 1000 },
  initial: { writes: NO_WRITES },
  // A service may have been deleted while no controller ran (checkLeftoverEndpoints).
  started(turn) {
    for (const endpoints of turn.view("endpoints").list())
      if (annotationOf(endpoints, LEADER_ANNOTATION) === null) turn.enqueue(keyOf(endpoints));
  },
  observe(turn, event) {
    if (event.resource === "pods") podChanged(turn, event);
    else if (event.resource === "services" || event.type === "deleted" || isNewAndOwn(event)) turn.enqueue(event.key);
  },
  sync,
  answered(turn, _key, task, response) {
    const written = task === "write" ? objectOf(response) : null;
    if (written !== null) wrote(turn, written, response);
    const isDone = isSuccess(response) || (task === "delete" ? isNotFound(response) : isNamespaceTerminating(response));
    return isDone ? DONE : retry(errorOf(response));
  },
};

/**
 * Whether an event adds an Endpoints object that this controller manages. Such an object needs a sync, because a create
 * request that timed out may take effect after its Service was deleted.
 */
function isNewAndOwn({ type, object }: InformerEvent): boolean {
  return type === "added" && labelOf(object, ENDPOINTS_MANAGED_BY_LABEL) === CONTROLLER;
}

function sync(turn: Turn, key: string): Outcome<Task> {
  const stale = awaitOwnWrites(turn, key);
  if (stale !== null) return stale;
  const service = turn.view<Service>("services").byKey(key);
  if (service === null) {
    turn.note(note.deleted);
    return { kind: "call", request: deleteRequest("endpoints", ...splitKey(key)), task: "delete" };
  }
  // Skip ExternalName Services and Services without a selector. Their Endpoints are managed by the user.
  if (service.spec.type === "ExternalName" || service.spec.selector === undefined) return DONE;
  const present = turn.view<Endpoints>("endpoints").byKey(key);
  const wanted = endpointsFor(turn, service, present);
  if (present !== null && isSame(present, wanted)) return DONE;
  turn.note(present === null ? note.created : note.updated);
  return { kind: "call", request: present === null ? createRequest(wanted) : updateRequest(wanted), task: "write" };
}

function endpointsFor(turn: Turn, service: Service, present: Endpoints | null): Endpoints {
  const { name, namespace = "" } = service.metadata;
  const pods = turn.view<Pod>("pods").list(namespace);
  const all = pods.filter((pod) => selects(service, pod.metadata.labels)).map((pod) => targetsOfPod(service, pod));
  // If there are too many, ready ones are kept (truncateEndpoints).
  const isReady = (targets: readonly Target[]) => Number(targets[0]!.isReady);
  const sorted = all.filter((targets) => targets.length > 0).sort((one, two) => isReady(two) - isReady(one));
  const subsets = packed(sorted.slice(0, turn.config.addressesMax).flat());
  const { annotations: before, ...metadata } = present?.metadata ?? { name, namespace };
  const { [OVER_CAPACITY_ANNOTATION]: _, ...annotations }: Record<string, string> = before ?? {};
  if (sorted.length > turn.config.addressesMax) annotations[OVER_CAPACITY_ANNOTATION] = "truncated";
  const { [HEADLESS_LABEL]: __, ...labels }: Record<string, string> = service.metadata.labels ?? {};
  if (service.spec.clusterIP === "None") labels[HEADLESS_LABEL] = "";
  labels[ENDPOINTS_MANAGED_BY_LABEL] = CONTROLLER;
  return {
    apiVersion: "v1",
    kind: "Endpoints",
    metadata: { ...metadata, labels, ...(Object.keys(annotations).length === 0 ? {} : { annotations }) },
    ...(subsets.length === 0 ? {} : { subsets }),
  };
}

function isSame(present: Endpoints, wanted: Endpoints): boolean {
  return (
    deepEqual(present.metadata.labels, wanted.metadata.labels) &&
    annotationOf(present, OVER_CAPACITY_ANNOTATION) === annotationOf(wanted, OVER_CAPACITY_ANNOTATION) &&
    deepEqual(packed(targetsOfSubsets(present.subsets)), wanted.subsets ?? [])
  );
}
