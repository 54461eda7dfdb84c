import { applyInsertions, type Insertion } from "./insertions.ts";
import { childrenOf, LOOPS, parseSource, type SyntaxNode } from "./syntax.ts";

const ITERATIONS_MAX = 2_000_000;

/**
 * Returns the source with an iteration limit on each loop, so that an endless loop throws. The watchdog would take far
 * longer, and a loop that fills an array can kill the whole process, not just its worker.
 *
 * @param atLimit the statements that end such a loop
 */
export function withLoopLimits(path: string, source: string, atLimit: string): string {
  const insertions: Insertion[] = [];
  const check = `if(++$seatrialIterations>${ITERATIONS_MAX}){${atLimit}}`;
  /**
   * Inserts the iteration limit into all loops at or below a node.
   *
   * @param statement the node including its labels, which must stay directly before a loop
   */
  const visit = (node: SyntaxNode, statement: SyntaxNode): void => {
    const isLoop = LOOPS.has(node.type);
    if (isLoop) insertions.push({ offset: statement.start, text: "{let $seatrialIterations=0;" });
    for (const child of childrenOf(node)) {
      const isBody = isLoop && child === node.body;
      if (isBody) insertions.push({ offset: child.start, text: `{${check}` });
      visit(child, node.type === "LabeledStatement" ? statement : child);
      if (isBody) insertions.push({ offset: child.end, text: "}" });
    }
    if (isLoop) insertions.push({ offset: node.end, text: "}" });
  };
  const { program } = parseSource(path, source);
  visit(program, program);
  return applyInsertions(source, insertions).code;
}
