/** Divides a source into its functions and values, and those into statements, so that two versions can be compared. */
import {
  childrenOf,
  FUNCTIONS,
  idOf,
  lastNameOf,
  lineOf,
  parseSource,
  type SyntaxNode,
} from "../../../instrumentation/syntax.ts";
import { ignoredLinesOf } from "../../coverage/instrument.ts";
import { argumentsOf, isLogicalAssignment, type Span } from "../../coverage/probes.ts";

/** A named function, or a top-level declaration or statement without the functions in it. */
export interface CodeUnit {
  /** An `effect` is a top-level statement that declares no name. */
  readonly kind: "function" | "value" | "import" | "effect";
  /** The name with those of the enclosing functions and objects, such as `machine.receive.vote`. */
  readonly name: string;
  readonly line: number;
  /** The code without its layout, comments and types, and without that of the units in it. */
  readonly outline: string;
  /** The function, and the anonymous ones in it. They may be called after it has returned. */
  readonly functions: SyntaxNode[];
  readonly statements: Statement[];
  /** The name that an import has in the other module. */
  readonly imported?: string;
}

/** A statement, the body of an arrow function, or a conditional part of an expression that may have an effect. */
export interface Statement {
  readonly line: number;
  /** The outline without the statements in it. */
  readonly outline: string;
  /** Absent in Go, where each line counts as a statement. */
  readonly span?: Span;
}

export interface CodeUnits {
  readonly units: readonly CodeUnit[];
  /** The specifiers of the modules that the file imports or re-exports. */
  readonly imports: readonly string[];
  /** The names in the code, as `a` if the file declares it, `a:` for a key, and `.a` for a member. */
  readonly names: readonly string[];
}

/** Matches a name in an outline. */
export const NAME = /(?<="name":")[^"]+/g;

const IGNORED_FIELDS = new Set([
  ...["start", "end", "loc", "range", "extra", "shorthand", "accessibility", "readonly", "implements"],
  ...["typeAnnotation", "returnType", "typeParameters", "typeArguments", "superTypeArguments"],
]);
const TYPE_WRAPPERS = /^TS(?:(?:As|Satisfies|NonNull|Instantiation)Expression|TypeAssertion)$/;
const TYPE_DECLARATIONS = /^TS(?:InterfaceDeclaration|TypeAliasDeclaration|DeclareFunction|DeclareMethod)$/;
const EFFECT = /^(?:(?:Optional)?Call|Import|New|TaggedTemplate|Assignment|Update|Await|Yield)Expression$/;
const CLASS_PROPERTY = /^Class(?:Private)?Property$/;

/** @throws SyntaxError */
export function codeUnitsOf(path: string, source: string): CodeUnits {
  if (path.endsWith(".go")) return unitsOfGo(source);
  if (path.endsWith(".json")) return asOneUnit(JSON.stringify(JSON.parse(source)), [], []);
  const { program } = parseSource(path, source);
  const units: CodeUnit[] = [];
  const names: string[] = [];
  const visit = (node: SyntaxNode, parent: SyntaxNode, outer: readonly string[], enclosing: CodeUnit): void => {
    const own = nameOf(node);
    const path = own === null ? outer : [...outer, own];
    if (node.type === "Identifier") names.push(markedName(node, parent));
    if (isStatement(node, parent)) enclosing.statements.push(statementOf(node));
    let unit = enclosing;
    if (FUNCTIONS.has(node.type)) {
      const isNamed = isNamedFunction(node, parent);
      const name = !isNamed && (path.length === 0 || titleOf(parent) !== null) ? labelOf(parent) : path.join(".");
      if (isNamed || enclosing.kind !== "function") {
        unit = unitOf("function", name, node);
        units.push(unit);
      }
      unit.functions.push(node);
    }
    for (const child of childrenOf(node)) visit(child, node, path, unit);
  };
  const topLevel = childrenOf(program).filter((node) => !isTypeOnly(node) && !isTypeOnly(node.declaration));
  for (const node of topLevel.flatMap((statement) => partsOf(statement.declaration ?? statement))) {
    const name = nameOf(node);
    const label = node.type.startsWith("Export") ? "an export" : labelOf(node.expression ?? node);
    units.push(unitOf(name === null ? "effect" : "value", name ?? label, node));
    visit(node, program, [], units.at(-1)!);
  }
  const imported = topLevel.flatMap(importsOf);
  return {
    units: [...imported, ...units],
    imports: topLevel.flatMap(({ source }) => (source ? String(source.value) : [])),
    names: names.filter((name) => !(name in globalThis) && !imported.some((unit) => unit.name === name)),
  };
}

/**
 * Returns the code of a node without its layout, comments and types.
 *
 * @param replace gets each value in the tree with the node around it, and returns what stands for it
 */
export function outlineOf(
  root: SyntaxNode,
  replace: (node: SyntaxNode, parent: SyntaxNode) => unknown = (node) => node,
): string {
  const holders = new Map<unknown, SyntaxNode>();
  return JSON.stringify(root, function (this: SyntaxNode, key, value) {
    if (IGNORED_FIELDS.has(key)) return undefined;
    if (typeof value === "bigint") return String(value);
    if (!Array.isArray(value)) return replace(withoutTypes(value), holders.get(this) ?? this);
    const items = value.filter((one) => !isTypeOnly(one));
    holders.set(items, this);
    return items;
  });
}

function unitOf(kind: CodeUnit["kind"], name: string, root: SyntaxNode): CodeUnit {
  const isOtherUnit = (node: SyntaxNode, parent: SyntaxNode) =>
    FUNCTIONS.has(node?.type) && (kind !== "function" || (node !== root && isNamedFunction(node, parent)));
  const outline = outlineOf(root, (node, parent) => (isOtherUnit(node, parent) ? `function ${nameOf(node)}` : node));
  return { kind, name, line: lineOf(root), outline, functions: [], statements: [] };
}

function partsOf(statement: SyntaxNode): readonly SyntaxNode[] {
  if (statement.type === "ImportDeclaration" && statement.specifiers!.length > 0) return [];
  return statement.declarations ?? [statement];
}

function importsOf({ type, specifiers, source }: SyntaxNode): readonly CodeUnit[] {
  const values = type === "ImportDeclaration" ? specifiers!.filter((one) => !isTypeOnly(one)) : [];
  return values.map((one) => ({
    ...unitOf("import", one.local.name!, one),
    outline: `${outlineOf(one)} from ${source!.value}`,
    imported: one.imported?.name ?? one.local.name!,
  }));
}

function isNamedFunction(node: SyntaxNode, parent: SyntaxNode): boolean {
  return (nameOf(node) ?? nameOf(parent)) !== null;
}

function isStatement(node: SyntaxNode, parent: SyntaxNode): boolean {
  if (node.type === "BlockStatement") return false;
  if (FUNCTIONS.has(parent.type)) return node === parent.body;
  if (isArm(node, parent)) return isLogicalAssignment(parent) || mayHaveEffect(node);
  if (parent.type === "Program" || node.type === "OptionalCallExpression") return true;
  return /^(?!TS).*(?:Statement|Declaration)$/.test(node.type) || CLASS_PROPERTY.test(node.type);
}

/** Whether a node is an arm of `?:`, an operand of `&&`, `||` or `??`, a default value, or a key after `?.`. */
function isArm(node: SyntaxNode, parent: SyntaxNode): boolean {
  if (parent.type === "ConditionalExpression") return node !== parent.test;
  if (parent.type === "LogicalExpression") return node.type !== "LogicalExpression";
  if (parent.type === "OptionalMemberExpression") return node === parent.property;
  return (parent.type === "AssignmentPattern" || isLogicalAssignment(parent)) && node === parent.right;
}

function mayHaveEffect(node: SyntaxNode): boolean {
  return EFFECT.test(node.type) || node.operator === "delete" || childrenOf(node).some(mayHaveEffect);
}

function statementOf(root: SyntaxNode): Statement {
  const isInner = (node: SyntaxNode, parent: SyntaxNode) =>
    node !== root && node?.type !== undefined && (node.type === "BlockStatement" || isStatement(node, parent));
  // The counter of a class property is in its value, and that of an optional call in its arguments.
  const counted = (CLASS_PROPERTY.test(root.type) && (root.value as SyntaxNode | null)) || root;
  const span = root.type === "OptionalCallExpression" ? argumentsOf(root) : { start: counted.start, end: counted.end };
  return {
    line: lineOf(counted),
    outline: outlineOf(root, (node, parent) => (isInner(node, parent) ? "" : node)),
    span,
  };
}

function markedName(node: SyntaxNode, { computed, key, property, object }: SyntaxNode): string {
  if (node === key && !computed) return `${node.name}:`;
  return node === property && !computed && object?.type !== "ThisExpression" ? `.${node.name}` : node.name!;
}

function unitsOfGo(source: string): CodeUnits {
  const texts = source.split("\n");
  const comments = [...source.matchAll(/\/[/*](\s*[cv]8 ignore .*)/g)].map(({ 1: value, index: start }) => {
    const earlier = source.slice(0, start).split("\n");
    return { value: value!, start, loc: { start: { line: earlier.length, column: earlier.at(-1)!.length } } };
  });
  const ignored = ignoredLinesOf(source, { comments, lastLine: texts.length });
  const names: string[] = [];
  const statements = texts.flatMap((text, i) => {
    const code = text.replace(/("(?:\\.|[^"\\])*"|\.?[\p{L}_][\p{L}\d_]*)|\/\/.*|\s+/gu, (_, token = "") => {
      if (token === "" || token.startsWith('"')) return token;
      names.push(token);
      return token.replace(/[^.]+/, '"name":"$&"');
    });
    return /^[{}(),]*$/.test(code) || ignored.has(i + 1) ? [] : { line: i + 1, outline: code };
  });
  return asOneUnit(source, statements, names);
}

function asOneUnit(outline: string, statements: Statement[], names: readonly string[]): CodeUnits {
  return {
    units: [{ kind: "value", name: "the data", line: 1, outline, functions: [], statements }],
    imports: [],
    names,
  };
}

/** Returns the name that a node declares, or that it gives to its value. */
function nameOf(node: SyntaxNode): string | null {
  return lastNameOf(node.type === "AssignmentExpression" ? node.left : (idOf(node) ?? node.key)) ?? null;
}

/** Names code without a name of its own by its call, as in `always("one leader")`. */
function labelOf(node: SyntaxNode): string {
  if (node.type === "ImportExpression") return "import(…)";
  if (node.type !== "CallExpression") return "unnamed code";
  return `${(node.callee.property ?? node.callee).name ?? ""}(${titleOf(node) ?? "…"})`;
}

/** Returns the first argument of a call if it is a string literal. */
function titleOf(node: SyntaxNode): string | null {
  const first = node.type === "CallExpression" ? node.arguments[0] : undefined;
  return first?.type === "StringLiteral" ? JSON.stringify(first.value) : null;
}

function withoutTypes(node: SyntaxNode): SyntaxNode {
  return TYPE_WRAPPERS.test(node?.type ?? "") ? withoutTypes(node.expression) : node;
}

function isTypeOnly(node: (SyntaxNode & { importKind?: string; exportKind?: string }) | null | undefined): boolean {
  if (node === null || node === undefined) return false;
  return node.declare === true || (node.importKind ?? node.exportKind) === "type" || TYPE_DECLARATIONS.test(node.type);
}
