/** Selects the requests that API faults apply to, in simulations and in `serve`. */
import type { ApiRequest, ApiWatchRequest } from "../../../../models/machinery/api.ts";
import { valueAt } from "../../../../models/machinery/meta.ts";

/** The suffix of seatrial's own resources, such as Faults and Clocks. */
const CONTROL_SUFFIX = ".seatrial.io";

/**
 * Whether a fault for the resource `wanted` applies to `resource`. A fault that names no resource applies to all except
 * seatrial's own, so that its Fault object can still be deleted.
 */
export function concerns(wanted: string | undefined, resource: string): boolean {
  return wanted === undefined ? !resource.endsWith(CONTROL_SUFFIX) : wanted === resource;
}

/** Whether a request names a resource version in its object, merge patch or preconditions, so that it can conflict. */
export function isConditional(request: ApiRequest): boolean {
  if (request.verb === "delete") return Boolean(request.options.preconditions?.resourceVersion);
  if (request.verb === "update") return Boolean(request.object.metadata?.resourceVersion);
  return request.verb === "patch" && Boolean(valueAt(request.patch as object, ".metadata.resourceVersion"));
}

/** Whether the first events of a watch are the objects that exist, and not changes. */
export function beginsWithState({ resourceVersion, sendInitialEvents }: ApiWatchRequest): boolean {
  return resourceVersion === "" || resourceVersion === "0" || sendInitialEvents === true;
}
