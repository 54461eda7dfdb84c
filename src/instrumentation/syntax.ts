import { type ParserOptions, type ParserPlugin, parse } from "@babel/parser";
import type { Insertion } from "./insertions.ts";

/** A node of Babel's syntax tree, with the fields that we read. Its `type` says which of them it has. */
export interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly loc: Readonly<Record<"start" | "end", { readonly line: number; readonly column: number }>>;
  readonly alternate: SyntaxNode | null;
  readonly arguments: readonly SyntaxNode[];
  readonly await?: boolean;
  readonly body: SyntaxNode;
  readonly callee: SyntaxNode;
  readonly cases: readonly SyntaxNode[];
  readonly computed?: boolean;
  readonly consequent: SyntaxNode;
  readonly declaration?: SyntaxNode | null;
  readonly declarations: readonly SyntaxNode[];
  readonly declare?: boolean;
  readonly directives: readonly SyntaxNode[];
  readonly discriminant: SyntaxNode;
  readonly exported: SyntaxNode;
  readonly expression: SyntaxNode;
  readonly extra?: { readonly parenStart?: number };
  readonly id?: SyntaxNode | null;
  readonly imported?: SyntaxNode;
  readonly init?: SyntaxNode | null;
  readonly key?: SyntaxNode;
  readonly kind?: string;
  readonly label?: SyntaxNode | null;
  readonly left: SyntaxNode;
  readonly local: SyntaxNode;
  readonly name?: string;
  readonly object: SyntaxNode;
  readonly operator?: string;
  readonly options?: SyntaxNode | null;
  readonly param?: SyntaxNode | null;
  readonly params: readonly SyntaxNode[];
  readonly property?: SyntaxNode;
  readonly right: SyntaxNode;
  readonly shorthand?: boolean;
  readonly source?: SyntaxNode | null;
  readonly specifiers?: readonly SyntaxNode[];
  readonly test: SyntaxNode;
  readonly value?: unknown;
}

export const LOOPS = new Set(["For", "ForIn", "ForOf", "While", "DoWhile"].map((kind) => `${kind}Statement`));
export const STATEMENT_LISTS = new Set(["Program", "BlockStatement", "StaticBlock", "TSModuleBlock", "SwitchCase"]);
export const FUNCTIONS = new Set(
  "FunctionDeclaration FunctionExpression ArrowFunctionExpression ObjectMethod ClassMethod ClassPrivateMethod".split(
    " ",
  ),
);

export interface SyntaxTree {
  readonly program: SyntaxNode;
  readonly comments: NonNullable<ReturnType<typeof parse>["comments"]>;
  readonly lastLine: number;
}

/**
 * Parses JavaScript leniently, and leaves it to the code that runs the source to decide what is allowed. Throws
 * SyntaxError.
 */
export function parseSyntax(source: string, options: ParserOptions = {}): SyntaxTree {
  const { program, comments, loc } = parse(source, { attachComment: false, errorRecovery: true, ...options });
  return { program: program as unknown as SyntaxNode, comments: comments ?? [], lastLine: loc!.end.line };
}

/** Parses a module or a script in the language that its path names. Throws SyntaxError. */
export function parseSource(path: string, source: string): SyntaxTree {
  const plugins: ParserPlugin[] = ["decorators", "decoratorAutoAccessors"];
  if (/\.[cm]?tsx?$/.test(path)) plugins.push("typescript");
  // Do not enable JSX in .ts files, where `<T>value` is a type assertion.
  if (!/\.[cm]?ts$/.test(path)) plugins.push("jsx");
  return parseSyntax(source, { sourceType: "unambiguous", plugins, allowReturnOutsideFunction: true });
}

/**
 * Returns an insertion that adds statements at the start of a block. They go after any directives, because "use strict"
 * must stay first. A directive may lack its semicolon.
 */
export function atBodyStart(block: SyntaxNode, text: string): Insertion {
  const directive = block.directives.at(-1);
  if (directive === undefined) return { offset: block.start + 1, text };
  return { offset: directive.end, text: (directive.value as SyntaxNode).end === directive.end ? `;${text}` : text };
}

export function lineOf(node: SyntaxNode): number {
  return node.loc.start.line;
}

/** Returns the name that an identifier or a key has, or the last part of a member such as `a.b`. */
export function lastNameOf(node: SyntaxNode | null | undefined): string | undefined {
  const named = node?.property ?? node;
  if (named?.type === "PrivateName") return `#${named.id!.name}`;
  return named?.type === "StringLiteral" ? String(named.value) : named?.name;
}

/** Returns the identifier that a declaration introduces. For `namespace A.B`, that is `A`. */
export function idOf(node: SyntaxNode): SyntaxNode | undefined {
  let id = node.id ?? undefined;
  while (id?.type === "TSQualifiedName") id = id.left;
  return id;
}

/** The nodes directly below a node, in the order of the source. */
export function childrenOf(node: SyntaxNode): readonly SyntaxNode[] {
  const children: SyntaxNode[] = [];
  for (const value of Object.values(node)) {
    if (Array.isArray(value)) {
      for (const item of value) if (isNode(item)) children.push(item);
    } else if (isNode(value)) children.push(value);
  }
  return children.sort((a, b) => a.start - b.start);
}

function isNode(value: unknown): value is SyntaxNode {
  return typeof (value as SyntaxNode | null)?.type === "string";
}
