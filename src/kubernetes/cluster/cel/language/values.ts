/** The values of CEL, with their equality and order (cel-go common/types). An `int` is a bigint, a `double` a number. */

import type { JsonObject } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import type { Json } from "../../../../../models/machinery/kinds/index.ts";
import { ownField } from "../../../../../models/machinery/meta.ts";
import { DURATION, TIMESTAMP } from "./types.ts";

export type Value =
  | null
  | boolean
  | bigint
  | number
  | string
  | Uint8Array
  | List
  | MapValue
  | Uint
  | Duration
  | Timestamp
  | Optional
  | Opaque;

export type List = readonly Value[];

/**
 * The error thrown when evaluating an expression fails. `&&` and `||` suppress it if another term decides their result.
 */
export class EvaluationError extends Error {}

export function fail(message: string): never {
  throw new EvaluationError(message);
}

export const NO_OVERLOAD = "no such overload";

export class Uint {
  readonly value: bigint;

  constructor(value: bigint) {
    this.value = value === BigInt.asUintN(64, value) ? value : fail("unsigned integer overflow");
  }
}

/** Returns the value if it fits into a 64-bit `int`, and throws an overflow error otherwise. */
export function checkedInt(value: bigint): bigint {
  return value === BigInt.asIntN(64, value) ? value : fail("integer overflow");
}

export const SECOND_NS = 1_000_000_000n;

export class Duration {
  readonly ns: bigint;

  constructor(ns: bigint) {
    this.ns = checkedInt(ns);
  }
}

/** A time in the years 1 to 9999. */
export class Timestamp {
  /** Nanoseconds since 1970. */
  readonly ns: bigint;
  /** The offset from UTC with which it was written. It changes only how the time is printed. */
  readonly offsetSeconds: number;

  constructor(ns: bigint, offsetSeconds = 0) {
    if (ns < -62_135_596_800n * SECOND_NS || ns >= 253_402_300_800n * SECOND_NS) fail("timestamp overflow");
    this.ns = ns;
    this.offsetSeconds = offsetSeconds;
  }
}

export class Optional {
  readonly value: Value | undefined;

  constructor(value: Value | undefined) {
    this.value = value;
  }
}

export const NONE: Optional = new Optional(undefined);

/** A value that only its library's functions can look into, such as a URL or a type. */
export class Opaque<T = unknown> {
  readonly typeName: string;
  readonly content: T;
  /** The value's canonical text. Two values of the same type are equal if their texts are equal. */
  readonly text: string;

  constructor(typeName: string, content: T, text: string) {
    this.typeName = typeName;
    this.content = content;
    this.text = text;
  }
}

/**
 * Returns the CEL value that represents the type with this name, which is the result of an expression such as `int` or
 * `type(1)`.
 */
export function typeValue(name: string): Opaque {
  return new Opaque("type", null, name);
}

/** A map, or an object with fields. */
export abstract class MapValue {
  abstract readonly size: number;
  abstract get(key: Value): Value | undefined;
  abstract keys(): List;

  get typeName(): string {
    return "map";
  }

  equals(other: MapValue): boolean {
    if (this.size !== other.size || this.typeName !== other.typeName) return false;
    return this.keys().every((key) => {
      const theirs = other.get(key);
      return theirs !== undefined && equals(this.get(key)!, theirs);
    });
  }
}

/** A map or a struct that an expression builds. */
export class BuiltMap extends MapValue {
  readonly #entries = new Map<string, readonly [Value, Value]>();
  readonly #typeName: string;

  constructor(entries: Iterable<readonly [Value, Value]> = [], typeName = "map") {
    super();
    this.#typeName = typeName;
    for (const [key, value] of entries) this.set(key, value);
  }

  override get typeName(): string {
    return this.#typeName;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: Value): Value | undefined {
    return this.#entries.get(identityOf(key))?.[1];
  }

  keys(): List {
    return [...this.#entries.values()].map(([key]) => key);
  }

  set(key: Value, value: Value): void {
    this.#entries.set(identityOf(key), [key, value]);
  }
}

/** A JSON object as a CEL map. Its fields are converted to CEL values lazily, when they are first read. */
export class JsonMap extends MapValue {
  readonly json: JsonObject;
  readonly #values = new Map<string, Value | undefined>();
  #names: readonly string[] | undefined;

  constructor(json: JsonObject) {
    super();
    this.json = json;
  }

  /** The field names, sorted so that no result depends on the order in which a client wrote the fields. */
  protected get names(): readonly string[] {
    this.#names ??= Object.keys(this.json).sort();
    return this.#names;
  }

  get size(): number {
    return this.names.length;
  }

  get(key: Value): Value | undefined {
    if (typeof key !== "string") return undefined;
    return this.#values.getOrInsertComputed(key, () => this.read(key));
  }

  keys(): List {
    return this.names;
  }

  protected read(key: string): Value | undefined {
    const value = ownField(this.json, key);
    return value === undefined ? undefined : fromJson(value);
  }
}

/**
 * Converts JSON without a schema to a CEL value. Whole numbers become integers, as in the API's unstructured objects.
 */
export function fromJson(json: Json): Value {
  if (typeof json === "number") {
    // JavaScript reads the largest integer as 2^63.
    if (json === 2 ** 63) return 2n ** 63n - 1n;
    return Number.isInteger(json) && Math.abs(json) <= 2 ** 63 ? BigInt(json) : json;
  }
  if (Array.isArray(json)) return json.map(fromJson);
  return typeof json === "object" && json !== null ? new JsonMap(json as JsonObject) : json;
}

/**
 * For each CEL list whose order does not matter (a set, or a list with keys), the function that returns the identity of
 * an element. `==` and `+` match elements by that identity.
 */
const IDENTITIES = new WeakMap<List, (element: Value) => string>();

/** Marks a list as a set, or as a list with keys. That changes the meaning of `==` and `+` when it is on their left. */
export function unordered(list: List, identity: (element: Value) => string): List {
  IDENTITIES.set(list, identity);
  return list;
}

/**
 * The maximum size of a list or string that an expression may build, which is more than a request can hold.
 * Concatenation is so cheap that the cost limit alone would not stop a value that keeps doubling.
 */
const SIZE_MAX = 2 ** 22;

/** Throws if a list or string of this size would be too large. Call it before building the value. */
export function checkSize(size: number): void {
  if (size > SIZE_MAX) fail(`seatrial builds no list or string with more than ${SIZE_MAX} elements`);
}

/**
 * Implements `+` for lists. If the left list is unordered, an element replaces an earlier one with the same identity.
 */
export function concatenated(one: List, other: List): List {
  checkSize(one.length + other.length);
  const identity = IDENTITIES.get(one);
  if (identity === undefined) return [...one, ...other];
  return unordered([...new Map([...one, ...other].map((element) => [identity(element), element])).values()], identity);
}

export function isList(value: Value | undefined): value is List {
  return Array.isArray(value);
}

/**
 * Returns a string that is the same for two values exactly if they are equal. Numbers of different types can be equal.
 */
export function identityOf(value: Value): string {
  if (typeof value === "string") return JSON.stringify(value);
  const number = numberOf(value);
  if (number !== undefined) return String(Number.isInteger(number) ? BigInt(number) : number);
  if (value === null || typeof value !== "object") return String(value);
  if (isList(value)) return `[${value.map(identityOf)}]`;
  if (value instanceof MapValue) {
    const entries = value.keys().map((key) => `${identityOf(key)}:${identityOf(value.get(key) ?? null)}`);
    return `{${entries.sort()}}`;
  }
  if (value instanceof Optional) return `?${value.value === undefined ? "" : identityOf(value.value)}`;
  if (value instanceof Opaque) return `${value.typeName}(${value.text})`;
  return `${typeNameOf(value)}(${value instanceof Duration || value instanceof Timestamp ? value.ns : value})`;
}

export function numberOf(value: Value): number | bigint | undefined {
  if (typeof value === "bigint" || typeof value === "number") return value;
  return value instanceof Uint ? value.value : undefined;
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  boolean: "bool",
  bigint: "int",
  number: "double",
  string: "string",
};

export function typeNameOf(value: Value): string {
  if (typeof value !== "object") return TYPE_NAMES[typeof value]!;
  if (value === null) return "null_type";
  if (isList(value)) return "list";
  if (value instanceof MapValue || value instanceof Opaque) return value.typeName;
  if (value instanceof Uint) return "uint";
  if (value instanceof Duration) return DURATION.name;
  if (value instanceof Timestamp) return TIMESTAMP.name;
  return value instanceof Optional ? "optional_type" : "bytes";
}

export function equals(one: Value, other: Value): boolean {
  if (typeof one === "string" || typeof one === "boolean" || one === null) return one === other;
  if (numberOf(one) !== undefined) return numberOf(other) !== undefined && order(one, other) === 0;
  if (isList(one)) return isList(other) && one.length === other.length && haveEqualElements(one, other);
  if (one instanceof MapValue) return other instanceof MapValue && one.equals(other);
  if (one instanceof Optional) {
    if (!(other instanceof Optional)) return false;
    return one.value === undefined || other.value === undefined
      ? one.value === other.value
      : equals(one.value, other.value);
  }
  return typeNameOf(one) === typeNameOf(other) && identityOf(one) === identityOf(other);
}

function haveEqualElements(one: List, other: List): boolean {
  const identity = IDENTITIES.get(one);
  if (identity === undefined) return one.every((element, i) => equals(element, other[i]!));
  const elements = new Map(one.map((element) => [identity(element), element]));
  return other.every((element) => {
    const ours = elements.get(identity(element));
    return ours !== undefined && equals(ours, element);
  });
}

/** Returns -1, 0 or 1 if `one` is less than, equal to or greater than `other`. Throws for values that have no order. */
export function compare(one: Value, other: Value): number {
  const result = order(one, other);
  return Number.isNaN(result) ? fail("NaN values cannot be ordered") : result;
}

function sign<T>(one: T, other: T): number {
  return one < other ? -1 : one > other ? 1 : one === other ? 0 : Number.NaN;
}

function order(one: Value, other: Value): number {
  const left = numberOf(one);
  const right = numberOf(other);
  if (left !== undefined && right !== undefined)
    return typeof left === typeof right ? sign(left, right) : sign(Number(left), Number(right));
  if (typeNameOf(one) !== typeNameOf(other)) return fail(NO_OVERLOAD);
  if (typeof one === "boolean") return sign(one, other);
  if (one instanceof Duration || one instanceof Timestamp) return sign(one.ns, (other as Duration).ns);
  if (typeof one !== "string" && !(one instanceof Uint8Array)) return fail(NO_OVERLOAD);
  // Texts are ordered by their bytes in UTF-8, which is not the order of JavaScript.
  const a = bytesOf(one);
  const b = bytesOf(other as string | Uint8Array);
  const at = a.findIndex((byte, i) => byte !== b[i]);
  return at < 0 || at >= b.length ? sign(a.length, b.length) : sign(a[at], b[at]);
}

export function bytesOf(value: string | Uint8Array): Uint8Array {
  return typeof value === "string" ? new TextEncoder().encode(value) : value;
}

/** The number of characters, bytes or elements; 1 for a value without parts. */
export function sizeOf(value: Value): number {
  if (typeof value === "string") return /[\ud800-\udbff]/.test(value) ? [...value].length : value.length;
  if (isList(value) || value instanceof Uint8Array) return value.length;
  if (value instanceof Optional && value.value !== undefined) return sizeOf(value.value);
  return value instanceof MapValue ? value.size : 1;
}

/** A key or an index, as error messages show it. */
export function shown(value: Value): string {
  return typeof value === "string" ? value : identityOf(value);
}
