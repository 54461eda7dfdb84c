/** How libraries declare their functions and what they cost. */
import type { Call, Expr, Issue } from "./syntax.ts";
import { DURATION, plainType, structType, TIMESTAMP, type Type, typeVariable } from "./types.ts";
import { isList, type List, MapValue, typeNameOf, type Value } from "./values.ts";

/** The bounds of a number of characters, bytes or elements. */
export interface Size {
  readonly min: number;
  readonly max: number;
}

/** The value at which sizes and costs saturate, because they are 64-bit integers in Go. */
export const UNBOUNDED = 2 ** 64;
export const UNKNOWN_SIZE: Size = { min: 0, max: UNBOUNDED };

export const exactly = (size: number): Size => ({ min: size, max: size });

/** The information about a call's argument that a cost estimate can use. */
export interface Operand {
  readonly expr: Expr;
  readonly type: Type;
  readonly size: Size;
  /** The size of the elements of a list. */
  readonly elementSize: Size;
}

/** The cost of a call, without that of its arguments. */
export interface Cost {
  /**
   * Estimates the worst-case cost of a CEL function call before evaluation, from the types and size bounds of its
   * arguments. Also returns the size of the result if it is known.
   */
  estimate(args: readonly Operand[]): { readonly cost: number; readonly size?: Size };
  actual(args: List, result: Value): number;
  /**
   * If set, this cost applies only when the type checker has chosen the overload. A call that is dispatched at run time
   * then costs 1.
   */
  readonly needsStaticTypes?: true;
}

export interface Overload {
  readonly name: string;
  readonly isMember: boolean;
  /** The parameter types. For a member function, the receiver comes first. */
  readonly params: readonly Type[];
  readonly result: Type;
  readonly run: (...args: Value[]) => Value;
  /**
   * Whether the overload applies to these arguments. Defaults to checking that the arguments have the types of the
   * parameters.
   */
  readonly accepts?: (args: List) => boolean;
  /** The cost of a call. Defaults to 1. */
  readonly cost?: Cost;
  /** Finds a mistake in literal arguments before the expression runs. */
  readonly check?: (call: Call, typeOf: (expr: Expr) => Type) => Issue | null;
}

/**
 * Declares a function by its signature: `size(string): int`, or `list(T).has(T): bool` for a member function. A
 * capital letter is a type variable. Operators and names with a dot are in quotes: `'_+_'(int, int): int`.
 */
export function overload(
  signature: string,
  run: (...args: never[]) => Value,
  cost?: Cost,
  check?: Overload["check"],
): Overload {
  const [, receiver, quoted, plain, params, result] =
    /^(?:([\w.]+(?:\([\w(), ]*\))?)\.(?=[@\w]+\())?(?:'(.+)'|([@\w]+))\((.*)\): (.+)$/.exec(signature)!;
  return {
    name: quoted ?? plain!,
    isMember: receiver !== undefined,
    params: [...typesIn(receiver ?? ""), ...typesIn(params!)],
    result: typesIn(result!)[0]!,
    run: run as Overload["run"],
    ...(cost === undefined ? {} : { cost }),
    ...(check === undefined ? {} : { check }),
  };
}

const ALIASES: ReadonlyMap<string, string> = new Map([
  ["duration", DURATION.name],
  ["timestamp", TIMESTAMP.name],
  ["optional", "optional_type"],
]);

function typesIn(text: string): Type[] {
  const open: Type[][] = [[]];
  for (const [token] of text.matchAll(/[\w.]+|[()]/g)) {
    if (token === "(") open.push([]);
    else if (token === ")") {
      const params = open.pop()!;
      const types = open.at(-1)!;
      types.push(plainType(types.pop()!.name, ...params));
    } else open.at(-1)!.push(typeNamed(token));
  }
  return open[0]!;
}

function typeNamed(name: string): Type {
  if (name.length === 1) return typeVariable(name);
  return name.startsWith("kubernetes.") ? structType(name, () => undefined) : plainType(ALIASES.get(name) ?? name);
}

/** Whether a value has a type. As in cel-go, only the first element of a list is checked. */
export function hasType(value: Value, { kind, name, params }: Type): boolean {
  if (kind === "variable" || name === "dyn") return true;
  if (isList(value)) return name === "list" && (value.length === 0 || hasType(value[0]!, params[0]!));
  return value instanceof MapValue ? name === "map" : typeNameOf(value) === name;
}

/**
 * Multiplies a size by a cost factor and rounds up, for CEL cost calculations. An unbounded size stays unbounded if the
 * factor is at least 1.
 */
export function scaled(size: number, factor: number): number {
  return size >= UNBOUNDED && factor >= 1 ? UNBOUNDED : Math.ceil(size * factor);
}

/** The cost of reading a text once (cel-go common/cost.go, StringTraversalCostFactor). */
export const reading = (size: number): number => scaled(size, 0.1);

export const LIST_COST = 10;
export const MAP_COST = 30;
export const STRUCT_COST = 40;
