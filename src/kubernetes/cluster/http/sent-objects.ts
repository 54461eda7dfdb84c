/** Converts stored objects into the form in which they are sent to clients. */
import { encoded } from "../../../../models/apiserver/kinds/stored/forms.ts";
import type { ApiRequest, ApiResponse } from "../../../../models/machinery/api.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { noEffectWarnings } from "../manifests/not-simulated.ts";
import { toRequestedVersion } from "./conversions.ts";
import type { ServedResource } from "./discovery/resources.ts";

/** A cache of the encoded form of each object, which every watch and list of that object shares. */
const ENCODED = new WeakMap<KubeObject, KubeObject>();

/**
 * Returns a stored object in the form that is sent to a client: converted to the requested API version, and with its
 * fields as Go's JSON encoding would write them.
 */
export function asSent(resource: ServedResource, object: KubeObject): KubeObject {
  return ENCODED.getOrInsertComputed(toRequestedVersion(resource, object), (asked) => encoded(asked));
}

const DEPRECATED: Readonly<Record<string, string>> = {
  endpoints: "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
  componentstatuses: "v1 ComponentStatus is deprecated in v1.19+",
};

/** The warning for deleting a Job without a propagation policy (registry/batch/job/storage, deleteOptionWarnings). */
const PODS_STAY =
  "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning";

/**
 * Returns the warnings about a request's resource, and about anything that the request has stored but that has no
 * effect in the simulation.
 */
export function warningsAboutStored(
  resource: ServedResource,
  request: ApiRequest,
  response: ApiResponse,
): readonly string[] {
  if (resource.defined !== undefined) return [];
  if (request.verb === "delete" && resource.name === "jobs" && request.options.propagationPolicy === undefined)
    return [PODS_STAY];
  const isWrite = request.verb === "create" || request.verb === "update" || request.verb === "patch";
  const isStored = isWrite && ["", "ephemeralcontainers"].includes(request.subresource) && response.kind === "object";
  return [DEPRECATED[resource.name] ?? [], isStored ? noEffectWarnings(response.object) : []].flat();
}
