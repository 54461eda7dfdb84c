/** Finds the code of the machines in a file that also has properties, generators or a simulation. */
import { getBindingIdentifiers, isReferenced, type Node } from "@babel/types";
import { childrenOf, FUNCTIONS, parseSource, type SyntaxNode } from "../../instrumentation/syntax.ts";
import type { PlannedMutant } from "./mutants.ts";
import { importedNamesIn, isType } from "./mutators.ts";

/** A node, followed by all nodes around it, from the innermost to the program. */
type Path = readonly [SyntaxNode, ...SyntaxNode[]];

/**
 * Keeps the mutants that are in the definition of a machine, or in a declaration that such code refers to.
 *
 * @param mutants mutants of one file
 */
export function inMachines(mutants: readonly PlannedMutant[]): readonly PlannedMutant[] {
  if (mutants.length === 0) return [];
  const { path, source } = mutants[0]!.file;
  const code = machineCodeOf(parseSource(path, source).program, source);
  return mutants.filter(({ start, end }) => code.some((node) => node.start <= start && end <= node.end));
}

function machineCodeOf(program: SyntaxNode, source: string): readonly SyntaxNode[] {
  const definers = importedNamesIn(source, ["defineMachine"]);
  const isMachine = (node: SyntaxNode) =>
    node.type === "CallExpression"
      ? ["defineMachine", ...definers].includes(source.slice(node.callee.start, node.callee.end))
      : hasBootAndStep(node);
  const code = new Set<SyntaxNode>();
  const add = (path: Path): void => {
    if (code.has(path[0])) return;
    code.add(path[0]);
    for (const inner of pathsFrom(path)) {
      const declaration = isReference(inner) ? declarationOf(inner) : null;
      if (declaration !== null) add(declaration);
    }
  };
  for (const path of pathsFrom([program])) if (isMachine(path[0])) add(path);
  return [...code];
}

/** Whether an object or a class has the two functions of the machine contract. */
function hasBootAndStep(node: SyntaxNode): boolean {
  if (node.type !== "ObjectExpression" && node.type !== "ClassBody") return false;
  const names = childrenOf(node).map(({ key }) => key?.name);
  return names.includes("boot") && names.includes("step");
}

/** Yields a path, and those of all nodes below it that are not types. */
function* pathsFrom(path: Path): Generator<Path> {
  yield path;
  for (const child of childrenOf(path[0])) if (!isType(child)) yield* pathsFrom([child, ...path]);
}

function isReference(path: Path): boolean {
  const [node, parent, grandparent] = path as readonly unknown[] as readonly Node[];
  return node!.type === "Identifier" && isReferenced(node!, parent!, grandparent);
}

/** Finds the declaration of an identifier. Returns null for a parameter, whose value is not known, and for a global. */
function declarationOf([{ name }, ...outer]: Path): Path | null {
  const declares = (node: SyntaxNode) => name! in getBindingIdentifiers(node as unknown as Node, false, true);
  for (const [i, scope] of outer.entries()) {
    if (FUNCTIONS.has(scope.type) && scope.params.some(declares)) return null;
    const declaration = childrenOf(scope).flatMap(declarationsIn).find(declares);
    if (declaration !== undefined) return [declaration, ...outer.slice(i)];
  }
  return null;
}

function declarationsIn(statement: SyntaxNode): readonly SyntaxNode[] {
  if (statement.declaration) return declarationsIn(statement.declaration);
  if (statement.type === "VariableDeclaration") return statement.declarations;
  return statement.type === "FunctionDeclaration" || statement.type === "ClassDeclaration" ? [statement] : [];
}
