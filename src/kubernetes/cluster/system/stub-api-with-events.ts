/** A stub of the API server that shows a controller its first writes, so that the controller can finish its work. */
import type { ApiServerTypes } from "../../../../models/apiserver/index.ts";
import { type Effect, type Machine, NO_EFFECTS, type ProcessId } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, WatchId } from "../../../../models/machinery/api.ts";
import type { Json, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { keyOf, withMeta } from "../../../../models/machinery/meta.ts";
import { strategicMergePatch } from "../../../../models/machinery/patch.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import {
  alreadyExists,
  conflict,
  isSuccess,
  objectOf,
  objectResponse,
  statusResponse,
} from "../../../../models/machinery/status.ts";
import { groupBy } from "../../../engine/simulator/collections.ts";
import { API_SERVER } from "./api-server-machine.ts";
import { asStored, responseTo } from "./stub-api.ts";

interface Memory {
  /** The resource version of the last write. The given objects have the version 1. */
  readonly version: number;
  /** The objects that writes have changed, by resource and key. */
  readonly changed: Readonly<Record<string, KubeObject>>;
  /** The watch of each resource, with the number of its next message. Null once the watches have fallen behind. */
  readonly watches: Readonly<Record<string, { readonly watchId: WatchId; readonly sequence: number }>> | null;
}

type State = ApiServerTypes["state"] & { readonly stub: Memory };

/**
 * Returns a machine like `stubApi` that reports status updates and strategic merge patches to its watches. After any
 * other write, the watches report nothing more, like those of a real server that have fallen behind. It refuses an
 * update of an outdated version, and the creation of an object under the name of a given one.
 */
export function stubApiWithEvents(manifests: readonly KubeObject[]): Machine<ApiServerTypes> {
  const objects = groupBy(manifests.map(asStored), ({ apiVersion, kind }) => resourceOfKind(apiVersion, kind).name);
  const stub: Memory = { version: 1, changed: {}, watches: {} };
  return {
    boot: (...given) => ({ state: { ...API_SERVER.boot(...given).state, stub } as State, effects: NO_EFFECTS }),
    step(state, input) {
      const memory = (state as State).stub;
      if (input.kind !== "receive") return { state, effects: NO_EFFECTS };
      const { message, from } = input;
      if (message.kind === "apiWatch" && memory.watches !== null) {
        const watches = { ...memory.watches, [message.request.resource]: { watchId: message.watchId, sequence: 0 } };
        return { state: { ...state, stub: { ...memory, watches } } as State, effects: NO_EFFECTS };
      }
      if (message.kind !== "apiCall") return { state, effects: NO_EFFECTS };
      const { id, request } = message;
      const answer = latestResponseTo(request, objects.get(request.resource) ?? [], memory, id);
      const { stub, events, response } = serve(memory, request, answer, from);
      const effects = [...events, { kind: "send", to: from, message: { kind: "apiAnswer", id, response } } as const];
      return { state: stub === memory ? state : ({ ...state, stub } as State), effects };
    },
    disk: API_SERVER.disk,
  };
}

/** Returns the response to a request, without the resource version that a write gets. */
function latestResponseTo(
  request: ApiRequest,
  objects: readonly KubeObject[],
  { changed }: Memory,
  id: string,
): ApiResponse {
  const { resource } = request;
  const latest = (object: KubeObject) => changed[`${resource} ${keyOf(object)}`] ?? object;
  const response = responseTo(request, objects, id);
  if (response.kind === "list") return { ...response, items: response.items.map(latest) };
  const answered = objectOf(response);
  if (answered === null) return response;
  const { name } = answered.metadata;
  const given = objects.find((object) => keyOf(object) === keyOf(answered));
  if (given === undefined) return response;
  const stored = latest(given);
  if (request.verb === "create") return statusResponse(alreadyExists(resource, name));
  if (request.verb === "update")
    return request.object.metadata.resourceVersion === stored.metadata.resourceVersion
      ? response
      : statusResponse(conflict(resource, name));
  if (request.verb !== "patch" || !isReported(request)) return objectResponse(stored);
  return objectResponse(strategicMergePatch(stored as unknown as Json, request.patch) as unknown as KubeObject);
}

function isReported(request: ApiRequest): boolean {
  if (request.verb === "patch") return request.type === "strategic";
  return request.verb === "update" && request.subresource === "status";
}

/** Gives an accepted write its resource version, and reports it if the stub can. */
function serve(memory: Memory, request: ApiRequest, response: ApiResponse, client: ProcessId) {
  const { verb, resource } = request;
  const events: Effect<ApiServerTypes>[] = [];
  // Only the leader election writes a lease, and no decision of a controller depends on it.
  if (verb === "get" || verb === "list" || resource === "leases" || !isSuccess(response))
    return { stub: memory, events, response };
  const answered = objectOf(response);
  if (answered === null) return { stub: { ...memory, watches: null }, events, response };
  const version = memory.version + 1;
  const object = withMeta(answered, { resourceVersion: String(version) });
  const changed = { ...memory.changed, [`${resource} ${keyOf(object)}`]: object };
  const watch = isReported(request) ? memory.watches?.[resource] : undefined;
  if (watch !== undefined)
    events.push({
      kind: "send",
      to: client,
      message: { kind: "apiWatchEvents", ...watch, events: [{ type: "MODIFIED", object }] },
    });
  const watches = watch ? { ...memory.watches, [resource]: { ...watch, sequence: watch.sequence + 1 } } : null;
  return { stub: { version, changed, watches }, events, response: objectResponse(object) };
}
