import { CHUNK_LENGTH, type Chunks, putCopies } from "./chunk-types.ts";
import { deepCopy } from "./objects.ts";

/** Below this depth, the slower function that can handle cycles takes over. */
const DEPTH_MAX = 8;

/**
 * Copies a value much faster than {@link deepCopy}. An object that occurs twice in it may become two objects.
 *
 * @param chunks chunks whose shared copies are used. The result must then never be changed
 */
export function copyTree<V>(value: V, depth = 0, chunks: Chunks | null = null): V {
  if (typeof value !== "object" || value === null) return value;
  if (depth >= DEPTH_MAX) return deepCopy(value);
  if (Array.isArray(value)) {
    const copy = (value as unknown[]).slice();
    for (let i = 0; i < copy.length; i++)
      if (chunks !== null && putCopies(copy, i, chunks)) i += CHUNK_LENGTH - 1;
      else if (typeof copy[i] === "object") copy[i] = copyTree(copy[i], depth + 1, chunks);
    return copy as V;
  }
  if (value.constructor === Object) return copierOf(value)(value, depth + 1, chunks) as V;
  if (value.constructor === Set) return new Set(copyTree([...(value as Set<unknown>)], depth)) as V;
  if (value.constructor === Map) return new Map(copyTree([...(value as Map<unknown, unknown>)], depth)) as V;
  return deepCopy(value);
}

type Copier = (object: object, depth: number, chunks: Chunks | null) => object;

/** A sequence of field names, as a node of a trie. */
class Layout {
  readonly longer = new Map<string, Layout>();
  /** The name that has followed last, and its layout. */
  lastName: string | null = null;
  last: Layout = this;
  uses = 0;
  copier: Copier = copyFields;
}

/** Objects that are keyed by ids have ever new layouts, so the trie starts again at this size. */
const LAYOUTS_MAX = 20_000;
/** A layout gets its own function at this use. */
const COMPILE_AT = 100;

let root = new Layout();
let layouts = 0;

function copierOf(object: object): Copier {
  let layout = root;
  for (const name in object) {
    if (layout.lastName !== name) {
      layout.last = layout.longer.get(name) ?? extend(layout, name);
      layout.lastName = name;
    }
    layout = layout.last;
  }
  if (layout.uses < COMPILE_AT && ++layout.uses === COMPILE_AT) layout.copier = compile(Object.keys(object));
  return layout.copier;
}

function extend(layout: Layout, name: string): Layout {
  if (++layouts % LAYOUTS_MAX === 0) root = new Layout();
  const longer = new Layout();
  layout.longer.set(name, longer);
  return longer;
}

function copyFields(object: object, depth: number, chunks: Chunks | null): object {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, copyTree(value, depth, chunks)]));
}

/** An object literal is many times as fast as a spread or a loop that meets objects of many layouts. */
function compile(names: readonly string[]): Copier {
  if (names.includes("__proto__")) return copyFields;
  const fields = names
    .map((name) => JSON.stringify(name))
    .map((name) => `${name}: typeof (field = object[${name}]) === "object" ? copy(field, depth, chunks) : field`);
  try {
    const source = `return (object, depth, chunks) => { let field; return { ${fields.join(", ")} }; }`;
    return new Function("copy", source)(copyTree);
  } catch {
    // A page's security policy may forbid generated code.
    return copyFields;
  }
}
