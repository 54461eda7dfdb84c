import type { Status } from "../../machinery/api.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { impersonatedUserOf } from "../../machinery/users.ts";
import { accessRefusal } from "../authorization/authorizer.ts";
import { note } from "../notes.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { contextOf } from "./chain.ts";

/**
 * Returns a Forbidden status if the RBAC roles in the caches deny an impersonated request (`kubectl --as`), or null
 * (apiserver endpoints/filters/authorization.go). The HTTP layer authorizes its own clients.
 */
export function impersonationRefusal(turn: ServerTurn, flight: Flight): Status | null {
  const { request } = flight;
  const user = impersonatedUserOf(request);
  if (user === undefined || (request.verb !== "create" && request.verb !== "patch")) return null;
  const { verb, resource, subresource, name } = request;
  const { group, namespaced } = resourceNamed(resource);
  // A namespace counts as being in itself (endpoints/request/requestinfo.go).
  const namespace = resource === "namespaces" ? name : namespaced ? request.namespace : "";
  const access = { verb, group, resource: resource.split(".")[0]!, subresource, namespace, name };
  const refusal = accessRefusal(contextOf(turn, flight), user, access);
  if (refusal !== null) turn.note(note.unauthorised);
  return refusal;
}
