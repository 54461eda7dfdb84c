// The values of the abstract interpreter: see `interpreter.ts`.
import type { Class, Function as FunctionNode } from "@babel/types";
import type { Source } from "./sources.ts";

/** Undefined also stands for a value of which nothing is known. */
export type Value = string | number | boolean | undefined | Thing;

export interface Scope {
  readonly source: Source;
  readonly names: Map<string, Value>;
  readonly outer: Scope | null;
}

/** An object, a list, a function or a class of the project, or anything that comes from a package. */
export class Thing {
  readonly kind: "object" | "list" | "function" | "class" | "external";
  /** Of an external, how the program got it: `express.Router`, `zod.z.string.email`. */
  readonly name: string;
  readonly fields = new Map<string, Value>();
  /** The items of a list, or the arguments of the call that has returned this. */
  items: readonly Value[] = [];
  /** Of an external that a method has returned: the method's object. */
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
