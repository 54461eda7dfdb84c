import { fieldOf } from "../simulator/collections.ts";
import { hashText } from "../simulator/hash.ts";

/** Matches a text that may be a value of an enumeration, such as "leader". */
export const WORD = /^[a-z_ -]{2,}$/i;

/** The hashes of recent texts. */
const hashes = new Map<string, number>();

/** Returns the hash of a text, faster than `hashText` for a text that keeps coming back. */
export function hashOf(text: string): number {
  let hash = hashes.get(text);
  if (hash === undefined) {
    if (hashes.size > 10_000) hashes.clear();
    hash = hashText(text) | 0;
    hashes.set(text, hash);
  }
  return hash;
}

/** The other names that people give a field which tells messages apart, beside `kind` and `type`. */
const TAGS = new Set(["0", "tag", "t", "op", "name", "method", "action", "cmd", "command", "phase"]);

/**
 * Returns a hash of the role that a message or a request has in its protocol: its kind, its flags, and which of its
 * fields are empty. So a heartbeat differs from an append with entries, but not from a heartbeat of another term.
 */
export function shapeOf(value: unknown): number {
  if (typeof value !== "object" || value === null) return typeof value === "string" ? hashOf(value) >>> 2 : 0;
  let shape = 1;
  for (const key in value) {
    const field = fieldOf(value, key);
    const isEmpty = field === null || field === false || (Array.isArray(field) && field.length === 0);
    // Under one of the other names, a text with a digit is mostly an id.
    const isTag =
      typeof field === "string" && (key === "kind" || key === "type" || (TAGS.has(key) && !/\d/.test(field)));
    shape = Math.imul(shape, 31) + (isTag ? hashOf(field) : isEmpty ? 1 : 2);
  }
  return shape >>> 2;
}
