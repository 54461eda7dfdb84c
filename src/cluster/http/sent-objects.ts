/** What a client gets of a stored object. */
import { encoded } from "../../../models/apiserver/kinds/stored/forms.ts";
import type { ApiRequest, ApiResponse } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { noEffectWarnings } from "../manifests/not-simulated.ts";
import { toRequestedVersion } from "./conversions.ts";
import type { ServedResource } from "./discovery/resources.ts";

/** Every watch and list of an object needs the same form. */
const ENCODED = new WeakMap<KubeObject, KubeObject>();

/** An object as Go writes it, in the version for which the client has asked. */
export function asSent(resource: ServedResource, object: KubeObject): KubeObject {
  const asked = toRequestedVersion(resource, object);
  let sent = ENCODED.get(asked);
  if (sent === undefined) {
    sent = encoded(asked);
    ENCODED.set(asked, sent);
  }
  return sent;
}

/** The warnings about what a request has stored, although nothing in the simulation acts on it. */
export function warningsAboutStored(
  resource: ServedResource,
  request: ApiRequest,
  response: ApiResponse,
): readonly string[] {
  const isWrite = request.verb === "create" || request.verb === "update" || request.verb === "patch";
  if (!isWrite || request.subresource !== "" || response.kind !== "object" || resource.defined !== undefined) return [];
  return noEffectWarnings(response.object);
}
