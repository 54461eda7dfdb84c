/** Selects the requests that API faults apply to, in simulations and in `serve`. */

import { isObject } from "../../../../models/kernel/index.ts";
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

export function isWriteRequest({ verb }: ApiRequest): boolean {
  return verb !== "get" && verb !== "list";
}

/** Whether a request names a resource version in its object, patch or preconditions, so that it can conflict. */
export function isConditional(request: ApiRequest): boolean {
  if (request.verb === "delete") return Boolean(request.options.preconditions?.resourceVersion);
  if (request.verb === "update") return Boolean(request.object.metadata?.resourceVersion);
  if (request.verb !== "patch") return false;
  return Array.isArray(request.patch) ? request.patch.some(testsOrSetsVersion) : hasVersion(request.patch);
}

function hasVersion(object: unknown): boolean {
  return isObject(object) && Boolean(valueAt(object, ".metadata.resourceVersion"));
}

/** Whether an operation of a JSON patch tests or sets the resource version, alone or as a part of a larger value. */
function testsOrSetsVersion(operation: unknown): boolean {
  if (!isObject(operation)) return false;
  const { op, path, value } = operation;
  if (op !== "test" && op !== "add" && op !== "replace") return false;
  if (path === "/metadata/resourceVersion") return Boolean(value);
  return path === "/metadata" ? hasVersion({ metadata: value }) : path === "" && hasVersion(value);
}

/** Whether the first events of a watch are the objects that exist, and not changes. */
export function beginsWithState({ resourceVersion, sendInitialEvents }: ApiWatchRequest): boolean {
  return resourceVersion === "" || resourceVersion === "0" || sendInitialEvents === true;
}
