/**
 * Estimates the worst-case cost of an expression (cel-go checker/cost.go). The API server rejects definitions based on
 * this number, so the estimate follows upstream even where upstream is imprecise.
 */

import { RESERVED_WORDS } from "../../../../../models/apiserver/admission/dynamic/expressions.ts";
import { unreachable } from "../../../../../models/kernel/index.ts";
import type { Checked, Resolved } from "./checker.ts";
import {
  exactly,
  LIST_COST,
  MAP_COST,
  type Operand,
  type Size,
  STRUCT_COST,
  UNBOUNDED,
  UNKNOWN_SIZE,
} from "./functions.ts";
import { ACCUMULATOR } from "./macros.ts";
import type { Comprehension, Expr } from "./syntax.ts";
import { DURATION, insideOptional, TIMESTAMP, type Type } from "./types.ts";
import { sizeOf } from "./values.ts";

/** The sizes of the keys and values of a list or map. */
interface Entries {
  readonly container: string;
  readonly key: Size;
  readonly value: Size;
}

/** The estimated cost and size of a subexpression. */
interface Known {
  readonly cost: number;
  /** The path from a variable to the value, such as `self`, `ports`, `@items`. */
  readonly path: readonly string[];
  readonly size: Size | undefined;
  readonly entries: Entries | undefined;
}

/**
 * Returns the worst-case cost of a checked expression.
 *
 * @param root the type of the variables, with the size limits of its schema
 */
export function estimateCost(checked: Checked, root: Type): number {
  return Math.min(UNBOUNDED, new Estimator(checked, root).of(checked.expr).cost);
}

const SCALARS: readonly string[] = ["bool", "double", "int", "uint", DURATION.name, TIMESTAMP.name];

function isScalar(type: Type): boolean {
  const inner = insideOptional(type);
  return inner === undefined ? SCALARS.includes(type.name) : isScalar(inner);
}

function union(sizes: readonly (Size | undefined)[]): Size {
  const all = sizes.map((size) => size ?? UNKNOWN_SIZE);
  if (all.length === 0) return exactly(0);
  return all.reduce((one, other) => ({ min: Math.min(one.min, other.min), max: Math.max(one.max, other.max) }));
}

function unionOfEntries(one: Entries | undefined, other: Entries | undefined): Entries | undefined {
  if (one === undefined || other === undefined) return undefined;
  return { ...one, key: union([one.key, other.key]), value: union([one.value, other.value]) };
}

function total(parts: readonly Known[]): number {
  return parts.reduce((sum, { cost }) => sum + cost, 0);
}

class Estimator {
  readonly #checked: Checked;
  readonly #root: Type;
  readonly #locals: (readonly [string, Partial<Known>])[] = [];

  constructor(checked: Checked, root: Type) {
    this.#checked = checked;
    this.#root = root;
  }

  of(expr: Expr): Known {
    const { cost = 0, path = [], size, entries } = this.#own(expr);
    return { cost, path, size: size ?? this.#declaredSize(expr, path), entries };
  }

  #declaredSize(expr: Expr, path: readonly string[]): Size | undefined {
    return this.#sizeAt(path) ?? (isScalar(this.#checked.typeOf(expr)) ? exactly(1) : undefined);
  }

  /**
   * Returns the size bounds of the value at a path, if they are known. Every path is resolved from the root type,
   * whatever its first name is (apiextensions schema/cel/compilation.go, EstimateSize).
   */
  #sizeAt(path: readonly string[]): Size | undefined {
    let type: Type | undefined = path.length === 0 ? undefined : this.#root;
    for (const name of path.slice(1)) {
      if (name === "@items" || name === "@values") type = type?.params.at(-1);
      else if (name === "@keys") type = type?.name === "map" ? type.params[0] : undefined;
      // `self.namespace` has a type, but only `self.__namespace__` has a size.
      else type = RESERVED_WORDS.has(name) ? undefined : type?.field?.(name);
    }
    return type === undefined ? undefined : { min: 0, max: type.sizeMax ?? 0 };
  }

  #own(expr: Expr): Partial<Known> {
    const reference = this.#checked.references.get(expr);
    if (reference !== undefined) return this.#named(expr, reference.name);
    switch (expr.kind) {
      case "literal":
        return { size: exactly(sizeOf(expr.value)) };
      case "ident":
        return this.#named(expr, expr.name);
      case "select": {
        const { cost, path } = this.of(expr.operand);
        if (expr.mode !== "value") return { cost: expr.mode === "optional" ? cost + 1 : cost };
        const { kind, name } = this.#checked.typeOf(expr.operand);
        return { cost: kind === "struct" || name === "map" ? cost + 1 : cost, path: [...path, expr.field] };
      }
      case "call":
        return this.#call(this.#checked.calls.get(expr)!);
      case "list": {
        const parts = expr.elements.map(({ value }) => this.of(value));
        const entries = { container: "list", key: exactly(1), value: union(parts.map(({ size }) => size)) };
        return { cost: LIST_COST + total(parts), size: exactly(parts.length), entries };
      }
      case "map": {
        const keys = expr.entries.map(({ key }) => this.of(key));
        const values = expr.entries.map(({ value }) => this.of(value));
        const key = union(keys.map(({ size }) => size));
        const value = union(values.map(({ size }) => size));
        const cost = MAP_COST + total(keys) + total(values);
        return { cost, size: exactly(keys.length), entries: { container: "map", key, value } };
      }
      case "struct":
        return { cost: STRUCT_COST + total(expr.fields.map(({ value }) => this.of(value))) };
      case "comprehension":
        return this.#comprehension(expr);
      default:
        return unreachable(expr);
    }
  }

  #named(expr: Expr, name: string): Partial<Known> {
    const { path = [name], size, entries } = this.#locals.findLast(([local]) => local === name)?.[1] ?? {};
    return { cost: 1, path, size: this.#declaredSize(expr, path) ?? size, entries };
  }

  #call({ name, args, overloads }: Resolved): Partial<Known> {
    const parts = args.map((argument) => this.of(argument));
    const [first, second, third] = parts as [Known, Known, Known];
    if (name === "_&&_" || name === "_||_") return { cost: total(parts) };
    if (name === "dyn") return { cost: first.cost + 1, size: first.size, entries: first.entries };
    if (name === "_?_:_") {
      const cost = first.cost + Math.max(second.cost, third.cost);
      return { cost, size: union([second.size, third.size]), entries: unionOfEntries(second.entries, third.entries) };
    }
    if (name === "_[_]") {
      const container = overloads.findLast(({ params }) => insideOptional(params[0]!) === undefined)?.params[0]?.name;
      const path = container === undefined ? [] : [...first.path, container === "list" ? "@items" : "@values"];
      return { cost: total(parts) + 1, path, size: first.entries?.value };
    }
    const operands = parts.map((part, i) => this.#operand(args[i]!, part));
    const estimates = overloads.map(({ cost }) => cost?.estimate(operands) ?? { cost: 1, size: undefined });
    const sizes = estimates.flatMap(({ size }) => size ?? []);
    return {
      cost: total(parts) + Math.max(...estimates.map(({ cost }) => cost)),
      size: sizes.length === 0 ? undefined : union(sizes),
      entries: name === "_+_" ? unionOfEntries(first.entries, second.entries) : undefined,
    };
  }

  #operand(expr: Expr, { path, size = UNKNOWN_SIZE }: Known): Operand {
    const isReached = path.length > 0 && path[0] !== ACCUMULATOR;
    const elementSize = (isReached ? this.#sizeAt([...path, "@items"]) : undefined) ?? UNKNOWN_SIZE;
    return { expr, type: this.#checked.typeOf(expr), size, elementSize };
  }

  #comprehension(loop: Comprehension): Partial<Known> {
    const range = this.of(loop.range);
    const initial = this.of(loop.initial);
    const { path, entries, size = UNKNOWN_SIZE } = range;
    const isOverList = (entries?.container ?? this.#checked.typeOf(loop.range).name) === "list";
    const key = { path: [...path, isOverList ? "@indices" : "@keys"], size: entries?.key };
    const value = { path: [...path, isOverList ? "@items" : "@values"], size: entries?.value };
    const variables = isOverList && loop.variables.length === 1 ? [value] : [key, value];
    this.#locals.push([loop.accumulator, initial], ...loop.variables.map((name, i) => [name, variables[i]!] as const));
    const condition = this.of(loop.condition);
    const step = this.of(loop.step);
    this.#locals.length -= loop.variables.length;
    const result = this.of(loop.result);
    this.#locals.pop();
    const cost = total([range, initial, result]) + Math.min(UNBOUNDED, size.max * total([condition, step]));
    // Such a loop only binds a variable.
    if (loop.accumulator !== ACCUMULATOR) return { cost, size: result.size, entries: result.entries };
    return loop.initial.kind === "literal" ? { cost, size: initial.size } : { cost, size, entries: step.entries };
  }
}
