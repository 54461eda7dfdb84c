import { childrenOf, FUNCTIONS, type SyntaxNode } from "../../../../instrumentation/syntax.ts";

/** The names that a pattern, or a declaration, declares. */
export function namesIn(node: SyntaxNode | null | undefined): readonly string[] {
  switch (node?.type) {
    case "Identifier":
      return [node.name!];
    case "FunctionDeclaration":
    case "ClassDeclaration":
    case "VariableDeclarator":
      return namesIn(node.id);
    case "AssignmentPattern":
      return namesIn(node.left);
    case "ObjectProperty":
      return namesIn(node.value as SyntaxNode);
    case "VariableDeclaration":
    case "ObjectPattern":
    case "ArrayPattern":
    case "RestElement":
      return childrenOf(node).flatMap(namesIn);
    default:
      return [];
  }
}

/** The names that `var` declares in a block, outside its functions. */
function hoistedIn(node: SyntaxNode): readonly string[] {
  if (node.type === "VariableDeclaration") return node.kind === "var" ? namesIn(node) : [];
  return /(Statement|Case|Clause|Block)$/.test(node.type) ? childrenOf(node).flatMap(hoistedIn) : [];
}

const declaredAmong = (nodes: readonly SyntaxNode[]) =>
  nodes.filter(({ type }) => type.endsWith("Declaration")).flatMap(namesIn);

/**
 * Returns the names that a node declares for one of its children only, such as a function's parameters. Assumes strict
 * mode.
 */
function scopeOf(node: SyntaxNode, child: SyntaxNode): readonly string[] {
  if (FUNCTIONS.has(node.type)) {
    if (child === node.key) return [];
    return [...namesIn(node.id), ...node.params.flatMap(namesIn), ...(child === node.body ? hoistedIn(child) : [])];
  }
  if (node.type === "CatchClause") return namesIn(node.param);
  if (node.type === "ClassExpression") return namesIn(node.id);
  if (node.type === "SwitchStatement" && child !== node.discriminant)
    return declaredAmong(node.cases.flatMap(childrenOf));
  return [];
}

/** Returns the names that a block or loop declares for all of its children. */
function blockScopeOf(node: SyntaxNode, children: readonly SyntaxNode[]): readonly string[] {
  if (node.type === "StaticBlock") return [...declaredAmong(children), ...hoistedIn(node)];
  return /^(Block|For|ForIn|ForOf)Statement$/.test(node.type) ? declaredAmong(children) : [];
}

/** Returns whether the identifier `child` is a property name or a label, rather than a reference to a variable. */
function isName(parent: SyntaxNode, child: SyntaxNode): boolean {
  if (parent.type === "MetaProperty" || parent.type === "PrivateName" || child === parent.label) return true;
  return (child === parent.key || child === parent.property) && !parent.computed;
}

/**
 * Calls `found` for each reference below `top` to one of the module-level variables in `names`, unless an inner
 * variable shadows it.
 *
 * @param found receives the identifier and its ancestor nodes, the innermost last
 */
export function findReferences(
  top: SyntaxNode,
  names: ReadonlySet<string>,
  found: (identifier: SyntaxNode, around: readonly SyntaxNode[]) => void,
): void {
  const around: SyntaxNode[] = [];
  const without = (visible: ReadonlySet<string>, hidden: readonly string[]) =>
    hidden.some((name) => visible.has(name)) ? new Set([...visible].filter((name) => !hidden.includes(name))) : visible;

  function visit(node: SyntaxNode, visible: ReadonlySet<string>): void {
    if (node.type === "Identifier") {
      if (visible.has(node.name!)) found(node, around);
      return;
    }
    const children = childrenOf(node);
    const inside = without(visible, blockScopeOf(node, children));
    around.push(node);
    for (const child of children) if (!isName(node, child)) visit(child, without(inside, scopeOf(node, child)));
    around.pop();
  }

  if (names.size > 0) visit(top, names);
}
