/**
 * Reads the service account and the RuntimeClass of a new pod from the store if the caches lack them, so that admission
 * does not reject the pod because of a stale cache.
 */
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

/**
 * Asks the store for the objects that a new pod refers to and that the caches lack. Returns false if there is nothing
 * to look up.
 */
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

/** Records on the request the objects that the store has found. Returns false if the store call has failed. */
export function lookedUp(turn: ServerTurn, flight: FlightDraft, response: CallOutcome): boolean {
  if (response === null || response.kind !== "txn") return false;
  flight.listed = response.responses.flatMap((one) =>
    one.kind === "range" ? one.kvs.map((kv) => turn.decode(kv)) : [],
  );
  return true;
}

/** Returns an object that was looked up in the store for the admission of this request, or null. */
export function lookedUpObject({ request, listed }: Flight, resource: ResourceName, name: string): KubeObject | null {
  if (request.verb === "deletecollection") return null;
  const isWanted = (one: KubeObject) =>
    one.metadata.name === name && resourceOfKind(one.apiVersion, one.kind).name === resource;
  return listed.find(isWanted) ?? null;
}
