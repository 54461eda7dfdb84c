/**
 * Tells which states of a small world behave alike. Controllers only compare resource versions, so two states are
 * alike if they differ only in these numbers, and the numbers are in the same order.
 */
import type { ResourceName } from "../../../../models/machinery/api.ts";

/** All versions lie in a range that no other number of a state reaches, so that they can be found in any field. */
const VERSION_MIN = 9e14;
const VERSION_END = 9.001e14;
const VERSION_DIGITS = String(VERSION_MIN).length;
const VERSIONS_PER_RESOURCE = 1e6;

/** Returns the version of a resource that has had no object yet. Each resource has a range of its own. */
export function firstVersionOf(resource: ResourceName): number {
  const ranges = (VERSION_END - VERSION_MIN) / VERSIONS_PER_RESOURCE;
  let hash = 0;
  for (let i = 0; i < resource.length; i++) hash = (hash * 131 + resource.charCodeAt(i)) % ranges;
  return VERSION_MIN + hash * VERSIONS_PER_RESOURCE;
}

/** A value with its versions taken out. Values that differ only in their versions have the same text. */
interface Shape {
  readonly text: string;
  readonly versions: readonly number[];
}

/** The depth below a state down to which the shapes of all parts are remembered. Deeper, only those of API objects and their specs are. */
const REMEMBERED_DEPTH = 3;

/** Computes the identities of the states of one search. */
export class Identities {
  readonly #shapes = new WeakMap<object, Shape>();
  /** A short text for each long one. */
  readonly #names = new Map<string, string>();

  of(state: object): string {
    const versions: number[] = [];
    const text = this.#fields(state, versions, 0);
    const sorted = [...new Set(versions)].sort((a, b) => a - b);
    return text + String.fromCharCode(...versions.map((version) => sorted.indexOf(version)));
  }

  #text(value: unknown, versions: number[], depth: number): string {
    if (typeof value === "object" && value !== null) return this.#object(value, versions, depth);
    const number = typeof value === "string" && value.length !== VERSION_DIGITS ? 0 : Number(value);
    if (!(number >= VERSION_MIN && number < VERSION_END))
      return typeof value === "string" ? `${value.length}"${value}` : String(value);
    versions.push(number);
    return "v";
  }

  #object(object: object, versions: number[], depth: number): string {
    if (depth > REMEMBERED_DEPTH && !("metadata" in object)) return this.#fields(object, versions, depth);
    let shape = this.#shapes.get(object);
    if (shape === undefined) {
      const own: number[] = [];
      const long = this.#fields(object, own, depth === 0 || "metadata" in object ? REMEMBERED_DEPTH : depth);
      shape = { text: this.#names.getOrInsert(long, `#${this.#names.size.toString(36)}`), versions: own };
      this.#shapes.set(object, shape);
    }
    for (let i = 0; i < shape.versions.length; i++) versions.push(shape.versions[i]!);
    return shape.text;
  }

  #fields(object: object, versions: number[], depth: number): string {
    if (Array.isArray(object)) {
      let text = "[";
      for (let i = 0; i < object.length; i++) text += `${this.#text(object[i], versions, depth + 1)},`;
      return `${text}]`;
    }
    let text = "{";
    for (const key in object) {
      // The indexes of a cache follow from its objects.
      if (key === "indexes" && "objects" in object) continue;
      text += `${key}:${this.#text(object[key as keyof object], versions, key === "spec" || key === "status" ? 0 : depth + 1)},`;
    }
    return `${text}}`;
  }
}
