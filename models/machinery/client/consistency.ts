/**
 * The last writes of a controller for each owner. The controller does not process an owner again before its caches have
 * these writes (kubernetes pkg/controller/util/consistency/consistency.go, since 1.36).
 */
import { copyWith, emptyOrderedMap, mapDelete, mapGet, mapSet, type OrderedMap } from "../../kernel/index.ts";
import type { ApiResponse, ResourceName } from "../api.ts";
import type { KubeObject, Uid } from "../kinds/index.ts";
import { revisionOf } from "../meta.ts";
import { objectOf } from "../status.ts";

/**
 * The resource versions of a controller's last writes on behalf of one owner, such as a ReplicaSet, by resource. The
 * controller waits until its caches have reached these versions.
 */
export interface OwnerWrites {
  readonly uid: Uid;
  readonly versions: Readonly<Record<ResourceName, number>>;
}

/**
 * The resource versions of a controller's last writes, by the key of the owner, such as a ReplicaSet, for which it made
 * them.
 */
export type Writes = OrderedMap<OwnerWrites>;

export const NO_WRITES: Writes = emptyOrderedMap<OwnerWrites>();

/**
 * Records the resource version of an object that a controller has written for the owner `key`, so that the controller
 * can wait until its cache has that write. A failed write changes nothing (WroteAt).
 */
export function withWrite(
  writes: Writes,
  key: string,
  uid: Uid | undefined,
  resource: ResourceName,
  response: ApiResponse | null,
): Writes {
  const written = objectOf<KubeObject>(response);
  if (written === null) return writes;
  const old = mapGet(writes, key);
  const versions = old !== undefined && old.uid === uid ? old.versions : {};
  const version = revisionOf(written);
  if (version <= (versions[resource] ?? 0)) return writes;
  return mapSet(writes, key, { uid: uid ?? "", versions: copyWith(versions, { [resource]: version }) });
}

/** Forgets the writes for an owner. If a UID is given, only an owner with that UID is forgotten (Clear). */
export function withoutWrites(writes: Writes, key: string, uid?: Uid): Writes {
  return uid === undefined || mapGet(writes, key)?.uid === uid ? mapDelete(writes, key) : writes;
}

/**
 * The first resource whose cache does not have the last write for an owner, or null if all caches are fresh enough
 * (EnsureReady).
 */
export function staleResource(
  writes: Writes,
  key: string,
  versionOf: (resource: ResourceName) => number,
): ResourceName | null {
  const versions = mapGet(writes, key)?.versions;
  if (versions === undefined) return null;
  for (const resource of Object.keys(versions)) if (versions[resource]! > versionOf(resource)) return resource;
  return null;
}
