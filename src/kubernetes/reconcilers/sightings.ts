/** Finds the objects that were replaced between two reads of a reconciler, which may take them for the old ones. */
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { keyFor, keyOf } from "../../../models/machinery/meta.ts";
import type { Read } from "./state.ts";

/** The objects that one process has last seen in its cache. */
export class Sightings {
  readonly #byResource = new Map<string, Map<string, KubeObject>>();

  /** Notes the result of a read. Returns its objects that had another uid at the last read of their name. */
  take({ resource, namespace, name }: Read, result: unknown): readonly KubeObject[] {
    const known = this.#byResource.getOrInsert(resource, new Map());
    const seen = [result ?? []].flat() as KubeObject[];
    const replaced = seen.filter((object) => isReplaced(known.get(keyOf(object)), object));
    if (name !== null) known.delete(keyFor(namespace, name));
    else
      for (const [key, { metadata }] of known)
        if (namespace === "" || metadata.namespace === namespace) known.delete(key);
    for (const object of seen) known.set(keyOf(object), object);
    return replaced;
  }
}

export function isReplaced(old: KubeObject | undefined, now: KubeObject): boolean {
  return old !== undefined && old.metadata.uid !== now.metadata.uid;
}
