/** The checks that a request passes before anything is done for it: the filters of the server's handler chain. */
import type { ApiRequest, Status, UserName } from "../../machinery/api.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { methodNotAllowed, tooManyRequests } from "../../machinery/status.ts";
import { notReady } from "../cacher/watches.ts";
import { note } from "../notes.ts";
import { isReadyToWrite, isWriting, type ServerTurn } from "../turn.ts";
import { isScalable } from "./scale.ts";

/**
 * Runs the checks that precede the handling of an API request. Returns an error status if the server is overloaded, the
 * user is not authorized, a write arrives before the caches are ready, or the subresource does not exist. Otherwise
 * returns null.
 */
export function filterRefusal(turn: ServerTurn, user: UserName, request: ApiRequest): Status | null {
  const isWrite = isWriting(request.verb);
  if (isFull(turn, isWrite)) {
    turn.note(note.overloaded);
    return tooManyRequests("Too many requests, please try again later.", 1);
  }
  const unauthorised = turn.rules.authorize(user, request);
  if (unauthorised !== null) {
    turn.note(note.unauthorised);
    return unauthorised;
  }
  if (isWrite && !isReadyToWrite(turn)) {
    turn.note(note.notReady);
    return notReady();
  }
  return "subresource" in request && !hasSubresource(turn, request)
    ? methodNotAllowed(request.resource, request.verb)
    : null;
}

/**
 * Whether the server has reached its limit of requests in flight. Reads and writes have separate limits
 * (filters/maxinflight.go).
 */
function isFull({ state }: ServerTurn, isWrite: boolean): boolean {
  const { config, flights, writesInFlight } = state;
  if (isWrite) return writesInFlight >= config.writesInFlightMax;
  return flights.size - writesInFlight >= config.readsInFlightMax;
}

function hasSubresource(
  turn: ServerTurn,
  { resource, subresource, verb }: ApiRequest & { readonly subresource: string },
): boolean {
  switch (subresource) {
    case "status":
      return resourceNamed(resource).hasStatus && verb !== "create";
    case "scale":
      return (isScalable(resource) || turn.strategyFor(resource).scale !== null) && verb !== "create";
    case "finalize":
      return resource === "namespaces" && verb === "update";
    default:
      return true;
  }
}
