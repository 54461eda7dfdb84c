import { Environment } from "@marcbachmann/cel-js";
import { API_RULES, type ApiRules } from "../../../models/apiserver/index.ts";
import { withSchemaLibraries } from "../../../models/apiserver/kinds/custom/strategy.ts";
import { checkRules, validateByRules } from "../cel/index.ts";
import { compileRe2 } from "../re2.ts";

const environment = new Environment({
  unlistedVariablesAreDyn: true,
  homogeneousAggregateLiterals: false,
  enableOptionalTypes: true,
});

type Program = (variables: Readonly<Record<string, unknown>>) => unknown;

/** Expressions that were read before. Null: they cannot be. */
const programs = new Map<string, Program | null>();

function programOf(expression: string): Program | null {
  const known = programs.get(expression);
  if (known !== undefined) return known;
  let program: Program | null = null;
  try {
    program = environment.parse(expression) as unknown as Program;
  } catch {}
  programs.set(expression, program);
  return program;
}

/** The value of an expression; undefined: it has none. */
function evaluated(expression: string, variables: Readonly<Record<string, unknown>>): unknown {
  try {
    return programOf(expression)?.(variables);
  } catch {
    return undefined;
  }
}

/** The conditions of webhooks. Numbers without a fraction are integers, as in objects of the API. */
export const matchesCelCondition: NonNullable<ApiRules["holds"]> = (expression, variables) => {
  const value = evaluated(expression, withIntegers(variables) as Readonly<Record<string, unknown>>);
  return typeof value === "boolean" ? value : undefined;
};

function withIntegers(value: unknown): unknown {
  if (typeof value === "number") return Number.isInteger(value) ? BigInt(value) : value;
  if (Array.isArray(value)) return value.map(withIntegers);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withIntegers(inner)]));
}

/** The strategies of all kinds. Those of custom resources and definitions know Go's patterns, and rules in CEL. */
export const strategyWithRules: ApiRules["strategyFor"] = withSchemaLibraries(API_RULES.strategyFor, {
  compilePattern: compileRe2,
  rules: { validate: validateByRules, check: checkRules },
});
