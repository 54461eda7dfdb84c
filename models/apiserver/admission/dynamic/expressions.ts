/**
 * The interface through which admission evaluates CEL expressions. The models do not implement CEL: an API server
 * receives an implementation along with its rules.
 */
import type { Json } from "../../../machinery/kinds/index.ts";
import type { Struct } from "../../../machinery/types/index.ts";
import type { UserInfo } from "../../../machinery/users.ts";
import type { Decision } from "../../authorization/authorizer.ts";
import type { Access } from "../../authorization/rules.ts";
import type { Schema } from "../../kinds/custom/schema.ts";

export interface Variable {
  readonly name: string;
  readonly expression: string;
}

export type Condition = Variable;

/**
 * The purpose of a CEL expression, which determines the required result type and the variables that the expression can
 * use.
 */
export type Role = "condition" | "message" | "annotation" | "variable" | "applyConfiguration" | "jsonPatch";

/**
 * The additional CEL variables that a policy makes available to its expressions: `params`, and the policy's own
 * `variables`.
 */
export interface Scope {
  readonly hasParams: boolean;
  readonly variables: readonly Variable[];
}

export interface Inputs {
  readonly object: Json;
  readonly oldObject: Json;
  readonly params: Json;
  readonly namespaceObject: Json;
  /** The AdmissionRequest, without its objects. */
  readonly request: Json;
  /**
   * The requesting user. The CEL variable `authorizer` uses it, along with the requested `resource` and `decide`, which
   * answers any access check.
   */
  readonly user: UserInfo;
  readonly resource: Readonly<Record<"group" | "resource" | "subresource" | "namespace" | "name", string>>;
  decide(user: UserInfo, access: Access): Decision;
}

export type Evaluated = { readonly value: Json; readonly error?: undefined } | { readonly error: string };

/**
 * The description of a kind's fields, against which CEL expressions are type-checked: the struct of a built-in kind, or
 * the schema of a custom resource.
 */
export type Fields = { readonly kind: string } & ({ readonly struct: Struct } | { readonly schema: Schema });

/** Compiles and evaluates CEL expressions. All methods are pure. */
export interface Expressions {
  /** Returns the compilation error of an expression, or null if it compiles. */
  errorOf(expression: string, role: Role, scope: Scope): string | null;
  /**
   * Returns the error from type-checking an expression against the fields of the object and the parameters, or null.
   * `params` is undefined if the parameters' fields are unknown.
   */
  typeErrorOf(expression: string, scope: Scope, object: Fields, params: Fields | undefined): string | null;
  /**
   * Returns a function that evaluates expressions against the same inputs. Each policy variable is evaluated once, and
   * its cost is charged to the first expression that uses it.
   */
  evaluator(scope: Scope, inputs: Inputs): (expression: string, role: Role) => Evaluated & { readonly cost: number };
}

/** Words of CEL that cannot name a variable or a global function. */
export const RESERVED_WORDS: ReadonlySet<string> = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);
