/** Parses users' code on demand. Most simulations never need the parser, and the page of a run does not have it. */
import type * as Parser from "@babel/parser";
import type { Node } from "@babel/types";

/** Returns the text of a file, or an empty text if it cannot be read. */
export function readCode(file: string): string {
  try {
    return process.getBuiltinModule("node:fs").readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

/** Returns the syntax tree of a module or of a function's text, or null if it cannot be parsed. */
export function parseCode(text: string, as: "parse" | "parseExpression"): Node | null {
  try {
    const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);
    const parser: typeof Parser = require("@babel/parser");
    return parser[as](text, { sourceType: "module", errorRecovery: true, plugins: ["typescript"] });
  } catch {
    return null;
  }
}

/** Yields a node and the nodes below it, except for those below a node that `enters` rejects. */
export function* nodesIn(node: Node, enters: (node: Node) => boolean = () => true): Iterable<Node> {
  yield node;
  if (!enters(node)) return;
  for (const child of Object.values(node).flat()) if (typeof child?.type === "string") yield* nodesIn(child, enters);
}

export const isFunctionNode = (node: Node) =>
  node.type === "ArrowFunctionExpression" || node.type === "FunctionExpression" || node.type === "FunctionDeclaration";
export const isCall = (node: Node) => node.type === "CallExpression" || node.type === "OptionalCallExpression";
export const isMember = (node: Node) => node.type === "MemberExpression" || node.type === "OptionalMemberExpression";

/** Returns the name of a variable, of a field, or of the function that is called. Other nodes have an empty name. */
export function nameOf(node: Node): string {
  if (isCall(node)) return nameOf(node.callee);
  if (isMember(node)) return node.computed ? "" : nameOf(node.property);
  // Vite turns the call of an import into `(0, module.name)()`.
  if (node.type === "SequenceExpression") return nameOf(node.expressions.at(-1)!);
  return node.type === "Identifier" ? node.name : "";
}

/** Returns the expression with which a chain of fields and calls begins: `a` for `a.b().c`. */
export function rootOf(node: Node): Node {
  if (isCall(node)) return rootOf(node.callee);
  return isMember(node) ? rootOf(node.object) : node;
}

/** Returns the parts of an expression that may become its value, without the guards before `&&`. */
export function alternativesOf(node: Node): readonly Node[] {
  if (node.type === "ConditionalExpression") return [node.consequent, node.alternate].flatMap(alternativesOf);
  if (node.type === "SequenceExpression") return alternativesOf(node.expressions.at(-1)!);
  if (node.type !== "LogicalExpression") return [node];
  return (node.operator === "&&" ? [node.right] : [node.left, node.right]).flatMap(alternativesOf);
}
