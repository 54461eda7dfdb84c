/**
 * The mutators, which create mutants. They are named after Stryker's mutators where it has an equivalent. Stryker's own
 * instrumenter is not used, because it needs all of Babel.
 */
import { PROPERTY_FUNCTIONS } from "../../engine/checkers/property.ts";
import { childrenOf, FUNCTIONS, idOf, LOOPS, type SyntaxNode } from "../../instrumentation/syntax.ts";

/** A Babel syntax node, with the additional fields that mutators read. */
interface Node extends SyntaxNode {
  readonly elements: readonly unknown[];
  readonly operator: string;
  readonly properties: readonly Node[];
}

export interface Mutation {
  readonly mutator: string;
  /** The node that is replaced. */
  readonly node: SyntaxNode;
  readonly replacement: string;
  /** The name of the top-level declaration that contains the mutation. */
  readonly scope: string;
  /** The innermost function around the mutation, and the statement, condition or initial value that contains it. */
  readonly within: { readonly function: SyntaxNode; readonly clause: SyntaxNode };
}

type Change = readonly [mutator: string, replacement: string];

const OPERATORS: Readonly<Record<string, readonly [mutator: string, ...replacements: string[]]>> = {
  "<": ["EqualityOperator", "<=", ">="],
  "<=": ["EqualityOperator", "<", ">"],
  ">": ["EqualityOperator", ">=", "<="],
  ">=": ["EqualityOperator", ">", "<"],
  "===": ["EqualityOperator", "!=="],
  "!==": ["EqualityOperator", "==="],
  "==": ["EqualityOperator", "!="],
  "!=": ["EqualityOperator", "=="],
  "&&": ["LogicalOperator", "||"],
  "||": ["LogicalOperator", "&&"],
  "+": ["ArithmeticOperator", "-"],
  "-": ["ArithmeticOperator", "+"],
  "*": ["ArithmeticOperator", "/"],
  "/": ["ArithmeticOperator", "*"],
  "+=": ["AssignmentOperator", "-="],
  "-=": ["AssignmentOperator", "+="],
  "??=": ["AssignmentOperator", "="],
};

const OPPOSITE_METHODS = new Map(
  [
    ["some", "every"],
    ["min", "max"],
    ["floor", "ceil"],
    ["find", "findLast"],
    ["startsWith", "endsWith"],
  ].flatMap(([a, b]) => [[a!, b!] as const, [b!, a!] as const]),
);
/** The methods whose call a mutant may remove, leaving only the receiver. */
const REMOVABLE_METHODS = new Set(["filter", "slice", "sort", "toSorted", "reverse", "toReversed"]);

/** The kinds of property, and their functions. The others count only if imported, since a machine may have its own `inFlight`. */
const PROPERTY_MAKERS = ["always", "eventually", "sometimes"];
const SEATRIAL_IMPORT = /\bimport\s*(?:\{([^}]*)\}|\*\s*as\s+(\S+))\s*from\s*["']seatrial["'/]/g;
/** The names of calls that only check or report, and are not part of a machine's behaviour. */
const OBSERVERS = new Set(["note", "assert", "invariant", "unreachable", "console", ...PROPERTY_MAKERS]);

const DEFINES_PROPERTIES = new RegExp(
  `(?<![.\\w])(?:simulate|${PROPERTY_MAKERS.join("|")})(?:<.*>)?\\(|\\bkind: ["'](?:${PROPERTY_MAKERS.join("|")})["']`,
);

/** Whether a source file defines a simulation or a property. */
export function definesProperties(source: string): boolean {
  return (
    DEFINES_PROPERTIES.test(source) || importedNamesIn(source, PROPERTY_FUNCTIONS).some((name) => source.includes(name))
  );
}

/** Returns the names by which a file can call these exports of seatrial. */
export function importedNamesIn(source: string, exports: readonly string[]): readonly string[] {
  return [...source.matchAll(SEATRIAL_IMPORT)].flatMap(([, list, namespace]) => {
    if (list === undefined) return exports.map((name) => `${namespace}.${name}`);
    const imports = [...list.matchAll(/(\w+)(?:\s+as\s+([\w$]+))?/g)];
    return imports.filter(([, name]) => exports.includes(name!)).map(([, name, alias]) => alias ?? name!);
  });
}

const CLAUSE_PARENT = /Statement$|^SwitchCase$|^VariableDeclarator$/;

/** All mutations of the code in the functions of a program, in the order of the source. */
export function mutationsOf(program: SyntaxNode, source: string): readonly Mutation[] {
  const mutations: Mutation[] = [];
  const makers = importedNamesIn(source, PROPERTY_FUNCTIONS);
  const isProperty = ({ type, callee }: Node) =>
    type === "CallExpression" && makers.includes(source.slice(callee.start, callee.end));
  const visit = (node: Node, parent: Node, scope: string, outer: Mutation["within"], inCondition: boolean): void => {
    if (isType(node) || isObserver(node) || isProperty(node)) return;
    const isCondition = parent.test === node ? parent.type !== "SwitchCase" : inCondition && isBooleanOperator(parent);
    const within = FUNCTIONS.has(parent.type)
      ? { function: parent, clause: node }
      : { ...outer, ...(CLAUSE_PARENT.test(parent.type) && { clause: node }) };
    if (within.function !== program) {
      const changes = [...constantsFor(node, parent, isCondition), ...changesOf(node, parent, source)];
      for (const [mutator, replacement] of changes) mutations.push({ mutator, node, replacement, scope, within });
    }
    const inner = scope === "" ? (idOf(node)?.name ?? "") : scope;
    for (const child of childrenOf(node)) visit(child as Node, node, inner, within, isCondition);
  };
  visit(program as Node, program as Node, "", { function: program, clause: program }, false);
  return mutations;
}

/**
 * Returns the mutations that replace a condition by `true` or `false`. Skips redundant ones: in `a && b`, `false` for
 * `a` equals `false` for the whole expression.
 */
function constantsFor(node: Node, parent: Node, isCondition: boolean): readonly Change[] {
  const constants = (...values: readonly boolean[]) =>
    values.map((value): Change => ["ConditionalExpression", String(value)]);
  if (node.type === "BooleanLiteral" || isNegation(parent) || !(isCondition || isBoolean(node))) return [];
  if (LOOPS.has(parent.type)) return constants(false);
  if (!isAndOr(parent)) return constants(true, false);
  return isAndOr(node) && node.operator === parent.operator ? [] : constants(parent.operator === "&&");
}

function changesOf(node: Node, parent: Node, source: string): readonly Change[] {
  const textOf = ({ start, end }: SyntaxNode) => source.slice(start, end);
  switch (node.type) {
    case "BinaryExpression":
    case "LogicalExpression":
    case "AssignmentExpression":
      return isText(node) ? [] : operatorChanges(node, source);
    case "UpdateExpression":
      return [["UpdateOperator", textOf(node).replace(/^(\+\+|--)|(\+\+|--)$/, node.operator === "++" ? "--" : "++")]];
    case "UnaryExpression":
      return isNegation(node) ? [["BooleanLiteral", textOf(node).slice(1)]] : [];
    case "BooleanLiteral":
      return [["BooleanLiteral", String(!node.value)]];
    case "ArrayExpression":
      // Emptying the array in `for (const x of [a, b])` or a list of effects is useful, but emptying a destructured
      // pair only causes a crash.
      return node.elements.length > 0 && parent.id?.type !== "ArrayPattern" ? [["ArrayDeclaration", "[]"]] : [];
    case "CallExpression":
    case "OptionalCallExpression":
      return methodChanges(node, source);
    case "ExpressionStatement":
      return node.expression.callee?.type === "Super" ? [] : [["StatementRemoval", "{}"]];
    case "ObjectProperty": {
      // Remove only fields after a spread: `{ ...state, votedFor }` is how a pure machine assigns a value.
      const isUpdate = parent.properties.some(({ type, start }) => type === "SpreadElement" && start < node.start);
      return isUpdate ? [["FieldRemoval", "...{}"]] : [];
    }
    default:
      return [];
  }
}

function operatorChanges({ start, end, left, right, operator }: Node, source: string): readonly Change[] {
  const [mutator, ...replacements] = OPERATORS[operator] ?? [""];
  const between = source.slice(left.end, right.start);
  const at =
    left.end + between.replace(/\/\*[\s\S]*?\*\/|\/\/.*/g, (text) => " ".repeat(text.length)).indexOf(operator);
  return replacements.map((other) => [
    mutator,
    source.slice(start, at) + other + source.slice(at + operator.length, end),
  ]);
}

function methodChanges({ start, end, callee }: Node, source: string): readonly Change[] {
  const { property } = callee;
  if (property?.name === undefined || callee.computed === true) return [];
  const before = source.slice(start, property.start);
  const opposite = OPPOSITE_METHODS.get(property.name);
  if (opposite !== undefined) return [["MethodExpression", before + opposite + source.slice(property.end, end)]];
  if (!REMOVABLE_METHODS.has(property.name)) return [];
  const receiver = before.replace(/\s*\??\.\s*$/, "");
  // If a line comment precedes the dot, keep the line break that ends it.
  return [["MethodExpression", /\/\/.*$/.test(receiver) ? `${receiver}\n` : receiver]];
}

function isType({ type, declare }: SyntaxNode): boolean {
  const hasCode = /^TS(As|Satisfies|NonNull|Instantiation)Expression$|^TS(TypeAssertion|Module|ParameterProperty)/;
  return declare === true || (type.startsWith("TS") && !hasCode.test(type));
}

/**
 * Returns whether a piece of code only throws, asserts, records a rule for coverage or defines a property. Such code is
 * not mutated, because no property could notice its absence.
 */
function isObserver(node: SyntaxNode): boolean {
  switch (node.type) {
    case "ThrowStatement":
      return true;
    case "ExpressionStatement":
      return isObserver(node.expression);
    case "BlockStatement":
      return childrenOf(node).length > 0 && childrenOf(node).every(isObserver);
    case "IfStatement":
      return isObserver(node.consequent) && (node.alternate === null || isObserver(node.alternate));
    case "CallExpression": {
      const { callee, arguments: values } = node;
      if (callee.property?.name === "push") return values.length > 0 && values.every(isObserver);
      return [callee, callee.object, callee.property].some((part) => OBSERVERS.has(part?.name ?? ""));
    }
    case "MemberExpression":
      return node.object.name === "note";
    case "ObjectProperty":
      return node.key?.name === "properties" && (node.value as SyntaxNode).type === "ArrayExpression";
    default:
      return false;
  }
}

function isAndOr({ type, operator }: Node): boolean {
  return type === "LogicalExpression" && operator !== "??";
}

function isNegation({ type, operator }: Node): boolean {
  return type === "UnaryExpression" && operator === "!";
}

function isBooleanOperator(node: Node): boolean {
  return isAndOr(node) || isNegation(node);
}

/** Whether the syntax shows that a value is a boolean. */
function isBoolean(node: Node): boolean {
  if (isAndOr(node)) return isBoolean(node.right as Node);
  return isNegation(node) || (node.type === "BinaryExpression" && OPERATORS[node.operator]?.[0] === "EqualityOperator");
}

/** Whether the syntax shows that a value is a string. Replacing its `+` by `-` would only give NaN. */
function isText(node: Node): boolean {
  if (node.type === "StringLiteral" || node.type === "TemplateLiteral") return true;
  const isSum = node.type !== "UnaryExpression" && (node.operator === "+" || node.operator === "+=");
  return isSum && (isText(node.left as Node) || isText(node.right as Node));
}
