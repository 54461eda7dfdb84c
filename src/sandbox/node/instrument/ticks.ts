import { decode } from "@jridgewell/sourcemap-codec";
import { applyInsertions, type Insertion, sourceMapComment, splitAtSourceMap } from "./insertions.ts";
import { atBodyStart, childrenOf, FUNCTIONS, LOOPS, parseSyntax, type SyntaxNode } from "./syntax.ts";

/** A source file as the program sees it. */
export interface ProgramFile {
  readonly path: string;
  readonly isMain: boolean;
}

/**
 * Puts a call of `$$tick` at the start of every function and loop body of a bundle, so that the simulator gets control
 * back from a step that does not return (see `watchdog.ts`). A timeout of node:vm would start a thread for each step,
 * which costs more than the step itself, and it would leave no stack.
 *
 * Each `import()` becomes `$import()`: a realm has no loader of modules. Each module learns which file it is: the
 * bundler's `$$meta` becomes a call with the path, and in the main file `require.main` is the module that it is
 * compared with. Lines keep their numbers, and the inline source map gets the new columns.
 *
 * @param locate takes a source of the map
 */
export function insertTicks(script: string, locate: (source: string) => ProgramFile): string {
  const { before, map, after } = splitAtSourceMap(script)!;
  const lines = decode(map.mappings);
  const fileOf = ({ loc: { start } }: SyntaxNode) => {
    const segments = lines[start.line - 1] ?? [];
    const source = (segments.findLast(([from]) => from <= start.column) ?? segments[0])?.[1];
    return locate(source === undefined ? "" : map.sources[source]);
  };
  const { code, mappings } = applyInsertions(
    before,
    findInsertions(parseSyntax(before + after).program, fileOf),
    lines,
  );
  return code + sourceMapComment({ ...map, mappings }) + after;
}

/** Each tick has a number; an outer loop has a lower one than those in it. */
function findInsertions(program: SyntaxNode, fileOf: (node: SyntaxNode) => ProgramFile): readonly Insertion[] {
  const insertions: Insertion[] = [];
  let ticks = 0;
  const insert = (offset: number, text: string) => void insertions.push({ offset, text });

  /** Returns the text that has to follow the body. */
  function openBody({ type, body }: SyntaxNode): string {
    const tick = `$$tick(${ticks++})`;
    if (body.type === "BlockStatement") {
      insertions.push(atBodyStart(body, `${tick};`));
      return "";
    }
    insert(body.start, LOOPS.has(type) ? `{${tick};` : `(${tick},`);
    return LOOPS.has(type) ? "}" : ")";
  }

  function tellFile(node: SyntaxNode): void {
    if (node.type === "Identifier" && node.name === "$$meta") {
      const { path, isMain } = fileOf(node);
      insert(node.end, `(${JSON.stringify(path)},${isMain})`);
    }
    if (node.type !== "BinaryExpression") return;
    const [main, other] = isRequireMain(node.left) ? [node.left, node.right] : [node.right, node.left];
    if (!isRequireMain(main) || !/^module\d*$/.test(other.name ?? "") || !fileOf(main).isMain) return;
    insert(main.start, "(");
    insert(main.end, `,${other.name})`);
  }

  function visit(node: SyntaxNode): void {
    tellFile(node);
    if (node.type === "Import") insert(node.start, "$");
    const closing = LOOPS.has(node.type) || (FUNCTIONS.has(node.type) && !isTrivial(node.body)) ? openBody(node) : "";
    for (const child of childrenOf(node)) visit(child);
    if (closing !== "") insert(node.body.end, closing);
  }

  visit(program);
  return insertions;
}

function isRequireMain({ type, object, property }: SyntaxNode): boolean {
  return type === "MemberExpression" && /^(__)?require$/.test(object.name ?? "") && property?.name === "main";
}

/** A body that calls nothing. */
function isTrivial({ type, body }: SyntaxNode): boolean {
  return type === "Identifier" || (type === "BlockStatement" && Array.isArray(body) && body.length === 0);
}
