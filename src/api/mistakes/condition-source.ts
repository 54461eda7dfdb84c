/**
 * Reads the source of a condition, to report a mistake early and precisely. Nothing here can make a test pass: if a
 * wrapper or a helper hides the source, the probe of `src/runner/probes` finds the mistake in the condition's behaviour.
 */
import type { ArrowFunctionExpression, FunctionDeclaration, FunctionExpression, Node } from "@babel/types";
import { alternativesOf, isCall, isFunctionNode, isMember, nameOf, nodesIn, parseCode, rootOf } from "./syntax.ts";

type FunctionNode = ArrowFunctionExpression | FunctionDeclaration | FunctionExpression;

/** The causes of an empty result that the source shows. */
export interface EmptyResult {
  readonly cannotFail: boolean;
  /**
   * Whether the condition wanted to test a process or an object, and there was none. A run then goes on waiting for
   * it, and can report a counterexample.
   */
  hasSkippedTest(isFlag: IsFlag): boolean;
}

/** Whether the field of this name holds booleans. */
type IsFlag = (field: string) => boolean;

const TESTS = ["every", "some", "includes", "has", "startsWith", "endsWith", "test"];
const WITH_PREDICATE = ["every", "some", "filter", "find", "findLast", "findIndex"];
const WITH_CALLBACK = [...WITH_PREDICATE, "forEach", "map", "flatMap"];
const COLLECTING = ["push", "add", "set", "delete", "sort"];
const SEARCHES = ["find", "findLast", "filter", "at", "get", "list"];

/** Only a source that matches can have one of the mistakes of {@link mistakeInSource}. */
const SUSPICIOUS =
  /\.(?:every|some|filter|forEach|find\w*)\([\s\S]*(?:=>\s*\{|function|(?:\|\||[?:])\s*["'`])|\basync\b|\bexpect\b|console\.assert/;

function treeOf(condition: object): FunctionNode | null {
  const tree = parseCode(String(condition), "parseExpression");
  return tree !== null && isFunctionNode(tree) ? tree : null;
}

/** Returns a phrase about a check in a condition that can have no effect, or null. */
export function mistakeInSource(condition: object): string | null {
  const tree = SUSPICIOUS.test(String(condition)) ? treeOf(condition) : null;
  if (tree === null) return null;
  if ([...statementsIn(tree), ...resultsOf(tree)].some(isUnfinishedExpect))
    return "has an expect that calls no matcher, and so cannot fail: write expect(…).toBe(true)";
  for (const call of [...nodesIn(tree)].filter(isCall)) {
    const method = nameOf(call);
    const callback = call.arguments[0];
    if (method === "assert" && isOfConsole(call) && resultsOf(tree).every(isOfConsole))
      return "relies on console.assert, which only prints: use the assert of node:assert";
    if (!isMember(call.callee) || !WITH_CALLBACK.includes(method) || !callback || !isFunctionNode(callback)) continue;
    if (callback.async) return `passes an async function to ${method}, which does not wait for it`;
    if (method === "forEach" && resultsOf(callback).some(isSentence))
      return "returns a sentence to forEach, which discards it: use a for loop";
    if (!WITH_PREDICATE.includes(method)) continue;
    const results = resultsOf(callback);
    if (results.length === 0 && !asserts(callback) && !hasEffects(callback))
      return `passes a function without a return to ${method}`;
    if (method === "every" && results.some(isSentence))
      return "returns a sentence to every, which takes it for true: write every(…) || SENTENCE";
  }
  return null;
}

export function explainEmptyResult(condition: object): EmptyResult {
  const tree = treeOf(condition);
  if (tree === null) return { cannotFail: false, hasSkippedTest: () => false };
  const { body, params } = tree;
  const returned = returnedBy(tree);
  const results = resultsOf(tree);
  const alwaysReturns =
    body.type !== "BlockStatement" ||
    (body.body.at(-1)?.type === "ReturnStatement" && returnsIn(body).every(({ argument }) => argument));
  const isPure = !asserts(tree) && !hasEffects(tree);
  const isSearch = (node: Node): boolean =>
    isCall(node)
      ? SEARCHES.includes(nameOf(node)) && isMember(node.callee) && isSearch(node.callee.object)
      : node.type === "Identifier" && params[0] !== undefined && node.name === nameOf(params[0]);
  return {
    cannotFail: isPure && results.every(isSuccess),
    hasSkippedTest: (isFlag) =>
      alwaysReturns &&
      (returned.every((one) => isEmptyOnlyIfSkipped(one, isFlag)) ||
        (isPure && results.every((one) => isSearch(one) || isTest(one, isFlag)))),
  };
}

/** Whether an expression can be `undefined`, `null` or an empty string only because `?.` or `&&` has skipped a test. */
function isEmptyOnlyIfSkipped(node: Node, isFlag: IsFlag): boolean {
  const isSo = (part: Node) => isEmptyOnlyIfSkipped(part, isFlag);
  if (node.type === "ConditionalExpression") return isSo(node.consequent) && isSo(node.alternate);
  if (node.type === "SequenceExpression") return isSo(node.expressions.at(-1)!);
  if (node.type !== "LogicalExpression") return booleanOf(node) !== null || hasText(node) || isTest(node, isFlag);
  if (!isSo(node.right)) return false;
  if (node.operator !== "&&") return node.operator === "||" || isSo(node.left);
  return alternativesOf(node.right).some((one) => booleanOf(one) === true || isTest(one, isFlag));
}

function returnsIn(body: Node) {
  return [...nodesIn(body, (node) => !isFunctionNode(node))].filter((node) => node.type === "ReturnStatement");
}

function returnedBy({ body }: FunctionNode): readonly Node[] {
  return body.type === "BlockStatement" ? returnsIn(body).flatMap(({ argument }) => argument ?? []) : [body];
}

function resultsOf(tree: FunctionNode): readonly Node[] {
  return returnedBy(tree).flatMap(alternativesOf);
}

/** Returns the expressions in a function whose values are discarded. */
function statementsIn(tree: FunctionNode): readonly Node[] {
  return [...nodesIn(tree)].flatMap((node) => {
    if (node.type === "UnaryExpression" && node.operator === "void") return alternativesOf(node.argument);
    return node.type === "ExpressionStatement" ? alternativesOf(node.expression) : [];
  });
}

function asserts(tree: FunctionNode): boolean {
  return [...nodesIn(tree)].some((node) => {
    if (node.type === "ThrowStatement") return true;
    // Vite renames a default import, so `assert` becomes `module.default`.
    if (isMember(node))
      return nameOf(node) === "should" || /^__vi.*\.default$/.test(`${nameOf(node.object)}.${nameOf(node)}`);
    return isCall(node) && [node, rootOf(node)].some((one) => /^(?:assert|expect)(?![a-z])/.test(nameOf(one)));
  });
}

/** Whether a function calls another one, which may assert, only for its effect, or changes a variable outside itself. */
function hasEffects(tree: FunctionNode): boolean {
  const nodes = [...nodesIn(tree)];
  const own = nodes.flatMap((node) => (node.type === "VariableDeclarator" ? nameOf(node.id) : []));
  const isOutside = (node: Node) => !own.includes(nameOf(rootOf(node)));
  const isEffect = (node: Node): boolean => {
    if (node.type === "AssignmentExpression") return isOutside(node.left);
    // The counters of coverage are elements of arrays, and have no name.
    if (node.type === "UpdateExpression") return nameOf(node.argument) !== "" && isOutside(node.argument);
    if (!isCall(node)) return node.type === "NewExpression";
    const method = isMember(node.callee) ? nameOf(node) : "";
    const callback = node.arguments[0];
    if (WITH_CALLBACK.includes(method) && callback !== undefined)
      return isFunctionNode(callback) ? resultsOf(callback).some(isEffect) : !WITH_PREDICATE.includes(method);
    return COLLECTING.includes(method) ? isOutside(node) : !TESTS.includes(method);
  };
  return [...statementsIn(tree), ...resultsOf(tree).filter((node) => nameOf(node) === "forEach")].some(isEffect);
}

/** Whether an expression is `expect(…)` alone, or names a matcher without calling it. */
function isUnfinishedExpect(node: Node): boolean {
  const isExpect = (one: Node) => isCall(one) && nameOf(one) === "expect";
  if (isMember(node)) return /^to[A-Z]/.test(nameOf(node)) && [...nodesIn(node)].some(isExpect);
  return isCall(node) && isExpect(node) && node.arguments.length === 1;
}

function isOfConsole(node: Node): boolean {
  return nameOf(rootOf(node)) === "console";
}

function booleanOf(node: Node): boolean | null {
  return node.type === "BooleanLiteral" ? node.value : null;
}

function isSentence(node: Node): boolean {
  if (node.type === "BinaryExpression") return node.operator === "+" && [node.left, node.right].some(isSentence);
  return node.type === "TemplateLiteral" || (node.type === "StringLiteral" && node.value !== "");
}

/** Whether an expression is a string that is never empty. */
function hasText(node: Node): boolean {
  return node.type === "TemplateLiteral" ? node.quasis.some(({ value }) => value.raw !== "") : isSentence(node);
}

function isSuccess(node: Node): boolean {
  if (node.type === "UnaryExpression") return node.operator === "void";
  return node.type === "NullLiteral" || booleanOf(node) === true || ["undefined", "forEach"].includes(nameOf(node));
}

function isTest(node: Node, isFlag: IsFlag): boolean {
  if (node.type === "BinaryExpression") return /^(?:[=!]==?|[<>]=?|in)$/.test(node.operator);
  if (isMember(node)) return isFlag(nameOf(node));
  return node.type === "UnaryExpression" ? node.operator === "!" : isCall(node) && TESTS.includes(nameOf(node));
}
