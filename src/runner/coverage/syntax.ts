import { type ParserPlugin, parse } from "@babel/parser";

/** A node of Babel's syntax tree, with the fields that coverage reads. Its `type` says which of them it has. */
export interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly loc: { readonly start: { readonly line: number } };
  readonly alternate: Node | null;
  readonly body: Node;
  readonly callee: Node;
  readonly cases: readonly Node[];
  readonly consequent: Node;
  readonly declaration?: Node | null;
  readonly declarations: readonly Node[];
  readonly declare?: boolean;
  readonly directives: readonly Node[];
  readonly discriminant: Node;
  readonly expression: Node;
  readonly id?: Node | null;
  readonly init?: Node | null;
  readonly key?: Node;
  readonly left: Node;
  readonly name?: string;
  readonly property?: Node;
  readonly right: Node;
  readonly test: Node;
  readonly value?: unknown;
}

export interface Syntax {
  readonly program: Node;
  /** The lines that comments such as `c8 ignore next` leave out of coverage. */
  readonly ignoredLines: ReadonlySet<number>;
}

/**
 * Parses JavaScript or TypeScript, as the extension of the file says.
 *
 * @throws SyntaxError
 */
export function parseSource(source: string, file: string): Syntax {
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
  return { program: program as unknown as Node, ignoredLines };
}

/** The nodes directly below a node, in the order of the source. */
export function childrenOf(node: Node): readonly Node[] {
  const children: Node[] = [];
  for (const value of Object.values(node)) {
    if (Array.isArray(value)) {
      for (const item of value) if (isNode(item)) children.push(item);
    } else if (isNode(value)) children.push(value);
  }
  return children.sort((a, b) => a.start - b.start);
}

function isNode(value: unknown): value is Node {
  return typeof (value as Node | null)?.type === "string";
}
