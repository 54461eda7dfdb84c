import { type ParserPlugin, parse } from "@babel/parser";

/** A node of Babel's syntax tree, with the fields that coverage reads. Its `type` says which of them it has. */
export interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly loc: { readonly start: { readonly line: number } };
  readonly alternate: SyntaxNode | null;
  readonly body: SyntaxNode;
  readonly callee: SyntaxNode;
  readonly cases: readonly SyntaxNode[];
  readonly consequent: SyntaxNode;
  readonly declaration?: SyntaxNode | null;
  readonly declarations: readonly SyntaxNode[];
  readonly declare?: boolean;
  readonly directives: readonly SyntaxNode[];
  readonly discriminant: SyntaxNode;
  readonly expression: SyntaxNode;
  readonly id?: SyntaxNode | null;
  readonly init?: SyntaxNode | null;
  readonly key?: SyntaxNode;
  readonly left: SyntaxNode;
  readonly name?: string;
  readonly property?: SyntaxNode;
  readonly right: SyntaxNode;
  readonly test: SyntaxNode;
  readonly value?: unknown;
}

export interface SyntaxTree {
  readonly program: SyntaxNode;
  /** The lines that comments such as `c8 ignore next` leave out of coverage. */
  readonly ignoredLines: ReadonlySet<number>;
}

/**
 * Parses JavaScript or TypeScript, as the extension of the file says.
 *
 * @throws SyntaxError
 */
export function parseSource(source: string, file: string): SyntaxTree {
  const plugins: ParserPlugin[] = ["decorators", "decoratorAutoAccessors", "deprecatedImportAssert"];
  if (/\.[cm]?tsx?$/.test(file)) plugins.push("typescript");
  // In other TypeScript, `<T>value` is a type assertion.
  if (!/\.[cm]?ts$/.test(file)) plugins.push("jsx");
  const { program, comments } = parse(source, {
    sourceType: "unambiguous",
    plugins,
    attachComment: false,
    allowReturnOutsideFunction: true,
    // Whoever runs the file decides what is allowed in it.
    errorRecovery: true,
  });
  const ignoredLines = new Set<number>();
  const ignore = (first: number, last: number) => {
    for (let line = first; line <= Math.min(last, program.loc!.end.line); line++) ignoredLines.add(line);
  };
  let since: number | null = null;
  for (const { value, loc, start } of comments ?? []) {
    const [, hint, count] = /^\s*[cv]8 ignore (next|start|stop)(?: (\d+))?/.exec(value) ?? [];
    const { line, column } = loc!.start;
    if (hint === "start") since ??= line;
    else if (hint === "stop" && since !== null) {
      ignore(since, line);
      since = null;
    } else if (hint === "next") {
      const followsCode = source.slice(start! - column, start).trim() !== "";
      ignore(line, followsCode && count === undefined ? line : line + Number(count ?? 1));
    }
  }
  if (since !== null) ignore(since, Number.POSITIVE_INFINITY);
  return { program: program as unknown as SyntaxNode, ignoredLines };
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
