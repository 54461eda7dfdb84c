/** Functions of lists and sets (apiserver cel/library/lists.go; cel-go ext/lists.go version 3, ext/sets.go). */
import {
  type Cost,
  exactly,
  LIST_COST,
  type Operand,
  type Overload,
  overload,
  reading,
  type Size,
  scaled,
  UNBOUNDED,
} from "../language/functions.ts";
import { CALL_COST_MAX, CostLimitError } from "../language/interpreter.ts";
import {
  bytesOf,
  checkedInt,
  compare,
  Duration,
  equals,
  fail,
  isList,
  type List,
  MapValue,
  NO_OVERLOAD,
  sizeOf,
  typeNameOf,
  Uint,
  type Value,
} from "../language/values.ts";
import { bySizes, ofOverload, productOf } from "./costs.ts";
import { contains, ORDERED } from "./operators.ts";

const isText = (type: string | undefined) => type === "string" || type === "bytes";

function traversalCost(value: Value): number {
  if (typeof value === "string" || value instanceof Uint8Array) return Math.floor(bytesOf(value).length * 0.1);
  const parts = value instanceof MapValue ? value.keys().flatMap((key) => [key, value.get(key) ?? null]) : value;
  return isList(parts) ? parts.reduce<number>((sum, part) => sum + traversalCost(part), 0) : 1;
}

/** The cost of a function that traverses a string, or a list with all its elements. */
export const SEARCHING: Cost = {
  estimate([target]) {
    const { type, size, elementSize } = target!;
    if (type.params.length === 0) return { cost: reading(size.max) };
    return { cost: size.max * (1 + (isText(type.params[0]!.name) ? reading(elementSize.max) : 0)) };
  },
  actual: ([target]) => traversalCost(target!),
};

function extreme(name: string, direction: number) {
  return (list: List) =>
    list.length === 0
      ? fail(`${name} called on empty list`)
      : list.reduce((best, next) => (compare(next, best) === direction ? next : best));
}

function summing<V extends Value>(type: string, zero: V, add: (one: V, other: V) => V): Overload {
  const checked = (sum: V, next: V) => (typeNameOf(next) === typeNameOf(zero) ? add(sum, next) : fail(NO_OVERLOAD));
  return overload(`list(${type}).sum(): ${type}`, (list: readonly V[]) => list.reduce(checked, zero), SEARCHING);
}

function ofKubernetes(): Overload[] {
  const isSorted = (list: List) => list.every((element, i) => i === 0 || compare(list[i - 1]!, element) <= 0);
  const position = (find: "findIndex" | "findLastIndex") => (list: List, wanted: Value) =>
    BigInt(list[find]((element) => equals(element, wanted)));
  return [
    ...ORDERED.flatMap((type) => [
      overload(`list(${type}).isSorted(): bool`, isSorted, SEARCHING),
      overload(`list(${type}).min(): ${type}`, extreme("min", -1), SEARCHING),
      overload(`list(${type}).max(): ${type}`, extreme("max", 1), SEARCHING),
    ]),
    summing<bigint>("int", 0n, (one, other) => checkedInt(one + other)),
    summing("uint", new Uint(0n), (one, other) => new Uint(one.value + other.value)),
    summing<number>("double", 0, (one, other) => one + other),
    summing("duration", new Duration(0n), (one, other) => new Duration(one.ns + other.ns)),
    overload("list(A).indexOf(A): int", position("findIndex"), SEARCHING),
    overload("list(A).lastIndexOf(A): int", position("findLastIndex"), SEARCHING),
  ];
}

/**
 * Throws a CostLimitError if `cost` alone exceeds the per-call limit, so that a function fails before it does the work.
 */
function afford(cost: number): void {
  if (cost > CALL_COST_MAX) throw new CostLimitError();
}

/**
 * Builds the CEL cost of a function that creates a list. For the estimate, `work` returns the size of the result and
 * the cost per unit of that size. `actual` gives the cost at run time. Both are added to a fixed cost for the call and
 * the new list.
 */
function allocating(
  work: (args: readonly Operand[]) => readonly [Size, number],
  actual: (args: List, result: Value) => number,
): Cost {
  return ofOverload({
    estimate(args) {
      const [size, factor] = work(args);
      return { cost: scaled(size.max, factor) + 1 + LIST_COST, size };
    },
    actual: (args, result) => Math.floor(actual(args, result)) + 1 + LIST_COST,
  });
}

function literalOr(operand: Operand | undefined, otherwise: number): number {
  return operand?.expr.kind === "literal" ? Math.max(0, Number(operand.expr.value)) : otherwise;
}

/** The cost of a function that compares every element of its last argument with every other element. */
function pairwise(type: string): Cost {
  const factorOf = (name: string) => (isText(name) ? 2.1 : 2);
  return allocating(
    (args) => [productOf(args.at(-1)!.size, args.at(-1)!.size), factorOf(type)],
    (args) => {
      const list = args.at(-1) as List;
      return list.length ** 2 * factorOf(typeNameOf(list[0] ?? null));
    },
  );
}

function slice(list: List, start: bigint, end: bigint): List {
  const refuse = (why: string) => fail(`cannot slice(${start}, ${end}), ${why}`);
  if (start < 0n || end < 0n) refuse("negative indexes not supported");
  if (start > end) refuse("start index must be less than or equal to end index");
  if (end > list.length) refuse(`list is length ${list.length}`);
  return list.slice(Number(start), Number(end));
}

function flatten(list: List, depth = 1n): List {
  if (depth < 0n) fail("level must be non-negative");
  return list.flatMap((element) => (isList(element) && depth > 0n ? flatten(element, depth - 1n) : [element]));
}

function sortedBy(list: List, keys: List = list): List {
  if (keys.some((key) => typeNameOf(key) !== typeNameOf(keys[0]!))) fail("list elements must have the same type");
  return [...list.keys()].sort((one, other) => compare(keys[one]!, keys[other]!)).map((i) => list[i]!);
}

function distinct(list: List): List {
  afford(list.length ** 2);
  return list.filter((element, i) => !contains(list.slice(0, i), element));
}

function range(count: bigint): List {
  afford(Number(count));
  return Array.from({ length: Math.max(0, Number(count)) }, (_, i) => BigInt(i));
}

function ofExtension(): Overload[] {
  const ofResult = (size: (args: readonly Operand[]) => Size) =>
    allocating(
      (args) => [size(args), 1],
      (_, result) => sizeOf(result),
    );
  const slicing = ofResult(([list, start, end]) => {
    const length = literalOr(end, list!.size.max) - literalOr(start, 0);
    return exactly(length < 0 ? UNBOUNDED : length);
  });
  const flattening = allocating(
    ([list, depth]) => [list!.size, depth === undefined ? 1 : literalOr(depth, UNBOUNDED)],
    ([list, depth = 1n]) => sizeOf(list!) * Math.max(0, Number(depth)),
  );
  const counting = ofResult(([count]) => exactly(literalOr(count, UNBOUNDED)));
  const reversing = ofResult(([list]) => list!.size);
  const flattenOnce = overload("list(list(T)).flatten(): list(T)", flatten, flattening);
  return [
    overload("list(T).slice(int, int): list(T)", slice, slicing),
    { ...flattenOnce, accepts: ([list]) => isList(list) },
    overload("list(dyn).flatten(int): list(dyn)", flatten, flattening),
    ...ORDERED.flatMap((type) => [
      overload(`list(${type}).sort(): list(${type})`, sortedBy, pairwise(type)),
      overload(`list(T).@sortByAssociatedKeys(list(${type})): list(T)`, sortedBy, pairwise(type)),
    ]),
    overload("'lists.range'(int): list(int)", range, counting),
    overload("list(T).reverse(): list(T)", (list: List) => list.toReversed(), reversing),
    overload("list(T).distinct(): list(T)", distinct, pairwise("")),
  ];
}

function ofSets(): Overload[] {
  const hasAll = (list: List, wanted: List) => wanted.every((element) => contains(list, element));
  const declare = (name: string, factor: number, holds: (one: List, other: List) => boolean) => {
    const run = (one: List, other: List) => {
      afford(one.length * other.length);
      return holds(one, other);
    };
    const cost = bySizes((one, other) => one * other * factor + 1);
    return overload(`'sets.${name}'(list(T), list(T)): bool`, run, cost);
  };
  return [
    declare("contains", 1, hasAll),
    declare("equivalent", 2, (one, other) => hasAll(one, other) && hasAll(other, one)),
    declare("intersects", 1, (one, other) => one.some((element) => contains(other, element))),
  ];
}

export function lists(): Overload[] {
  return [...ofKubernetes(), ...ofExtension(), ...ofSets()];
}
