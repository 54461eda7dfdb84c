import { fieldOf } from "../simulator/collections.ts";

/**
 * A stand-in for a number that the search does not know, such as the time. Passing it on is harmless, but any
 * calculation with it, and storing it, is noticed.
 */
export class UnknownNumber {
  readonly #onUse: () => void;

  constructor(onUse: () => void) {
    this.#onUse = onUse;
  }

  [Symbol.toPrimitive](): number {
    this.#onUse();
    return 1;
  }

  toJSON(): number {
    this.#onUse();
    return 1;
  }
}

/** Returns the keys that `for ... in` leaves out. The stack of an error depends on its caller, and is left out too. */
function hiddenKeysOf(object: object, prototype: unknown): readonly PropertyKey[] {
  if (prototype === Object.prototype) return Object.getOwnPropertySymbols(object);
  const isHidden = (key: PropertyKey) =>
    typeof key === "symbol" || !Object.getOwnPropertyDescriptor(object, key)!.enumerable;
  return Reflect.ownKeys(object).filter((key) => key !== "stack" && isHidden(key));
}

/** Turns values into texts that are equal only if no machine can tell the values apart. */
export class Encoder {
  readonly #identities = new Map<unknown, number>();
  /** The objects that the present value has shown so far, numbered. Null if aliases do not matter. */
  readonly #seen: Map<object, number> | null;

  /** @param hasAliases whether to tell one object in two places from two equal objects */
  constructor(hasAliases: boolean) {
    this.#seen = hasAliases ? new Map() : null;
  }

  /** The order of keys counts, because a machine can iterate over them. */
  encode(value: unknown): string {
    this.#seen?.clear();
    return this.#encode(value);
  }

  #encode(value: unknown): string {
    switch (typeof value) {
      case "string":
        return `${value.length}"${value}`;
      case "number":
        return Object.is(value, -0) ? "-0" : `${value}`;
      case "bigint":
        return `${value}n`;
      case "object":
        return value === null ? "null" : this.#encodeObject(value);
      case "function":
      case "symbol":
        return this.#identityOf(value);
      default:
        return `${value}`;
    }
  }

  #encodeObject(object: object): string {
    if (this.#seen?.has(object)) return `@${this.#seen.get(object)}`;
    this.#seen?.set(object, this.#seen.size);
    if (Array.isArray(object)) {
      let text = "[";
      for (let i = 0; i < object.length; i++) text += `${this.#encode(object[i])},`;
      return `${text}]`;
    }
    const prototype: unknown = Object.getPrototypeOf(object);
    let text = prototype === Object.prototype ? "{" : `${this.#identityOf(prototype)}${this.#contentOf(object)}{`;
    for (const key in object) text += `${key.length}"${key}${this.#encode(fieldOf(object, key))},`;
    for (const key of hiddenKeysOf(object, prototype))
      text += `${this.#encode(key)}${this.#encode(Reflect.get(object, key))},`;
    return `${text}}`;
  }

  /** Returns the text for the content that an instance of a built-in class has outside its fields. */
  #contentOf(object: object): string {
    if (object instanceof Map || object instanceof Set) return this.#encode([...object]);
    if (object instanceof Date) return `${object.getTime()}`;
    if (object instanceof ArrayBuffer) return new Uint8Array(object).join();
    if (object instanceof Error) return this.#encode(object.message);
    if (object instanceof RegExp) return `${this.#encode(String(object))}${object.lastIndex}`;
    return object instanceof UnknownNumber ? `${object.toJSON()}` : "";
  }

  #identityOf(value: unknown): string {
    return `#${this.#identities.getOrInsert(value, this.#identities.size)}`;
  }
}
