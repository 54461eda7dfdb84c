/** Computes `hashData` of a state without writing the JSON text of its unchanged chunks again. */
import { continueHash, finishHash, HASH_START } from "../../engine/simulator/hash.ts";
import { CHUNK_LENGTH, type Chunks } from "./chunk-types.ts";
import { isReference, shapeOf } from "./objects.ts";

/** Lists that lie deeper in a state are hashed as a whole. */
const DEPTH_MAX = 4;

/** Returns the same as `hashData`, and throws for the same values. */
export function hashWithChunks(value: unknown, chunks: Chunks): number {
  let hash = HASH_START;

  function write(text: string): void {
    hash = continueHash(hash, text);
  }

  function writeFields(object: object, depth: number): void {
    let separator = "{";
    for (const [key, field] of Object.entries(object)) {
      const isOpened = leadsToChunk(field, chunks, depth + 1);
      // In an object of its own, JSON omits a field or calls its `toJSON` as it would in the whole state.
      const text = isOpened ? `${JSON.stringify(key)}:` : JSON.stringify({ [key]: field }).slice(1, -1);
      if (text === "") continue;
      write(separator + text);
      if (isOpened) writeObject(field, depth + 1);
      separator = ",";
    }
    write("}");
  }

  function writeItems(list: readonly unknown[]): void {
    for (let start = 0; start < list.length; start += CHUNK_LENGTH) {
      write(start === 0 ? "[" : ",");
      const chunk = chunks.at(list, start);
      if (chunk === null) write(jsonOfItems(list, start));
      else hash = chunk.hasher(hash);
    }
    write("]");
  }

  function writeObject(object: object, depth: number): void {
    if (Array.isArray(object)) writeItems(object);
    else writeFields(object, depth);
  }

  if (leadsToChunk(value, chunks, 0)) writeObject(value, 0);
  else write(JSON.stringify(value) ?? "");
  return finishHash(hash);
}

/** Whether a value is a list with a chunk, or has one in its fields, and JSON writes it in the ordinary way. */
function leadsToChunk(value: unknown, chunks: Chunks, depth: number): value is object {
  if (!isReference(value) || depth > DEPTH_MAX || "toJSON" in value) return false;
  if (Array.isArray(value)) {
    for (let start = 0; start + CHUNK_LENGTH <= value.length; start += CHUNK_LENGTH)
      if (chunks.at(value, start) !== null) return true;
    return false;
  }
  const shape = shapeOf(value);
  if (shape !== "plain" && shape !== "instance") return false;
  return Object.values(value).some((field) => leadsToChunk(field, chunks, depth + 1));
}

/** Returns the JSON text of as many items as a chunk has, without brackets. */
function jsonOfItems(list: readonly unknown[], start: number): string {
  const items: unknown[] = [];
  for (let i = start; i < Math.min(start + CHUNK_LENGTH, list.length); i++) {
    const item = list[i] as { toJSON?: unknown } | null | undefined;
    const toJSON = item?.toJSON;
    // `toJSON` is given the index in the whole list.
    items.push(typeof toJSON === "function" ? { toJSON: () => toJSON.call(item, String(i)) } : item);
  }
  return JSON.stringify(items).slice(1, -1);
}
