/** Compiles and runs expressions. */
import { check, type Environment } from "./checker.ts";
import { estimateCost } from "./estimate.ts";
import { CostLimitError, Evaluation, plan } from "./interpreter.ts";
import { parse } from "./parser.ts";
import { describeIssues, Issue } from "./syntax.ts";
import type { Type } from "./types.ts";
import { EvaluationError, type Value } from "./values.ts";

export type Result =
  | { readonly kind: "value"; readonly value: Value; readonly cost: number }
  /** A failed evaluation. `tooCostly` means that it was stopped at the per-call cost limit. */
  | { readonly kind: "error" | "tooCostly"; readonly message: string; readonly cost: number };

export interface Program {
  readonly kind: "program";
  readonly type: Type;
  uses(variable: string): boolean;
  /**
   * Returns the worst-case cost of evaluating this CEL expression, given the type of its variables with the size limits
   * of their schema.
   */
  estimate(root: Type): number;
  run(variable: (name: string) => Value | undefined): Result;
}

/**
 * The reason why an expression cannot run: a syntax or type error (`compilation`), or a constant that cannot be
 * evaluated (`instantiation`).
 */
export interface Uncompiled {
  readonly kind: "compilation" | "instantiation";
  readonly message: string;
}

export function describeUncompiled({ kind, message }: Uncompiled): string {
  return `${kind === "compilation" ? kind : "program instantiation"} failed: ${message}`;
}

export function compile(source: string, environment: Environment): Program | Uncompiled {
  try {
    const checked = check(parse(source, environment.hasBind), environment);
    if (checked.issues.length > 0) return { kind: "compilation", message: describeIssues(source, checked.issues) };
    const planned = plan(checked, environment);
    return {
      kind: "program",
      type: checked.typeOf(checked.expr),
      uses: (variable) => [...checked.references.values()].some(({ name }) => name === variable),
      estimate: (root) => estimateCost(checked, root),
      run(variable) {
        const evaluation = new Evaluation(variable);
        try {
          const value = planned(evaluation);
          return { kind: "value", value, cost: evaluation.cost };
        } catch (error) {
          if (!(error instanceof EvaluationError || error instanceof CostLimitError)) throw error;
          const kind = error instanceof CostLimitError ? "tooCostly" : "error";
          return { kind, message: error.message, cost: evaluation.cost };
        }
      },
    };
  } catch (error) {
    if (error instanceof Issue) return { kind: "compilation", message: describeIssues(source, [error]) };
    if (error instanceof EvaluationError) return { kind: "instantiation", message: error.message };
    throw error;
  }
}
