/** The syntax tree of CEL (cel-spec, syntax.proto). Operators are calls with names such as `_+_`. */
import type { Value } from "./values.ts";

export type Expr = Literal | Ident | Select | Call | ListLiteral | MapLiteral | StructLiteral | Comprehension;

interface Located {
  /** The offset in the source that errors point to. */
  readonly at: number;
}

export interface Literal extends Located {
  readonly kind: "literal";
  readonly value: Value;
}

interface Ident extends Located {
  readonly kind: "ident";
  readonly name: string;
}

export interface Select extends Located {
  readonly kind: "select";
  readonly operand: Expr;
  readonly field: string;
  /** The form of the selection: `a.b`, `a.?b` or `has(a.b)`, respectively. */
  readonly mode: "value" | "optional" | "presence";
}

export interface Call extends Located {
  readonly kind: "call";
  readonly name: string;
  /** Whether the first argument is written before the name: `a.f(b)`. */
  readonly isMember: boolean;
  readonly args: readonly Expr[];
}

/** A part of a list, map or struct. If it is optional (`[?a]`), it is left out when it has no value. */
export interface Element {
  readonly value: Expr;
  readonly isOptional: boolean;
}

interface ListLiteral extends Located {
  readonly kind: "list";
  readonly elements: readonly Element[];
}

interface MapLiteral extends Located {
  readonly kind: "map";
  readonly entries: readonly (Element & { readonly key: Expr })[];
}

export interface StructLiteral extends Located {
  readonly kind: "struct";
  readonly typeName: string;
  readonly fields: readonly (Element & Located & { readonly name: string })[];
}

/** A loop, into which macros such as `all` and `map` expand. */
export interface Comprehension extends Located {
  readonly kind: "comprehension";
  readonly range: Expr;
  /**
   * The names of the loop variables. A single variable is the list element or map key. With two, the first is the index
   * or key, and the second is the value.
   */
  readonly variables: readonly string[];
  readonly accumulator: string;
  readonly initial: Expr;
  readonly condition: Expr;
  readonly step: Expr;
  readonly result: Expr;
}

/** A mistake in an expression, found before it runs. */
export class Issue extends Error {
  readonly at: number;

  constructor(at: number, message: string) {
    super(message);
    this.at = at;
  }
}

/** `a.b.c` as text, or null if the expression is anything else. */
export function qualifiedNameOf(expr: Expr): string | null {
  if (expr.kind === "ident") return expr.name;
  if (expr.kind !== "select" || expr.mode !== "value") return null;
  const prefix = qualifiedNameOf(expr.operand);
  return prefix === null ? null : `${prefix}.${expr.field}`;
}

export function childrenOf(expr: Expr): readonly Expr[] {
  switch (expr.kind) {
    case "select":
      return [expr.operand];
    case "call":
      return expr.args;
    case "list":
      return expr.elements.map(({ value }) => value);
    case "map":
      return expr.entries.flatMap(({ key, value }) => [key, value]);
    case "struct":
      return expr.fields.map(({ value }) => value);
    case "comprehension":
      return [expr.range, expr.initial, expr.condition, expr.step, expr.result];
    default:
      return [];
  }
}

/** Formats each issue with its source line and a caret below its position (cel-go common/error.go). */
export function describeIssues(source: string, issues: readonly Issue[]): string {
  const sorted = [...issues].sort((one, other) => one.at - other.at);
  const texts = sorted.map(({ at, message }) => {
    const before = source.slice(0, at).split("\n");
    const column = [...before.at(-1)!].length;
    const line = source.split("\n")[before.length - 1]!.replaceAll("\t", " ");
    const snippet = source === "" ? "" : `\n | ${line}\n | ${".".repeat(column)}^`;
    return `ERROR: <input>:${before.length}:${column + 1}: ${message}${snippet}`;
  });
  return texts.join("\n");
}
