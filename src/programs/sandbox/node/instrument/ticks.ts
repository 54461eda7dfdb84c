import type { Insertion } from "../../../../instrumentation/insertions.ts";
import { atBodyStart, childrenOf, FUNCTIONS, LOOPS, type SyntaxNode } from "../../../../instrumentation/syntax.ts";

/**
 * A call of `$$tick` at the start of every function and loop body, so that the simulator gets control back from a step
 * that does not return (see `watchdog.ts`). A timeout of node:vm would start a thread for each step, which costs more
 * than the step itself, and it would leave no stack.
 *
 * @param first the number of the first tick. An outer loop has a lower one than those in it
 * @returns the insertions before bodies, and the brackets after those that are no blocks
 */
export function findTicks(program: SyntaxNode, first: number): Record<"opening" | "closing", readonly Insertion[]> {
  const [opening, closing]: Insertion[][] = [[], []];
  let ticks = first;

  /** Returns the text that has to follow the body. */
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

/** A body that calls nothing. */
function isTrivial({ type, body }: SyntaxNode): boolean {
  return type === "Identifier" || (type === "BlockStatement" && Array.isArray(body) && body.length === 0);
}
