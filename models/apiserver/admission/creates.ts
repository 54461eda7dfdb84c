/** Helpers for the plugins that look only at new objects. */
import type { ApiRequest, CreateRequest, ResourceName, Status } from "../../machinery/api.ts";
import { forbidden } from "../../machinery/status.ts";

export function isCreateOf(resource: ResourceName, request: ApiRequest): request is CreateRequest {
  return request.verb === "create" && request.resource === resource && request.subresource === "";
}

/**
 * Returns the Forbidden status for a rejected create request. The real plugins reject before a name is generated, so
 * the message falls back to the `generateName` prefix (admission/errors.go, NewForbidden).
 */
export function refusedCreate({ resource, object: { metadata } }: CreateRequest, why: string): Status {
  return forbidden(resource, metadata.name || metadata.generateName || "Unknown", why);
}
