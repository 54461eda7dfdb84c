/** The types of CEL, and the rules for when one type is assignable to another (cel-go checker/types.go). */

export interface Type {
  /**
   * The category of a CEL type: `variable` for a type parameter of a generic function, `struct` for a type with fields,
   * and `plain` for any other.
   */
  readonly kind: "plain" | "struct" | "variable";
  readonly name: string;
  readonly params: readonly Type[];
  /** The type of a struct's field; undefined: it has no such field. */
  readonly field?: (name: string) => Type | undefined;
  /** The largest size that a schema allows for a value. Estimates of cost use it. */
  readonly sizeMax?: number;
}

export function plainType(name: string, ...params: Type[]): Type {
  return { kind: "plain", name, params };
}

export function structType(name: string, field: (name: string) => Type | undefined): Type {
  return { kind: "struct", name, params: [], field };
}

export function typeVariable(name: string): Type {
  return { kind: "variable", name, params: [] };
}

export const DYN: Type = plainType("dyn");
/**
 * The type of a value whose type is known only at run time. Unlike `dyn`, it is allowed as the result type of a device
 * selector.
 */
export const ANY: Type = plainType("any");
export const BOOL: Type = plainType("bool");
export const INT: Type = plainType("int");
export const DOUBLE: Type = plainType("double");
export const STRING: Type = plainType("string");
export const BYTES: Type = plainType("bytes");
export const NULL: Type = plainType("null_type");
export const DURATION: Type = plainType("google.protobuf.Duration");
export const TIMESTAMP: Type = plainType("google.protobuf.Timestamp");
/**
 * The type of an expression that has a type error. It is compatible with every type, so that each error is reported
 * only once.
 */
export const ERROR: Type = plainType("!error!");

export const listOf = (element: Type): Type => plainType("list", element);
export const mapOf = (key: Type, value: Type): Type => plainType("map", key, value);
export const optionalOf = (value: Type): Type => plainType("optional_type", value);

/** The type of the value in an optional, or undefined for any other type. */
export function insideOptional({ name, params }: Type): Type | undefined {
  return name === "optional_type" ? params[0] : undefined;
}

export function isDynamic({ name }: Type): boolean {
  return name === DYN.name || name === ANY.name || name === ERROR.name;
}

export function isSameType(one: Type, other: Type): boolean {
  if (one.name !== other.name || one.params.length !== other.params.length) return false;
  return one.params.every((param, i) => isSameType(param, other.params[i]!));
}

const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  [DURATION.name, "duration"],
  [TIMESTAMP.name, "timestamp"],
  [NULL.name, "null"],
]);

export function formatType({ name, params }: Type): string {
  return params.length === 0 ? (SHORT_NAMES.get(name) ?? name) : `${name}(${params.map(formatType).join(", ")})`;
}

/** The more general of two types that fit each other. */
export function moreGeneral(one: Type, other: Type): Type {
  return isAsGeneral(one, other) ? one : other;
}

function isAsGeneral(one: Type, other: Type): boolean {
  if (one.name === DYN.name || one.name === ANY.name || one.kind === "variable") return true;
  if (one.name !== other.name) return false;
  return one.name === "type" || one.params.every((param, i) => isAsGeneral(param, other.params[i]!));
}

const NEVER_NULL: readonly string[] = ["bool", "int", "uint", "double", "string", "bytes", "list", "map", "type"];

/** The bindings of the type variables of one expression. */
export class Substitutions {
  readonly #types = new Map<string, Type>();
  /**
   * The previous bindings of the type variables that the current unification has changed, kept to undo it if it fails.
   */
  #undo: (readonly [string, Type | undefined])[] = [];

  /**
   * Whether each given type is compatible with the corresponding wanted type. Type variables are bound only if all
   * pairs are compatible.
   */
  unify(given: readonly Type[], wanted: readonly Type[]): boolean {
    this.#undo = [];
    if (this.#allFit(given, wanted)) return true;
    for (const [name, type] of this.#undo.reverse())
      if (type === undefined) this.#types.delete(name);
      else this.#types.set(name, type);
    return false;
  }

  /** The type with its variables replaced. Those that are not bound become `unbound`, if it is given. */
  resolve(type: Type, unbound?: Type): Type {
    if (type.kind === "variable") {
      const bound = this.#types.get(type.name);
      return bound === undefined ? (unbound ?? type) : this.resolve(bound, unbound);
    }
    return type.params.length === 0 ? type : { ...type, params: type.params.map((one) => this.resolve(one, unbound)) };
  }

  #allFit(given: readonly Type[], wanted: readonly Type[]): boolean {
    return given.length === wanted.length && given.every((type, i) => this.#fits(type, wanted[i]!));
  }

  #fits(one: Type, other: Type): boolean {
    if (other.kind === "variable") {
      if (this.#bind(other, one)) return true;
      if (this.#types.has(other.name)) return false;
    }
    if (one.kind === "variable") return this.#bind(one, other);
    if (isDynamic(one) || isDynamic(other)) return true;
    if (one.name === NULL.name) return !NEVER_NULL.includes(other.name);
    if (other.name === NULL.name) return !NEVER_NULL.includes(one.name);
    return one.name === other.name && (one.name === "type" || this.#allFit(one.params, other.params));
  }

  #bind(variable: Type, type: Type): boolean {
    const bound = this.#types.get(variable.name);
    if (isSameType(variable, type) || (bound !== undefined && isSameType(bound, type))) return true;
    if (bound !== undefined && !this.#fits(type, bound)) return false;
    const general = bound === undefined ? type : moreGeneral(type, bound);
    if (this.#occurs(variable, general)) return bound !== undefined;
    this.#undo.push([variable.name, bound]);
    this.#types.set(variable.name, general);
    return true;
  }

  #occurs(variable: Type, type: Type): boolean {
    if (type.kind !== "variable") return type.params.some((param) => this.#occurs(variable, param));
    const bound = this.#types.get(type.name);
    return type.name === variable.name || (bound !== undefined && this.#occurs(variable, bound));
  }
}
