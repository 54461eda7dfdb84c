/** Flattens states and messages of any structure into short rows of numbers, so that they can be compared quickly. */

import { fieldOf } from "../simulator/collections.ts";
import { hashOf, WORD } from "./shapes.ts";

/** The maximum number of values in a summary. Further fields are ignored. */
export const SLOTS_MAX = 48;
const DEPTH_MAX = 3;
/** A field with more different words than this holds data, and is not an enumeration. */
const WORDS_MAX = 8;

/**
 * The types of the values in a summary. Of a `number` only the order matters, and of a `text` only equality. A `flag`
 * is a boolean or a word such as "leader", whose value itself matters.
 */
export const TYPE = { absent: 0, number: 1, text: 2, flag: 3 } as const;

/** The values of one state or message. The same field has the same slot in all summaries of a {@link Layout}. */
export class Summary {
  /** The version of the layout when the summary was begun. */
  version = 0;
  readonly types = new Uint8Array(SLOTS_MAX);
  readonly values = new Float64Array(SLOTS_MAX);
}

/** A place in the structure of the values that a layout has seen. */
class Field {
  slot = -1;
  /** The fields of an object. Null for a key that is data, such as the id of a process or of a request. */
  readonly children = new Map<string, Field | null>();
  /** The last item of a list or a map. */
  item: Field | null = null;
  /** The words that the field has had, or null if it is not an enumeration. */
  words: string[] | null = [];
  /** The keys of the last object in their order, and their fields. Most objects have the same keys. */
  readonly lastKeys: string[] = [];
  readonly lastChildren: (Field | null)[] = [];
  /** The last text, and its hash. */
  text: string | null = null;
  hash = 0;
}

/** Assigns slots to fields as it meets them. A list or a map is summarized by its size and its last item. */
export class Layout {
  /** The number of slots in use. */
  slots = 0;
  /** Grows whenever a field turns out to be no enumeration, which changes its type in later summaries. */
  version = 0;
  readonly #root = new Field();
  readonly #ids: readonly string[];

  /** @param ids the ids of the processes */
  constructor(ids: readonly string[]) {
    this.#ids = ids;
  }

  summarize(value: unknown, into: Summary): void {
    into.version = this.version;
    for (let i = 0; i < this.slots; i++) into.types[i] = TYPE.absent;
    this.#read(value, this.#root, into, 0);
  }

  #read(value: unknown, field: Field, into: Summary, depth: number): void {
    if (typeof value === "number") this.#put(field, into, TYPE.number, value);
    else if (typeof value === "string") this.#readText(value, field, into);
    else if (typeof value === "boolean") this.#put(field, into, TYPE.flag, +value);
    else if (typeof value !== "object" || value === null || depth > DEPTH_MAX) return;
    else if (Array.isArray(value)) this.#readItems(value.length, value[value.length - 1], field, into, depth);
    else if (value instanceof Map || value instanceof Set)
      this.#readItems(value.size, [...value.values()].at(-1), field, into, depth);
    else if (!ArrayBuffer.isView(value)) this.#readObject(value, field, into, depth);
  }

  #readObject(object: object, field: Field, into: Summary, depth: number): void {
    let count = 0;
    let last: unknown;
    const { lastKeys, lastChildren } = field;
    let position = 0;
    for (const key in object) {
      if (position === lastKeys.length || lastKeys[position] !== key) {
        lastKeys[position] = key;
        lastChildren[position] = this.#childOf(field, key);
      }
      const child = lastChildren[position++]!;
      const value = fieldOf(object, key);
      if (child !== null) this.#read(value, child, into, depth + 1);
      else {
        count++;
        last = value;
      }
    }
    this.#readItems(count, last, field, into, depth);
  }

  #readItems(count: number, last: unknown, field: Field, into: Summary, depth: number): void {
    if (count === 0) return;
    this.#put(field, into, TYPE.number, count);
    field.item ??= new Field();
    this.#read(last, field.item, into, depth + 1);
  }

  #childOf({ children }: Field, key: string): Field | null {
    let child = children.get(key);
    if (child === undefined) {
      child = /^\d|\d$/.test(key) || this.#ids.includes(key) || children.size > SLOTS_MAX ? null : new Field();
      if (children.size < 1000) children.set(key, child);
    }
    return child;
  }

  #readText(text: string, field: Field, into: Summary): void {
    if (field.text !== text) {
      field.text = text;
      field.hash = hashOf(text);
      this.#addWord(text, field);
    }
    this.#put(field, into, field.words === null ? TYPE.text : TYPE.flag, field.hash);
  }

  #addWord(text: string, field: Field): void {
    const { words } = field;
    if (words === null || words.includes(text)) return;
    if (words.length < WORDS_MAX && WORD.test(text) && !this.#ids.includes(text)) words.push(text);
    else {
      field.words = null;
      this.version++;
    }
  }

  #put(field: Field, into: Summary, type: number, value: number): void {
    if (field.slot < 0) {
      if (this.slots === SLOTS_MAX) return;
      field.slot = this.slots++;
    }
    into.types[field.slot] = type;
    into.values[field.slot] = value;
  }
}

/** Returns a code for the relation of two values: less, equal, greater, absent, or the two flags. 0 if both are absent. */
export function relationOf(one: Summary, other: Summary, slot: number): number {
  const type = one.types[slot]!;
  if (type !== other.types[slot]) return type === TYPE.absent ? 4 : 5;
  if (type === TYPE.absent) return 0;
  const left = one.values[slot]!;
  const right = other.values[slot]!;
  if (type === TYPE.flag) return (left * 7 + right * 13 + 6) | 0;
  return left === right ? 1 : type === TYPE.text || left > right ? 2 : 3;
}
