// The values of the abstract interpreter: see `interpreter.ts`.
import type { Class, Function as FunctionNode } from "@babel/types";
import type { Source } from "./sources.ts";

/** A value as the static interpreter sees it. Undefined also stands for an unknown value. */
export type Value = string | number | boolean | undefined | Thing;

export interface Scope {
  readonly source: Source;
  readonly names: Map<string, Value>;
  readonly outer: Scope | null;
}

/**
 * A non-primitive value in the static interpreter that analyses a user's project: an object, a list, a function or a
 * class of the project, or anything that comes from a package.
 */
export class Thing {
  readonly kind: "object" | "list" | "function" | "class" | "external";
  /**
   * For a value from a package, the chain of names by which the program obtained it, such as `express.Router` or
   * `zod.z.string.email`.
   */
  readonly name: string;
  readonly fields = new Map<string, Value>();
  /** The items of a list, or the arguments of the call that returned this value. */
  items: readonly Value[] = [];
  /** For a value that a package's method returned, the object on which that method was called. */
  receiver: Thing | undefined;
  code: { readonly node: FunctionNode | Class; readonly scope: Scope } | undefined;

  constructor(kind: Thing["kind"], name = "") {
    this.kind = kind;
    this.name = name;
  }
}

export const isThing = (value: Value, kind?: Thing["kind"]): value is Thing =>
  value instanceof Thing && (kind === undefined || value.kind === kind);

/** A field that the program has set, if the value is an object. */
export const fieldOf = (value: Value, name: string): Value => (isThing(value) ? value.fields.get(name) : undefined);

export function listOf(items: readonly Value[]): Thing {
  return Object.assign(new Thing("list"), { items });
}

/** The items of a list, or else the value itself. */
export const itemsOf = (value: Value): readonly Value[] =>
  value instanceof Thing && value.kind === "list" ? value.items : [value];

export function lookUp(scope: Scope | null, name: string): Value {
  for (let at = scope; at !== null; at = at.outer) if (at.names.has(name)) return at.names.get(name);
  return undefined;
}
