/** Admission refuses a pod only if the store, too, lacks the account or the runtime class that the pod names. */
import { mapGet } from "../../kernel/index.ts";
import type { ApiRequest, ResourceName } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { keyFor } from "../../machinery/meta.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import { RUNTIME_CLASSES } from "../admission/runtime-class.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { storeKey } from "../storage/keys.ts";
import { getKey } from "../storage/requests.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";

interface Referring {
  readonly spec?: { readonly serviceAccountName?: unknown; readonly runtimeClassName?: unknown };
}

/** Asks the store for the objects that a new pod names and that the caches lack. False: there are none. */
export function lookUp(turn: ServerTurn, flight: FlightDraft): boolean {
  const { request } = flight;
  if (request.resource !== "pods" || turn.state.config.disableAdmissionPlugins === undefined) return false;
  const { serviceAccountName, runtimeClassName } = newPodOf(request)?.spec ?? {};
  const read = (resource: ResourceName, namespace: string, name: unknown) => {
    if (typeof name !== "string" || name === "") return [];
    const key = keyFor(namespace, name);
    const cache = turn.cacheOf(resource);
    return cache !== undefined && mapGet(cache.objects, key) !== undefined ? [] : [getKey(storeKey(resource, key))];
  };
  const success = [
    ...read("serviceaccounts", request.namespace, serviceAccountName),
    ...read(RUNTIME_CLASSES, "", runtimeClassName),
  ];
  if (success.length === 0) return false;
  askStore(turn, flight, { kind: "lookup" }, { kind: "txn", compare: [], success, failure: [] });
  return true;
}

function newPodOf(request: ApiRequest): Referring | null {
  if (request.verb === "create" && request.subresource === "") return request.object as Referring;
  return request.verb === "patch" && request.type === "apply" ? (request.patch as Referring | null) : null;
}

/** Keeps the objects that the store has found. False: it has not answered. */
export function lookedUp(turn: ServerTurn, flight: FlightDraft, response: CallOutcome): boolean {
  if (response === null || response.kind !== "txn") return false;
  flight.listed = response.responses.flatMap((one) =>
    one.kind === "range" ? one.kvs.map((kv) => turn.decode(kv)) : [],
  );
  return true;
}

/** The object that the store had when it was asked for a request, or null. */
export function lookedUpObject({ request, listed }: Flight, resource: ResourceName, name: string): KubeObject | null {
  if (request.verb === "deletecollection") return null;
  const isWanted = (one: KubeObject) =>
    one.metadata.name === name && resourceOfKind(one.apiVersion, one.kind).name === resource;
  return listed.find(isWanted) ?? null;
}
