import type { Insertion } from "../../../../instrumentation/insertions.ts";
import { atBodyStart, childrenOf, FUNCTIONS, LOOPS, type SyntaxNode } from "../../../../instrumentation/syntax.ts";

/**
 * Returns insertions that call `$$tick` at the start of every function body and loop body, so that the simulator can
 * regain control from a step that does not return (see `watchdog.ts`). A timeout of node:vm would start a thread for
 * each step, which costs more than the step itself, and would give no stack trace.
 *
 * @param first the number of the first tick. An outer loop has a lower number than the loops inside it
 * @returns the insertions at the start of bodies, and the closing brackets after bodies that are not blocks
 */
export function findTicks(program: SyntaxNode, first: number): Record<"opening" | "closing", readonly Insertion[]> {
  const opening: Insertion[] = [];
  const closing: Insertion[] = [];
  let ticks = first;

  /**
   * Inserts a call of `$$tick`, through which the watchdog can stop an endless step, at the start of a function or loop
   * body. Returns the closing bracket that has to follow the body, or "" if the body is a block.
   */
  function openBody({ type, body }: SyntaxNode): string {
    const tick = `$$tick(${ticks++})`;
    if (body.type === "BlockStatement") {
      opening.push(atBodyStart(body, `${tick};`));
      return "";
    }
    opening.push({ offset: body.start, text: LOOPS.has(type) ? `{${tick};` : `(${tick},` });
    return LOOPS.has(type) ? "}" : ")";
  }

  function visit(node: SyntaxNode): void {
    const text = LOOPS.has(node.type) || (FUNCTIONS.has(node.type) && !isTrivial(node.body)) ? openBody(node) : "";
    for (const child of childrenOf(node)) visit(child);
    if (text !== "") closing.push({ offset: node.body.end, text, isClosing: true });
  }

  visit(program);
  return { opening, closing };
}

/**
 * Returns whether a function body is only an identifier or an empty block. Such a body calls nothing, so it needs no
 * `$$tick` call for the watchdog that detects endless loops.
 */
function isTrivial({ type, body }: SyntaxNode): boolean {
  return type === "Identifier" || (type === "BlockStatement" && Array.isArray(body) && body.length === 0);
}
