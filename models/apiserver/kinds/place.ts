/** A cursor for the validation of kinds whose fields no model reads, and which therefore have no TypeScript type. */
import { utf8Length } from "../../machinery/base64.ts";
import { deepEqual } from "../../machinery/equality.ts";
import {
  duplicate,
  type Errors,
  forbidden,
  IMMUTABLE,
  invalid,
  invalidAll,
  notSupported,
  required,
  tooLong,
  tooMany,
} from "./fields.ts";
import type { Fields } from "./fill.ts";
import type { NameCheck } from "./meta.ts";

/**
 * A validation cursor: a value in a decoded object, with its field path and the errors found so far. As in Go, a
 * missing value reads as the zero value of its type.
 */
export class Place {
  readonly value: unknown;
  readonly path: string;
  readonly errors: Errors;

  constructor(value: unknown, path: string, errors: Errors) {
    this.value = value;
    this.path = path;
    this.errors = errors;
  }

  /** Returns a cursor for the field `name`. `shown` is the field's name in error paths. */
  at(name: string, shown = name): Place {
    const inner = (this.value as Fields | undefined)?.[name] ?? undefined;
    return new Place(inner, this.path === "" ? shown : `${this.path}.${shown}`, this.errors);
  }

  /** Returns a cursor with the same value, whose errors are reported at `path`. */
  shownAt(path: string): Place {
    return new Place(this.value, path, this.errors);
  }

  /** Returns a cursor with another value, whose errors are reported at this cursor's path. */
  holding(value: unknown): Place {
    return new Place(value, this.path, this.errors);
  }

  get isSet(): boolean {
    return this.value !== undefined;
  }

  get text(): string {
    return (this.value ?? "") as string;
  }

  get number(): number {
    return (this.value ?? 0) as number;
  }

  get texts(): readonly string[] {
    return (this.value ?? []) as readonly string[];
  }

  get items(): readonly Place[] {
    return this.texts.map((item, index) => new Place(item, `${this.path}[${index}]`, this.errors));
  }

  get entries(): readonly (readonly [key: string, value: Place])[] {
    const entries = Object.entries(this.value ?? {});
    return entries.map(([key, value]) => [key, new Place(value, `${this.path}[${key}]`, this.errors)]);
  }

  /** Whether a text, list or map is missing or has nothing in it. */
  get isEmpty(): boolean {
    const { value = "" } = this;
    return value === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
  }

  /** Returns the field names in `names` that are set in this value. */
  present(...names: readonly string[]): readonly string[] {
    return names.filter((name) => this.at(name).isSet);
  }

  missing(detail = ""): void {
    this.errors.push(required(this.path, detail));
  }

  invalid(detail: string, shown: unknown = this.value ?? ""): void {
    this.errors.push(invalid(this.path, shown, detail));
  }

  forbid(detail: string): void {
    this.errors.push(forbidden(this.path, detail));
  }

  /** Reports a Required error if the string, list or map is empty. Returns true if it is not empty. */
  require(detail = ""): boolean {
    if (this.isEmpty) this.missing(detail);
    return !this.isEmpty;
  }

  /**
   * Runs `check` on the string, which counts as "" if it is missing, and reports the messages. Returns whether the
   * string is valid.
   */
  check(check: NameCheck): boolean {
    const messages = check(this.text);
    invalidAll(this.errors, this.path, this.text, messages);
    return messages.length === 0;
  }

  /**
   * Reports a Required error if the string at this cursor is empty, and otherwise reports the messages of `check`.
   * Returns whether the string is valid.
   */
  requireValid(check: NameCheck, detail = ""): boolean {
    return this.require(detail) && this.check(check);
  }

  /** Runs `check` on the string if it is set. Only a field that is a pointer in Go can be set to the empty string. */
  checkIfSet(check: NameCheck): void {
    if (this.isSet) this.check(check);
  }

  checkUnlessEmpty(check: NameCheck): void {
    if (!this.isEmpty) this.check(check);
  }

  /** Reports an error if the string is set and is not in `supported`. */
  oneOf(supported: readonly string[]): void {
    if (this.isSet && !supported.includes(this.text)) this.unsupported(supported);
  }

  requireOneOf(supported: readonly string[], detail = ""): void {
    if (this.require(detail)) this.oneOf(supported);
  }

  unsupported(supported: readonly string[], shown: unknown = this.value ?? ""): void {
    this.errors.push(notSupported(this.path, shown, supported));
  }

  /** Reports an error if the number is set and is outside the inclusive range. */
  between(least: number, most: number, detail = `must be between ${least} and ${most}, inclusive`): void {
    if (this.isSet && (this.number < least || this.number > most)) this.invalid(detail);
  }

  atLeast(least: number, detail = `must be greater than or equal to ${least}`): void {
    this.between(least, Number.POSITIVE_INFINITY, detail);
  }

  atMost(most: number, detail = `must be less than or equal to ${most}`): void {
    this.between(Number.NEGATIVE_INFINITY, most, detail);
  }

  /** Reports an error if the number is missing or not greater than zero. */
  positive(detail = "must be greater than zero"): void {
    if (this.number <= 0) this.invalid(detail, this.number);
  }

  maxBytes(most: number): void {
    if (utf8Length(this.text) > most) this.errors.push(tooLong(this.path, most));
  }

  /** Limits the size of a list or a map. Returns whether it is small enough. */
  maxItems(most: number): boolean {
    const size = Object.keys(this.value ?? {}).length;
    if (size > most) this.errors.push(tooMany(this.path, size, most));
    return size <= most;
  }

  /**
   * Reports a Duplicate error if two items of the list are the same string or, with `field`, have the same string in
   * that field.
   */
  unique(field?: string): void {
    const seen = new Set<string>();
    for (const item of this.items) (field === undefined ? item : item.at(field)).addTo(seen);
  }

  /** Adds `key`, by default this cursor's string, to `seen`, and reports a Duplicate error if it was already there. */
  addTo(seen: Set<string>, key = this.text, shown: unknown = key): void {
    if (seen.has(key)) this.errors.push(duplicate(this.path, shown));
    seen.add(key);
  }

  /** Reports an error if the value differs from `old`, because the field is immutable. */
  immutable(old: Place): void {
    if (!deepEqual(this.value, old.value)) this.invalid(IMMUTABLE, this.value ?? null);
  }
}

/** Returns a validation cursor for the root of an object. */
export function top(object: object, errors: Errors = []): Place {
  return new Place(object, "", errors);
}

/** Creates an update check that rejects changes to the given fields. Paths are dotted, such as `spec.controller`. */
export function immutableFields(...paths: readonly string[]): (object: object, old: object, errors: Errors) => void {
  const below = (start: Place, path: string) => path.split(".").reduce((place, name) => place.at(name), start);
  return (object, old, errors) => {
    for (const path of paths) below(top(object, errors), path).immutable(below(top(old), path));
  };
}
