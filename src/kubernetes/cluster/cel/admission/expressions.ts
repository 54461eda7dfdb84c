/** The expressions of admission policies and webhooks (apiserver admission/plugin/cel). */
import type {
  Evaluated,
  Expressions,
  Inputs,
  Role,
  Scope,
} from "../../../../../models/apiserver/admission/dynamic/expressions.ts";
import { overload } from "../language/functions.ts";
import { compile, describeUncompiled, type Program, type Result, type Uncompiled } from "../language/program.ts";
import { BOOL, DYN, formatType, isSameType, listOf, NULL, STRING, structType, type Type } from "../language/types.ts";
import { EvaluationError, fail, fromJson, type List, MapValue, type Value } from "../language/values.ts";
import { AUTHORIZER_TYPES, authorizerValue } from "../library/authorizer.ts";
import { COPYING } from "../library/costs.ts";
import { environmentWith } from "../library/environment.ts";
import { usableMessage } from "../rules/validate.ts";
import { toJson } from "./patches.ts";
import { JSON_PATCH, NAMESPACE, patchTypeNamed, REQUEST, typeOfKind } from "./types.ts";

const PATCHING = {
  typeNamed: patchTypeNamed,
  functions: [
    overload(
      "'jsonpatch.escapeKey'(string): string",
      (key: string) => key.replaceAll("~", "~0").replaceAll("/", "~1"),
      COPYING,
    ),
  ],
};

/**
 * The CEL result types allowed for each use (role) of an admission expression, such as a condition, a message or a JSON
 * patch. An empty list allows any type.
 */
const RESULTS: Readonly<Record<Role, readonly Type[]>> = {
  condition: [BOOL],
  message: [STRING],
  annotation: [STRING, NULL],
  variable: [],
  applyConfiguration: [patchTypeNamed("Object")!],
  jsonPatch: [listOf(JSON_PATCH)],
};

/** Compiles the expressions of one policy. */
class Compiler {
  /** The compiled program of each of the policy's variables, or its compilation error. */
  readonly variables = new Map<string, Program | string>();
  readonly #names: readonly (readonly [string, Type])[];
  readonly #programs = new Map<string, Program | string>();

  constructor({ hasParams, variables }: Scope, object: Type, params: Type) {
    const typeOf = (name: string) => {
      const program = this.variables.get(name);
      return typeof program === "string" ? DYN : program && declarable(program.type);
    };
    this.#names = [
      ["object", object],
      ["oldObject", object],
      ["request", REQUEST],
      ["namespaceObject", NAMESPACE],
      ...(variables.length === 0 ? [] : [["variables", structType("kubernetes.variables", typeOf)] as const]),
      ...(hasParams ? [["params", params] as const] : []),
    ];
    // A variable can refer only to the variables declared before it.
    for (const { name, expression = "" } of variables)
      if (expression.trim() !== "") this.variables.set(name, this.#checked(expression, "variable"));
  }

  compile(expression: string, role: Role): Program | Uncompiled {
    const names = role === "message" ? this.#names : [...this.#names, ...AUTHORIZER_TYPES];
    const isPatch = role === "applyConfiguration" || role === "jsonPatch";
    return compile(expression, environmentWith(names, isPatch ? PATCHING : undefined));
  }

  /** Returns the compiled program for an expression, or its compilation error. Results are cached. */
  program(expression: string, role: Role): Program | string {
    return this.#programs.getOrInsertComputed(`${role} ${expression}`, () => this.#checked(expression, role));
  }

  get size(): number {
    return this.#programs.size;
  }

  #checked(expression: string, role: Role): Program | string {
    const program = this.compile(expression, role);
    if (program.kind !== "program") return describeUncompiled(program);
    const results = RESULTS[role];
    if (results.length === 0 || results.some((type) => isSameType(type, program.type))) return program;
    const wanted =
      results.length === 1 ? formatType(results[0]!) : `one of [${results.map(({ name }) => name).join(" ")}]`;
    return `must evaluate to ${wanted} but got ${formatType(program.type)}`;
  }
}

/**
 * Returns the type with which a policy variable is declared. Built-in scalars, lists and maps keep their type; all
 * other types become `dyn`.
 */
function declarable(type: Type): Type {
  if (type.name === "list" || type.name === "map") return { ...type, params: type.params.map(declarable) };
  return type.kind === "plain" && type.params.length === 0 && !type.name.startsWith("net.") ? type : DYN;
}

/**
 * The maximum number of cached programs per compiler. The limit is needed because all webhooks share one scope, and
 * clients can send any number of expressions.
 */
const PROGRAMS_MAX = 1000;
/**
 * A cache of compilers, keyed by a policy's variable list, which never changes. Each entry holds the compiler without
 * parameters, then the one with parameters.
 */
const COMPILERS = new WeakMap<Scope["variables"], Compiler[]>();

function compilerOf(scope: Scope): Compiler {
  const compilers = COMPILERS.getOrInsert(scope.variables, []);
  const position = Number(scope.hasParams);
  if ((compilers[position]?.size ?? PROGRAMS_MAX) >= PROGRAMS_MAX) compilers[position] = new Compiler(scope, DYN, DYN);
  return compilers[position]!;
}

/** The value of `variables` in an expression. Each variable is evaluated lazily, when it is first read. */
class Variables extends MapValue {
  /** The total cost of the variables evaluated so far. */
  cost = 0;
  readonly #programs: Compiler["variables"];
  readonly #input: (name: string) => Value | undefined;
  readonly #results = new Map<string, Result | null>();

  constructor(programs: Compiler["variables"], input: (name: string) => Value | undefined) {
    super();
    this.#programs = programs;
    this.#input = input;
  }

  get size(): number {
    return this.#programs.size;
  }

  keys(): List {
    return [...this.#programs.keys()];
  }

  get(key: Value): Value | undefined {
    const program = typeof key === "string" ? this.#programs.get(key) : undefined;
    if (typeof key !== "string" || program === undefined) return undefined;
    if (typeof program === "string") return fail(`composited variable "${key}" fails to compile: ${program}`);
    if (!this.#results.has(key)) {
      // Through `dyn(variables)`, a variable can read itself.
      this.#results.set(key, null);
      const result = program.run(this.#input);
      this.#results.set(key, result);
      this.cost += result.cost;
    }
    const result = this.#results.get(key) ?? fail(`composited variable "${key}" refers to itself`);
    return result.kind === "value"
      ? result.value
      : fail(`composited variable "${key}" fails to evaluate: ${result.message}`);
  }
}

/**
 * Creates the bindings for all names that an expression can use. Messages and audit annotations have no access to the
 * authorizer, not even through a variable.
 */
function activation(compiler: Compiler, inputs: Inputs, hasAuthorizer: boolean) {
  const { user, resource: about, decide } = inputs;
  const values = new Map<string, Value>();
  const input = (name: string): Value | undefined => {
    if (name === "variables") return variables;
    if (AUTHORIZER_TYPES.has(name)) return hasAuthorizer ? authorizerValue(name, { decide, user, about }) : undefined;
    return values.getOrInsertComputed(name, () => fromJson(inputs[name as "request"]));
  };
  const variables: Variables = new Variables(compiler.variables, input);
  return { input, variables };
}

function evaluator(scope: Scope, inputs: Inputs): ReturnType<Expressions["evaluator"]> {
  const compiler = compilerOf(scope);
  const whole = activation(compiler, inputs, true);
  const limited = activation(compiler, inputs, false);
  return (expression, role) => {
    const { input, variables } = role === "message" || role === "annotation" ? limited : whole;
    const program = compiler.program(expression, role);
    if (typeof program === "string") return { error: `compilation error: ${program}`, cost: 0 };
    const before = variables.cost;
    const result = program.run(input);
    const cost = result.cost + variables.cost - before;
    if (result.kind === "value") return { ...resultOf(result.value, role), cost };
    return { error: `expression '${expression}' resulted in error: ${result.message}`, cost };
  };
}

/**
 * Converts the CEL value of an admission expression to JSON, or to a type mismatch error. If the expression's role is a
 * message, returns its text, or null if that is empty, too long or has several lines.
 */
function resultOf(value: Value, role: Role): Evaluated {
  if (role === "message") return { value: usableMessage(value) };
  try {
    return { value: toJson(value, role === "applyConfiguration" ? "Object" : null) };
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return { error: `type mismatch: ${error.message}` };
  }
}

export const EXPRESSIONS: Expressions = {
  evaluator,
  errorOf(expression, role, scope) {
    const program = compilerOf(scope).program(expression, role);
    return typeof program === "string" ? program : null;
  },
  typeErrorOf(expression, scope, object, params) {
    const compiler = new Compiler(scope, typeOfKind(object), params === undefined ? DYN : typeOfKind(params));
    const program = compiler.compile(expression, "variable");
    return program.kind === "compilation" ? program.message : null;
  },
};
