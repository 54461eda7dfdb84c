/** What admission needs of CEL. The models have no implementation of it: a server gets one with its rules. */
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

/** The use of an expression. It decides which type the result must have, and which names can be used. */
export type Role = "condition" | "message" | "annotation" | "variable" | "applyConfiguration" | "jsonPatch";

/** The names that a policy adds. */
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
  /** For `authorizer`: who asks, for what, and the decision on any question. */
  readonly user: UserInfo;
  readonly resource: Readonly<Record<"group" | "resource" | "subresource" | "namespace" | "name", string>>;
  decide(user: UserInfo, access: Access): Decision;
}

export type Evaluated = { readonly value: Json; readonly error?: undefined } | { readonly error: string };

/** The fields of a kind: those of a built-in one, or the schema of a custom one. */
export type Fields = { readonly kind: string } & ({ readonly struct: Struct } | { readonly schema: Schema });

/** All functions are pure. */
export interface Expressions {
  /** Why an expression cannot be compiled, or null. */
  flawOf(expression: string, role: Role, scope: Scope): string | null;
  /** The same, if the objects have these fields. `params` undefined: theirs are not known. */
  typeFlawOf(expression: string, scope: Scope, object: Fields, params: Fields | undefined): string | null;
  /** Evaluates expressions with the same inputs. Each variable is evaluated once, and costs its first user. */
  evaluator(scope: Scope, inputs: Inputs): (expression: string, role: Role) => Evaluated & { readonly cost: number };
}

/** Words of CEL that cannot name a variable or a global function. */
export const RESERVED_WORDS: ReadonlySet<string> = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);
