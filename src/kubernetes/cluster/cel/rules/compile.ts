/** Compiles the rules of a schema (apiextensions-apiserver apiserver/schema/cel/compilation.go). */
import type { Schema, ValidationRule } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { compile, describeUncompiled, type Program } from "../language/program.ts";
import { BOOL, optionalOf, STRING } from "../language/types.ts";
import { environmentWith } from "../library/environment.ts";
import { type Declared, declare } from "../schema/declarations.ts";

/** An element of `x-kubernetes-validations`. Its fields are optional because it may not have been validated yet. */
export type Rule = Partial<ValidationRule>;

export interface CompiledRule {
  readonly rule: Rule;
  /** The rule's compiled program, or the compilation error as a string. */
  readonly program: Program | string;
  readonly message: Program | string | null;
}

interface CompiledRules {
  /** The CEL type of `self`, the variable through which the schema's validation rules see the value that they check. */
  readonly type: Declared;
  readonly rules: readonly CompiledRule[];
}

export function rulesOf(schema: Schema): readonly Rule[] {
  return schema["x-kubernetes-validations"] ?? [];
}

/**
 * A cache of compiled rules by schema. A definition is first validated and then used with the same schema objects, so
 * its rules are compiled only once.
 */
const COMPILED = new WeakMap<Schema, CompiledRules | null>();

/** Returns the compiled validation rules of a schema. Returns null if the schema has no type that rules can use. */
export function compiledRulesOf(schema: Schema): CompiledRules | null {
  return COMPILED.getOrInsertComputed(schema, () => {
    const type = declare(schema, "selfType");
    return type === undefined ? null : { type, rules: rulesOf(schema).map((rule) => compileRule(rule, type)) };
  });
}

function compileRule(rule: Rule, self: Declared): CompiledRule {
  const environment = environmentWith([
    ["self", self],
    ["oldSelf", rule.optionalOldSelf === true ? optionalOf(self) : self],
  ]);
  const { rule: source = "", messageExpression = "" } = rule;
  const program = compile(source, environment);
  const broken = (why: string): CompiledRule => ({ rule, program: why, message: null });
  if (program.kind !== "program") return broken(describeUncompiled(program));
  if (program.type.name !== BOOL.name) return broken("cel expression must evaluate to a bool");
  if (messageExpression === "") return { rule, program, message: null };
  const message = compile(messageExpression, environment);
  if (message.kind !== "program")
    return { rule, program, message: `messageExpression ${message.kind} failed: ${message.message}` };
  const isText = message.type.name === STRING.name;
  return { rule, program, message: isText ? message : "messageExpression must evaluate to a string" };
}
