/** Turns a checked expression into a function, which counts its cost as cel-go does (interpreter/runtimecost.go). */
import { unreachable } from "../../../../../models/kernel/index.ts";
import type { Checked, Environment, Resolved } from "./checker.ts";
import { hasType, LIST_COST, MAP_COST, STRUCT_COST } from "./functions.ts";
import { ACCUMULATOR } from "./macros.ts";
import type { Comprehension, Element, Expr, Select } from "./syntax.ts";
import {
  BuiltMap,
  EvaluationError,
  fail,
  isList,
  type List,
  MapValue,
  NO_OVERLOAD,
  NONE,
  numberOf,
  Optional,
  shown,
  typeNameOf,
  typeValue,
  type Value,
} from "./values.ts";

/** The most that one evaluation may cost (apiserver apis/cel/config.go, PerCallLimit). */
export const CALL_COST_MAX = 1_000_000;

/** Thrown when an evaluation exceeds the cost limit. Unlike other evaluation errors, no operator can suppress it. */
export class CostLimitError extends Error {
  constructor() {
    super("operation cancelled: actual cost limit exceeded");
  }
}

/** The state of one evaluation. */
export class Evaluation {
  cost = 0;
  /** The variables of loops, by their depth. An accumulator may hold an error. */
  readonly locals: (Value | EvaluationError)[] = [];
  readonly variable: (name: string) => Value | undefined;

  constructor(variable: (name: string) => Value | undefined) {
    this.variable = variable;
  }

  charge(cost: number): void {
    this.cost += cost;
    if (this.cost > CALL_COST_MAX) throw new CostLimitError();
  }
}

export type Plan = (evaluation: Evaluation) => Value;

/**
 * Turns a checked expression into a function that evaluates it. Throws an EvaluationError if a conversion of a constant
 * fails.
 */
export function plan(checked: Checked, environment: Environment): Plan {
  return new Planner(checked, environment).plan(checked.expr);
}

const CONVERSIONS: readonly string[] = "bool bytes double duration dyn int string timestamp type uint".split(" ");
/** Matches the functions whose "no such overload" error does not list the types of the arguments. */
const TERSE = /^(?:\W|_|size$|matches$|contains$|startsWith$|endsWith$)/;

function noOverload(name: string, args: List): never {
  if (!TERSE.test(name)) return fail(`${NO_OVERLOAD}: ${name}(${args.map(typeNameOf).join(", ")})`);
  return fail(args[0] === null ? `${NO_OVERLOAD}: ${name}` : NO_OVERLOAD);
}

function attempt(plan: Plan, evaluation: Evaluation): Value | EvaluationError {
  try {
    return plan(evaluation);
  } catch (error) {
    if (error instanceof EvaluationError) return error;
    throw error;
  }
}

class Planner {
  readonly #checked: Checked;
  readonly #environment: Environment;
  readonly #locals: string[] = [];
  /** The values of subexpressions that were constant-folded during planning. They cost nothing at run time. */
  readonly #constants = new Map<Plan, Value>();

  constructor(checked: Checked, environment: Environment) {
    this.#checked = checked;
    this.#environment = environment;
  }

  plan(expr: Expr): Plan {
    const inner = this.#uncharged(expr);
    if (!this.#isPath(expr)) return inner;
    return (evaluation) => {
      evaluation.charge(1);
      return inner(evaluation);
    };
  }

  /**
   * Whether the expression is a variable, a field selection or an index access. Such a path costs 1, plus 1 for each of
   * its steps.
   */
  #isPath(expr: Expr): boolean {
    const reference = this.#checked.references.get(expr);
    if (reference !== undefined) return reference.kind === "variable";
    return expr.kind === "select" ? expr.mode !== "presence" : expr.kind === "call" && expr.name.startsWith("_[");
  }

  #uncharged(expr: Expr): Plan {
    const reference = this.#checked.references.get(expr);
    if (reference !== undefined)
      return reference.kind === "type" ? this.#constant(typeValue(reference.name)) : this.#variable(reference.name);
    switch (expr.kind) {
      case "literal":
        return this.#constant(expr.value);
      case "ident":
        return this.#variable(expr.name);
      case "select":
        return this.#select(expr);
      case "call":
        return this.#call(this.#checked.calls.get(expr)!);
      case "list":
        return this.#built(LIST_COST, expr.elements, (values) => values.filter((value) => value !== undefined));
      case "map": {
        const parts = expr.entries.flatMap((entry) => [{ value: entry.key, isOptional: false }, entry]);
        const pairs = (values: readonly (Value | undefined)[]) =>
          expr.entries.map((_, i) => [values[2 * i]!, values[2 * i + 1]] as const);
        return this.#built(MAP_COST, parts, (values) => new BuiltMap(present(pairs(values))));
      }
      case "struct": {
        const { fields, typeName } = expr;
        const build = (values: readonly (Value | undefined)[]) =>
          new BuiltMap(present(fields.map(({ name }, i) => [name, values[i]])), typeName);
        return this.#built(STRUCT_COST, fields, build);
      }
      case "comprehension":
        return this.#comprehension(expr);
      default:
        return unreachable(expr);
    }
  }

  #constant(value: Value): Plan {
    const plan = () => value;
    this.#constants.set(plan, value);
    return plan;
  }

  #folded(plan: Plan, parts: readonly Plan[]): Plan {
    if (!parts.every((part) => this.#constants.has(part))) return plan;
    return this.#constant(plan(new Evaluation(() => undefined)));
  }

  #variable(name: string): Plan {
    const depth = this.#locals.lastIndexOf(name);
    return (evaluation) => {
      const value = depth < 0 ? evaluation.variable(name) : evaluation.locals[depth];
      if (value instanceof EvaluationError) throw value;
      return value === undefined ? fail(`no such attribute(s): ${name}`) : value;
    };
  }

  #built(cost: number, elements: readonly Element[], build: (values: readonly (Value | undefined)[]) => Value): Plan {
    const parts = elements.map(({ value }) => this.plan(value));
    const plan: Plan = (evaluation) => {
      const values = parts.map((part, i) => {
        const value = part(evaluation);
        if (!elements[i]!.isOptional) return value;
        return value instanceof Optional
          ? value.value
          : fail(`cannot initialize optional entry from non-optional value ${shown(value)}`);
      });
      evaluation.charge(cost);
      return build(values);
    };
    return cost === STRUCT_COST ? plan : this.#folded(plan, parts);
  }

  #select({ operand, field, mode }: Select): Plan {
    const target = this.#uncharged(operand);
    if (mode !== "presence") return (evaluation) => step(evaluation, target(evaluation), field, mode === "optional");
    return (evaluation) => {
      const outer = target(evaluation);
      const value = outer instanceof Optional ? outer.value : outer;
      evaluation.charge(1);
      return value !== undefined && lookUp(value, field) !== undefined;
    };
  }

  #call(call: Resolved): Plan {
    const { name, args } = call;
    switch (name) {
      case "_&&_":
      case "_||_":
        return logical(
          args.map((term) => this.plan(term)),
          name === "_||_",
        );
      case "_?_:_": {
        const condition = this.plan(args[0]!);
        const then = this.#uncharged(args[1]!);
        const otherwise = this.#uncharged(args[2]!);
        return (evaluation) => {
          const value = condition(evaluation);
          return typeof value === "boolean" ? (value ? then : otherwise)(evaluation) : fail(NO_OVERLOAD);
        };
      }
      case "@not_strictly_false": {
        const condition = this.plan(args[0]!);
        return (evaluation) => {
          evaluation.charge(1);
          return attempt(condition, evaluation) !== false;
        };
      }
      case "_[_]":
      case "_[?_]": {
        const target = this.#uncharged(args[0]!);
        const key = this.#uncharged(args[1]!);
        return (evaluation) => step(evaluation, target(evaluation), key(evaluation), name === "_[?_]");
      }
      case "or":
      case "orValue": {
        const first = this.plan(args[0]!);
        const second = this.plan(args[1]!);
        return (evaluation) => {
          const value = first(evaluation);
          if (!(value instanceof Optional)) return value;
          return value.value === undefined ? second(evaluation) : name === "or" ? value : value.value;
        };
      }
      default:
        return this.#dispatched(call);
    }
  }

  #dispatched({ name, args, overloads }: Resolved): Plan {
    const parts = args.map((argument) => this.plan(argument));
    const [first] = args;
    if (name === "_+_" && first?.kind === "ident" && first.name === ACCUMULATOR && args[1]!.kind === "list")
      return appending(parts[0]!, parts[1]!);
    const { isMember } = overloads[0]!;
    // A value may lack its declared type, for instance null in a nullable field.
    const others = this.#environment.functions
      .get(name)!
      .filter((one) => one.isMember === isMember && one.params.length === args.length);
    const candidates = [...overloads, ...others];
    const isFree = name === "@in" && isListOfScalars(this.#constants.get(parts[1]!));
    const plan: Plan = (evaluation) => {
      const values = parts.map((part) => part(evaluation));
      const chosen = candidates.find(
        ({ params, accepts }) => accepts?.(values) ?? params.every((type, i) => hasType(values[i]!, type)),
      );
      if (chosen === undefined) return noOverload(name, values);
      const { run, cost } = chosen;
      const isCounted = cost !== undefined && (overloads.length === 1 || cost.needsStaticTypes !== true);
      let result: Value = null;
      try {
        result = run(...values);
      } finally {
        if (!isFree) evaluation.charge(isCounted ? cost.actual(values, result) : 1);
      }
      return result;
    };
    return CONVERSIONS.includes(name) ? this.#folded(plan, parts) : plan;
  }

  #comprehension(loop: Comprehension): Plan {
    const range = this.plan(loop.range);
    const initial = this.plan(loop.initial);
    const depth = this.#locals.length;
    this.#locals.push(loop.accumulator, ...loop.variables);
    const condition = this.plan(loop.condition);
    const next = this.plan(loop.step);
    this.#locals.length = depth + 1;
    const result = this.plan(loop.result);
    this.#locals.length = depth;
    const isPair = loop.variables.length === 2;
    return (evaluation) => {
      const { locals } = evaluation;
      const over = range(evaluation);
      if (!isList(over) && !(over instanceof MapValue))
        return fail(`got '${typeNameOf(over)}', expected iterable type`);
      const start = initial(evaluation);
      // The steps of macros add to the accumulator in place.
      const isCollecting = loop.accumulator === ACCUMULATOR && typeof start === "object";
      locals[depth] = isCollecting ? (isList(start) ? [] : new BuiltMap()) : start;
      for (const [i, element] of (isList(over) ? over : over.keys()).entries()) {
        locals[depth + 1] = isPair && isList(over) ? BigInt(i) : element;
        if (isPair) locals[depth + 2] = isList(over) ? element : (over.get(element) ?? null);
        if (condition(evaluation) === false) break;
        locals[depth] = attempt(next, evaluation);
      }
      return result(evaluation);
    };
  }
}

function present(entries: readonly (readonly [Value, Value | undefined])[]): (readonly [Value, Value])[] {
  return entries.filter((entry): entry is readonly [Value, Value] => entry[1] !== undefined);
}

/**
 * Whether the value is a list of scalars. cel-go turns such a list into a set if it is constant, and a lookup in that
 * set costs nothing.
 */
function isListOfScalars(value: Value | undefined): boolean {
  return isList(value) && value.every((element) => typeof element !== "object" || numberOf(element) !== undefined);
}

function appending(accumulator: Plan, more: Plan): Plan {
  return (evaluation) => {
    const list = accumulator(evaluation) as Value[];
    list.push(...(more(evaluation) as List));
    evaluation.charge(1);
    return list;
  };
}

/**
 * Returns the plan for `&&` (`deciding` is false) or `||` (`deciding` is true). A term that evaluates to `deciding`
 * determines the result even if other terms fail, including earlier ones.
 */
function logical(terms: readonly Plan[], deciding: boolean): Plan {
  return (evaluation) => {
    let error: EvaluationError | undefined;
    for (const term of terms) {
      const value = attempt(term, evaluation);
      if (value === deciding) return deciding;
      if (value !== !deciding) error ??= value instanceof EvaluationError ? value : new EvaluationError(NO_OVERLOAD);
    }
    if (error !== undefined) throw error;
    return !deciding;
  };
}

/** Selects a field or an element of `outer`. After an optional selection, all further selections are optional too. */
function step(evaluation: Evaluation, outer: Value, key: Value, isOptional: boolean): Value {
  const target = outer instanceof Optional ? outer.value : outer;
  if (target === undefined) return NONE;
  const value = lookUp(target, key);
  const mayLack = isOptional || outer instanceof Optional;
  if (value !== undefined || !mayLack) evaluation.charge(1);
  if (mayLack) return new Optional(value);
  if (value !== undefined) return value;
  return fail(isList(target) ? `index out of bounds: ${shown(key)}` : `no such key: ${shown(key)}`);
}

function lookUp(target: Value, key: Value): Value | undefined {
  if (target instanceof MapValue) return target.get(key);
  if (!isList(target)) return undefined;
  const index = numberOf(key);
  if (index === undefined) return fail(`unsupported index type '${typeNameOf(key)}' in list`);
  return Number.isInteger(Number(index)) ? target[Number(index)] : fail(`unsupported index value ${index} in list`);
}
