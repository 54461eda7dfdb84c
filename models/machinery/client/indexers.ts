import type { EndpointSlice, KubeObject, Pod } from "../kinds/index.ts";
import { controllerOf } from "../meta.ts";
import { SERVICE_NAME_LABEL } from "../well-known.ts";
import type { IndexName } from "./types.ts";

/** The index `byController` stores objects without a controller under this prefix, followed by their namespace. */
export const ORPHAN_PREFIX = "orphan/";

const NONE: readonly string[] = [];

/** Returns the values under which an object is stored in an index. */
export function indexValues(index: IndexName, object: KubeObject): readonly string[] {
  switch (index) {
    case "byNode":
      return byNode(object as Pod);
    case "byController":
      return byController(object);
    case "byOwner":
      return byOwner(object);
    case "byClaim":
      return byClaim(object as Pod);
    case "byService":
      return byService(object as EndpointSlice);
  }
}

/**
 * Returns the values under which an informer's `byNode` index stores a pod: the name of its node, or none if it is not
 * bound.
 */
function byNode(pod: Pod): readonly string[] {
  const node = pod.spec.nodeName;
  return node === undefined || node === "" ? NONE : [node];
}

/**
 * The UID of the object's controller, or `orphan/<namespace>` if it has none (controller_utils.go,
 * AddPodControllerUIDIndexer).
 */
function byController(object: KubeObject): readonly string[] {
  const controller = controllerOf(object);
  return [controller === null ? `${ORPHAN_PREFIX}${object.metadata.namespace ?? ""}` : controller.uid];
}

/** Returns the values under which an informer's `byOwner` index stores an object: the UIDs of all its owners. */
function byOwner(object: KubeObject): readonly string[] {
  const owners = object.metadata.ownerReferences;
  return owners === undefined || owners.length === 0 ? NONE : owners.map(({ uid }) => uid);
}

/** The claims of a pod as `namespace/name`. The claim of an ephemeral volume is named after the pod and the volume. */
function byClaim(pod: Pod): readonly string[] {
  const volumes = pod.spec.volumes;
  if (volumes === undefined) return NONE;
  const { namespace, name } = pod.metadata;
  const claims: string[] = [];
  for (const volume of volumes) {
    if (volume.persistentVolumeClaim !== undefined)
      claims.push(`${namespace}/${volume.persistentVolumeClaim.claimName}`);
    else if (volume.ephemeral !== undefined) claims.push(`${namespace}/${name}-${volume.name}`);
  }
  return claims;
}

/** The service of an endpoint slice, as `namespace/service`. */
function byService({ metadata }: EndpointSlice): readonly string[] {
  const service = metadata.labels?.[SERVICE_NAME_LABEL];
  return service === undefined ? NONE : [`${metadata.namespace}/${service}`];
}
