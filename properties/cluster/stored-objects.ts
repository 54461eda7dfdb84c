import { atRevision, decode, encode, withoutVersion } from "../../models/apiserver/storage/codec.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import type { KeyValue } from "../../models/store/types.ts";
import { LruCache } from "../../src/engine/simulator/lru-cache.ts";

/** A stored object without its version, and with the version that was asked for last. */
interface Read {
  readonly bare: KubeObject;
  revision: number;
  object: KubeObject;
}

/** More objects than clusters usually have in use. */
const read = new LruCache<Read>(1024);

function remembered(text: string, bare: KubeObject): Read {
  const entry = { bare, revision: 0, object: bare };
  read.set(text, entry);
  return entry;
}

/** A server measures an object just before it writes it. */
const written: { object: KubeObject | null; text: string } = { object: null, text: "" };

/**
 * `encode` and `decode` of models/apiserver/storage/codec.ts, which remember what they have read. A text is parsed once
 * for all API servers and properties, or not at all if it was written here. Nobody may change the objects.
 */
export const STORED_OBJECTS = {
  encode(object: KubeObject): string {
    if (object === written.object) return written.text;
    const bare = withoutVersion(object);
    const text = encode(bare);
    remembered(text, bare);
    written.object = object;
    written.text = text;
    return text;
  },
  decode(kv: KeyValue): KubeObject {
    const { modRevision } = kv;
    const known = read.get(kv.value) ?? remembered(kv.value, withoutVersion(decode(kv)));
    if (known.revision !== modRevision) {
      known.object = atRevision(known.bare, modRevision);
      known.revision = modRevision;
    }
    return known.object;
  },
};

/** The stored object without its version; null: the text is no object of the API. */
export function storedObject(value: string): KubeObject | null {
  const known = read.get(value);
  if (known !== undefined) return known.bare;
  const parsed: unknown = JSON.parse(value);
  if (typeof parsed !== "object" || parsed === null || !("metadata" in parsed)) return null;
  return remembered(value, parsed as KubeObject).bare;
}
