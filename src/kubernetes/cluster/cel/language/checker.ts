/** Gives each part of an expression its type, and each call its overloads (cel-go checker/checker.go). */
import { unreachable } from "../../../../../models/kernel/index.ts";
import type { Overload } from "./functions.ts";
import {
  type Call,
  type Comprehension,
  childrenOf,
  type Element,
  type Expr,
  Issue,
  qualifiedNameOf,
  type Select,
  type StructLiteral,
} from "./syntax.ts";
import {
  BOOL,
  DYN,
  ERROR,
  formatType,
  INT,
  insideOptional,
  isDynamic,
  isSameType,
  listOf,
  mapOf,
  moreGeneral,
  optionalOf,
  plainType,
  Substitutions,
  type Type,
  typeVariable,
} from "./types.ts";
import { typeNameOf } from "./values.ts";

/** The names that an expression can use. */
export interface Environment {
  readonly functions: ReadonlyMap<string, readonly Overload[]>;
  /** The types of the variables, by name. A name may contain dots. */
  readonly variables: ReadonlyMap<string, Type>;
  /** The type that a name such as `int` or `Object.spec` stands for. */
  typeNamed(name: string): Type | undefined;
  /** Whether the macro `cel.bind` is available. */
  readonly hasBind?: boolean;
}

/** The variable or type that a simple or dotted name resolves to. */
export interface Reference {
  readonly kind: "variable" | "type";
  readonly name: string;
}

/**
 * A function call with the overloads that it may dispatch to. In `sets.contains(a, b)`, `sets` is part of the
 * function's name, not an argument.
 */
export interface Resolved {
  readonly name: string;
  readonly args: readonly Expr[];
  readonly overloads: readonly Overload[];
}

export interface Checked {
  readonly expr: Expr;
  readonly issues: readonly Issue[];
  readonly references: ReadonlyMap<Expr, Reference>;
  readonly calls: ReadonlyMap<Expr, Resolved>;
  typeOf(expr: Expr): Type;
}

export function check(expr: Expr, environment: Environment): Checked {
  const checker = new Checker(environment);
  checker.check(expr);
  const { issues, references, calls, types, substitutions } = checker;
  const typeOf = (part: Expr) => substitutions.resolve(types.get(part) ?? DYN, DYN);
  if (issues.length === 0) {
    issues.push(...mixedLiterals(expr, typeOf));
    for (const [call, { overloads }] of calls) {
      const issue = overloads.find(({ check }) => check !== undefined)?.check?.(call as Call, typeOf) ?? null;
      if (issue !== null) issues.push(issue);
    }
  }
  return { expr, issues, references, calls, typeOf };
}

function mismatch({ at }: Expr, expected: Type, found: Type): Issue {
  return new Issue(at, `expected type '${formatType(expected)}' but found '${formatType(found)}'`);
}

/**
 * Reports literals whose elements have mixed types, which is allowed only in the arguments of `format` (cel-go
 * cel/validator.go).
 */
function mixedLiterals(expr: Expr, typeOf: (expr: Expr) => Type): Issue[] {
  if (expr.kind === "call" && expr.name === "format") return [];
  const mixed = (elements: readonly Element[]) => {
    const types = elements.map(({ value, isOptional }) =>
      isOptional ? (insideOptional(typeOf(value)) ?? DYN) : typeOf(value),
    );
    return types.flatMap((type, i) =>
      isSameType(type, types[0]!) ? [] : mismatch(elements[i]!.value, types[0]!, type),
    );
  };
  const inner = childrenOf(expr).flatMap((child) => mixedLiterals(child, typeOf));
  if (expr.kind === "list") return [...inner, ...mixed(expr.elements).slice(0, 1)];
  if (expr.kind !== "map") return inner;
  return [
    ...inner,
    ...mixed(expr.entries.map(({ key }) => ({ value: key, isOptional: false }))),
    ...mixed(expr.entries),
  ];
}

class Checker {
  readonly issues: Issue[] = [];
  readonly types = new Map<Expr, Type>();
  readonly references = new Map<Expr, Reference>();
  readonly calls = new Map<Expr, Resolved>();
  readonly substitutions = new Substitutions();
  readonly #environment: Environment;
  /** The variables of the loops around the current part, innermost last. */
  readonly #locals: (readonly [string, Type])[] = [];
  #variables = 0;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  check(expr: Expr): Type {
    const type = this.#typeOf(expr);
    this.types.set(expr, type);
    return type;
  }

  #typeOf(expr: Expr): Type {
    switch (expr.kind) {
      case "literal":
        return plainType(typeNameOf(expr.value));
      case "ident":
        return this.#named(expr, expr.name) ?? this.#undeclared(expr, expr.name);
      case "select":
        return this.#named(expr, qualifiedNameOf(expr)) ?? this.#select(expr);
      case "call":
        return this.#call(expr);
      case "list":
        return listOf(this.#joined(expr.elements.map((element) => this.#element(element))));
      case "map":
        return mapOf(
          this.#joined(expr.entries.map(({ key }) => this.check(key))),
          this.#joined(expr.entries.map((entry) => this.#element(entry))),
        );
      case "struct":
        return this.#struct(expr);
      case "comprehension":
        return this.#comprehension(expr);
      default:
        return unreachable(expr);
    }
  }

  #report(at: number, message: string): Type {
    this.issues.push(new Issue(at, message));
    return ERROR;
  }

  #undeclared({ at }: Expr, name: string): Type {
    return this.#report(at, `undeclared reference to '${name}' (in container '')`);
  }

  #fits(given: Type, wanted: Type): boolean {
    return this.substitutions.unify([given], [wanted]);
  }

  #expect(expr: Expr, wanted: Type): void {
    const found = this.check(expr);
    if (!this.#fits(wanted, found)) this.issues.push(mismatch(expr, wanted, found));
  }

  #newVariable(): Type {
    return typeVariable(`_var${this.#variables++}`);
  }

  #named(expr: Expr, name: string | null): Type | undefined {
    if (name === null) return undefined;
    const variable = this.#locals.findLast(([local]) => local === name)?.[1] ?? this.#environment.variables.get(name);
    const type = variable ?? this.#environment.typeNamed(name);
    if (type === undefined) return undefined;
    this.references.set(expr, { kind: variable === undefined ? "type" : "variable", name });
    return variable ?? plainType("type", type);
  }

  #select({ operand, field, mode, at }: Select): Type {
    const outer = this.substitutions.resolve(this.check(operand));
    const inner = insideOptional(outer);
    const target = inner ?? outer;
    let type = DYN;
    if (target.name === "map") type = target.params[1]!;
    else if (target.kind === "struct") type = target.field!(field) ?? this.#report(at, `undefined field '${field}'`);
    else if (target.kind === "variable") this.#fits(DYN, target);
    else if (!isDynamic(target)) this.#report(at, `type '${formatType(target)}' does not support field selection`);
    if (mode === "presence") return BOOL;
    return inner !== undefined || mode === "optional" ? optionalOf(type) : type;
  }

  #call(call: Call): Type {
    const { functions } = this.#environment;
    const prefix = call.isMember ? qualifiedNameOf(call.args[0]!) : null;
    const isQualified = prefix !== null && functions.has(`${prefix}.${call.name}`);
    const name = isQualified ? `${prefix}.${call.name}` : call.name;
    const args = isQualified ? call.args.slice(1) : call.args;
    const isMember = call.isMember && !isQualified;
    if (name === "_&&_" || name === "_||_") {
      for (const term of args) this.#expect(term, BOOL);
      this.calls.set(call, { name, args, overloads: [] });
      return BOOL;
    }
    const types = args.map((argument) => this.check(argument));
    const declared = functions.get(name);
    if (declared === undefined) return this.#undeclared(call, name);
    const overloads: Overload[] = [];
    let result: Type | undefined;
    for (const candidate of declared) {
      if (candidate.isMember !== isMember || candidate.params.length !== types.length) continue;
      const [returned, ...params] = this.#instantiated([candidate.result, ...candidate.params]);
      if (!this.substitutions.unify(types, params)) continue;
      overloads.push(candidate);
      const own = this.substitutions.resolve(returned!);
      result = result === undefined || isSameType(result, own) ? own : DYN;
    }
    this.calls.set(call, { name, args, overloads });
    if (result !== undefined) return result;
    const texts = types.map((type) => formatType(this.substitutions.resolve(type, DYN)));
    const receiver = isMember ? `${texts.shift()}.` : "";
    return this.#report(
      call.at,
      `found no matching overload for '${name}' applied to '${receiver}(${texts.join(", ")})'`,
    );
  }

  /** Returns the types of a generic function's signature with fresh type variables in place of the declared ones. */
  #instantiated(types: readonly Type[], fresh = new Map<string, Type>()): Type[] {
    return types.map((type) => {
      if (type.kind === "variable") return fresh.getOrInsertComputed(type.name, () => this.#newVariable());
      return type.params.length === 0 ? type : { ...type, params: this.#instantiated(type.params, fresh) };
    });
  }

  #element({ value, isOptional }: Element): Type {
    const type = this.check(value);
    if (!isOptional || isDynamic(type)) return type;
    const inner = insideOptional(type);
    if (inner === undefined) this.issues.push(mismatch(value, optionalOf(type), type));
    return inner ?? type;
  }

  #joined(types: readonly Type[]): Type {
    if (types.length === 0) return this.#newVariable();
    return types.reduce((joined, type) => (this.#fits(joined, type) ? moreGeneral(joined, type) : DYN));
  }

  #struct(struct: StructLiteral): Type {
    const type = this.#environment.typeNamed(struct.typeName);
    if (type === undefined) return this.#undeclared(struct, struct.typeName);
    if (type.kind !== "struct") return this.#report(struct.at, `'${type.name}' is not a message type`);
    for (const field of struct.fields) {
      const { name, at } = field;
      const given = this.#element(field);
      const wanted = type.field!(name) ?? this.#report(at, `undefined field '${name}'`);
      if (this.#fits(wanted, given)) continue;
      const expected = formatType(wanted);
      const found = formatType(given);
      this.#report(at, `expected type of field '${name}' is '${expected}' but provided type is '${found}'`);
    }
    return type;
  }

  #comprehension({ range, variables, accumulator, initial, condition, step, result }: Comprehension): Type {
    const types = this.#iterated(range, variables.length);
    const collected = this.check(initial);
    this.#locals.push([accumulator, collected], ...variables.map((name, i) => [name, types[i]!] as const));
    this.#expect(condition, BOOL);
    this.#expect(step, collected);
    this.#locals.length -= variables.length;
    const type = this.check(result);
    this.#locals.pop();
    return this.substitutions.resolve(type);
  }

  /**
   * Type-checks the list or map over which a CEL macro such as `all` iterates, and returns the types of its `count`
   * loop variables.
   */
  #iterated(range: Expr, count: number): readonly Type[] {
    const type = this.substitutions.resolve(this.check(range));
    if (type.name === "list") return count === 1 ? type.params : [INT, ...type.params];
    if (type.name === "map") return type.params;
    if ((isDynamic(type) || type.kind === "variable") && this.#fits(DYN, type)) return [DYN, DYN];
    const problem = "cannot be range of a comprehension (must be list, map, or dynamic)";
    return [this.#report(range.at, `expression of type '${formatType(type)}' ${problem}`), ERROR];
  }
}
