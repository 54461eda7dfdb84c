/** Parses CEL with optional syntax and struct literals (cel-go parser/gen/CEL.g4). */
import { RESERVED_WORDS } from "../../../../../models/apiserver/admission/dynamic/expressions.ts";
import { type Token, tokensOf, unquoted } from "./lexer.ts";
import { expanded } from "./macros.ts";
import { type Element, type Expr, Issue, qualifiedNameOf } from "./syntax.ts";
import { Uint, type Value } from "./values.ts";

const CONSTANTS: ReadonlyMap<string, Value> = new Map([
  ["true", true],
  ["false", false],
  ["null", null],
]);

/** The left-associative binary operators, from lowest to highest precedence. */
const LEVELS: readonly (readonly string[])[] = [
  ["<", "<=", ">=", ">", "==", "!=", "in"],
  ["+", "-"],
  ["*", "/", "%"],
];
const DEPTH_MAX = 250;
const LENGTH_MAX = 100_000;
const OPERAND =
  "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}";

/** The syntax tree of an expression, with its macros expanded. Throws an Issue at the first mistake. */
export function parse(source: string, hasBind = false): Expr {
  const { length } = source.length > LENGTH_MAX ? [...source] : source;
  if (length > LENGTH_MAX)
    throw new Issue(0, `expression code point size exceeds limit: size: ${length}, limit ${LENGTH_MAX}`);
  return new Parser(tokensOf(source), hasBind).whole();
}

function call(name: string, at: number, args: readonly Expr[], isMember = false, hasBind = false): Expr {
  return expanded({ kind: "call", name, isMember, args, at }, hasBind);
}

class Parser {
  readonly #tokens: readonly Token[];
  readonly #hasBind: boolean;
  #position = 0;
  #depth = 0;

  constructor(tokens: readonly Token[], hasBind: boolean) {
    this.#tokens = tokens;
    this.#hasBind = hasBind;
  }

  whole(): Expr {
    const expr = this.#expression();
    if (this.#next.kind !== "end") throw this.#mismatch("<EOF>");
    return expr;
  }

  get #next(): Token {
    return this.#tokens[this.#position]!;
  }

  /** Takes the next token if it has this text. */
  #accept(text: string): Token | null {
    return this.#next.text === text ? this.#tokens[this.#position++]! : null;
  }

  #expect(text: string): Token {
    const token = this.#accept(text);
    if (token === null) throw this.#mismatch(`'${text}'`);
    return token;
  }

  #mismatch(expected: string): Issue {
    return new Issue(this.#next.at, `Syntax error: mismatched input '${this.#next.text}' expecting ${expected}`);
  }

  #name(): Token {
    const { kind, text } = this.#next;
    if (kind !== "word" || text === "in" || CONSTANTS.has(text)) throw this.#mismatch("IDENTIFIER");
    return this.#tokens[this.#position++]!;
  }

  /**
   * Increments the nesting depth, and throws if it exceeds the limit. The depth is limited because all later stages
   * recurse over the tree.
   */
  #descend(): void {
    if (++this.#depth > DEPTH_MAX) throw new Issue(this.#next.at, `expression recursion limit exceeded: ${DEPTH_MAX}`);
  }

  #expression(): Expr {
    const depth = this.#depth;
    this.#descend();
    let expr = this.#logical("||");
    const mark = this.#accept("?");
    if (mark !== null) {
      const then = this.#logical("||");
      this.#expect(":");
      expr = call("_?_:_", mark.at, [expr, then, this.#expression()]);
    }
    this.#depth = depth;
    return expr;
  }

  /** Parses a chain of `||` or of `&&` into a single call that has all the terms as arguments. */
  #logical(operator: "||" | "&&"): Expr {
    const term = () => (operator === "||" ? this.#logical("&&") : this.#binary(0));
    const terms = [term()];
    const { at } = this.#next;
    while (this.#accept(operator) !== null) terms.push(term());
    return terms.length === 1 ? terms[0]! : call(`_${operator}_`, at, terms);
  }

  #binary(level: number): Expr {
    const operators = LEVELS[level];
    if (operators === undefined) return this.#unary();
    const depth = this.#depth;
    let left = this.#binary(level + 1);
    while (operators.includes(this.#next.text)) {
      const { text, at } = this.#tokens[this.#position++]!;
      this.#descend();
      left = call(text === "in" ? "@in" : `_${text}_`, at, [left, this.#binary(level + 1)]);
    }
    this.#depth = depth;
    return left;
  }

  #unary(): Expr {
    const { text, at } = this.#next;
    let count = 0;
    if (text === "!" || text === "-") while (!this.#isNegativeNumber() && this.#accept(text) !== null) count++;
    const operand = this.#member();
    return count % 2 === 0 ? operand : call(`${text}_`, at, [operand]);
  }

  #isNegativeNumber(): boolean {
    return this.#next.text === "-" && ["int", "double"].includes(this.#tokens[this.#position + 1]!.kind);
  }

  #member(): Expr {
    const depth = this.#depth;
    let expr = this.#primary();
    for (let { text, at } = this.#next; text === "." || text === "[" || text === "{"; { text, at } = this.#next) {
      if (text === "{") {
        const typeName = qualifiedNameOf(expr);
        if (typeName === null) break;
        expr = this.#struct(typeName);
        continue;
      }
      this.#position++;
      this.#descend();
      const isOptional = this.#accept("?") !== null;
      if (text === "[") {
        expr = call(isOptional ? "_[?_]" : "_[_]", at, [expr, this.#expression()]);
        this.#expect("]");
        continue;
      }
      const field = this.#name().text;
      const open = isOptional ? null : this.#accept("(");
      expr =
        open === null
          ? { kind: "select", operand: expr, field, mode: isOptional ? "optional" : "value", at }
          : call(field, open.at, [expr, ...this.#arguments()], true, this.#hasBind);
    }
    this.#depth = depth;
    return expr;
  }

  #primary(): Expr {
    const { at } = this.#next;
    const sign = this.#isNegativeNumber() ? this.#expect("-").text : "";
    const token = this.#next;
    const { kind, text } = token;
    if (kind === "int" || kind === "uint" || kind === "double" || kind === "string" || CONSTANTS.has(text)) {
      this.#position++;
      return { kind: "literal", value: literalOf(token, sign), at };
    }
    if (this.#accept("(") !== null) {
      const inner = this.#expression();
      this.#expect(")");
      return inner;
    }
    if (this.#accept("[") !== null)
      return { kind: "list", elements: this.#parts("]", () => ({ value: this.#expression() })), at };
    if (this.#accept("{") !== null) {
      const entries = this.#parts("}", () => {
        const key = this.#expression();
        this.#expect(":");
        return { key, value: this.#expression() };
      });
      return { kind: "map", entries, at };
    }
    // A leading dot names the root scope, which is the only one.
    if (this.#accept(".") === null && kind !== "word") throw this.#mismatch(OPERAND);
    const name = this.#name();
    if (RESERVED_WORDS.has(name.text)) throw new Issue(name.at, `reserved identifier: ${name.text}`);
    const open = this.#accept("(");
    return open === null ? { kind: "ident", name: name.text, at } : call(name.text, open.at, this.#arguments());
  }

  #struct(typeName: string): Expr {
    const { at } = this.#expect("{");
    const fields = this.#parts("}", () => ({
      name: this.#name().text,
      at: this.#expect(":").at,
      value: this.#expression(),
    }));
    return { kind: "struct", typeName, fields, at };
  }

  /** The parts of a list, map or struct, up to its closing symbol. A comma may follow the last one. */
  #parts<P extends { readonly value: Expr }>(close: string, part: () => P): (P & Element)[] {
    const parts: (P & Element)[] = [];
    if (this.#accept(",") === null)
      while (this.#next.text !== close) {
        parts.push({ isOptional: this.#accept("?") !== null, ...part() });
        if (this.#accept(",") === null) break;
      }
    this.#expect(close);
    return parts;
  }

  #arguments(): Expr[] {
    const args = this.#next.text === ")" ? [] : [this.#expression()];
    while (this.#accept(",") !== null) args.push(this.#expression());
    this.#expect(")");
    return args;
  }
}

function literalOf(token: Token, sign: string): Value {
  const { kind, text, at } = token;
  if (kind === "string") return unquoted(token);
  if (kind === "word") return CONSTANTS.get(text)!;
  if (kind === "double") {
    const value = Number(sign + text);
    if (Number.isFinite(value)) return value;
  } else if (kind === "uint") {
    const value = BigInt(text.slice(0, -1));
    if (value === BigInt.asUintN(64, value)) return new Uint(value);
  } else {
    const value = sign === "" ? BigInt(text) : -BigInt(text);
    if (value === BigInt.asIntN(64, value)) return value;
  }
  throw new Issue(at, `invalid ${kind} literal`);
}
