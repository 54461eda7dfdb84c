/** Follows the names in a project's modules to their declarations, also through imports. */
import { readFileSync } from "node:fs";
import { PROPERTY_FUNCTIONS } from "../../../engine/checkers/property.ts";
import { childrenOf, FUNCTIONS, idOf, type SyntaxNode } from "../../../instrumentation/syntax.ts";
import { namesIn } from "../../bugs/updating/names.ts";
import { type ProjectCode, traceProject } from "../../loader/imports.ts";
import { isSimulationFile } from "../../loader/simulation-file.ts";
import { SCRIPT } from "../revision/changes.ts";
import { outlineOf } from "./code-units.ts";

export interface Module {
  readonly file: string;
  /** The top-level statements. A file that is no script, or cannot be parsed, has one with its whole text. */
  readonly statements: readonly SyntaxNode[];
  /** Maps the offset of each variable to the offset of its declaration. */
  readonly declaredAt: ReadonlyMap<number, number | undefined>;
  /** The nodes that declare names, each with the module that an import comes from. Inner nodes come last. */
  readonly declarations: readonly { readonly id: SyntaxNode; readonly node: SyntaxNode; readonly from?: string }[];
}

/** A part of a module. */
export interface Piece {
  readonly module: Module;
  readonly node: SyntaxNode;
}

/** What a variable stands for. A name of a package has no pieces, and a parameter has none either. */
interface Binding {
  readonly key: string;
  readonly pieces: readonly Piece[];
  readonly isOfPackage?: true;
}

/** Matches the callee of a call that creates a property. */
export const PROPERTY = new RegExp(`^(${PROPERTY_FUNCTIONS.join("|")}) from seatrial\\b`);

/** Parses the files of some simulations, and all files that they import. */
export async function readProject(simulations: readonly string[]) {
  const { entries, files, imports } = await traceProject(simulations);
  const modules = files.map((file) => moduleOf(file, readFileSync(file, "utf8")));
  const named = entries.filter(isSimulationFile).flatMap((file) => [...(imports.get(file)?.values() ?? [])]);
  return {
    modules,
    declarations: new Declarations(modules, imports),
    entries: modules.filter(({ file }) => entries.includes(file)),
    /** The modules that YAML files name. */
    ofYaml: modules.filter(({ file }) => named.includes(file)),
  };
}

export class Declarations {
  readonly #modules: ReadonlyMap<string, Module>;
  readonly #imports: ProjectCode["imports"];

  constructor(modules: readonly Module[], imports: ProjectCode["imports"] = new Map()) {
    this.#imports = imports;
    this.#modules = new Map(modules.map((module) => [module.file, module]));
  }

  /**
   * Returns the nodes that some pieces refer to, directly or not, and a text of them all. That text does not depend on
   * layout, comments, types, the names of variables, or the files that hold the declarations.
   *
   * @param skipped nodes that count as absent
   */
  follow(roots: readonly Piece[], skipped: ReadonlySet<SyntaxNode> = new Set()) {
    const found = new Map(roots.map(({ module, node }) => [node, module]));
    const numbers = new Map<string, number>();
    const labelOf = ({ key, pieces, isOfPackage }: Binding) => {
      for (const { module, node } of pieces) found.set(node, module);
      const number = numbers.getOrInsert(key, numbers.size);
      return isOfPackage ? key : number;
    };
    const texts: string[] = [];
    // Iterating over a Map also visits the entries that the loop adds.
    for (const [root, module] of found)
      texts.push(
        outlineOf(root, (node) => {
          if (skipped.has(node)) return null;
          // The key of `{ a }` has the offset of the variable.
          if (node?.shorthand) return { ...node, key: { type: "Identifier", name: node.key!.name } };
          const binding = this.bindingOf(module, node);
          return binding === undefined ? node : labelOf(binding);
        }),
      );
    return { nodes: found, text: texts.join("\n") };
  }

  /** Returns what a variable stands for, or the module that a string imports. */
  bindingOf(module: Module, node: SyntaxNode | null): Binding | undefined {
    const isMember = node?.type === "MemberExpression" && !node.computed;
    const namespace = isMember ? this.bindingOf(module, node.object) : undefined;
    if (namespace?.isOfPackage && namespace.key.startsWith("* "))
      return { ...namespace, key: node!.property!.name + namespace.key.slice(1) };
    const imported = node?.type === "StringLiteral" && this.importedBy(module, String(node.value));
    if (imported) return wholeOf(imported);
    const offset = node?.type === "Identifier" ? module.declaredAt.get(node.start) : undefined;
    if (offset === undefined) return undefined;
    const declaration = module.declarations.findLast(({ id }) => id.start <= offset && offset < id.end);
    const key = `${module.file}:${offset}`;
    if (declaration === undefined) return { key, pieces: [] };
    const { node: own, from } = declaration;
    if (from === undefined) return { key, pieces: [{ module, node: own }] };
    return this.#imported(module, from, own.type === "ImportDefaultSpecifier" ? "default" : own.imported?.name);
  }

  /** Returns the key of the function that a piece calls, such as `simulate from seatrial`, or an empty text. */
  calleeOf({ module, node }: Piece): string {
    return (node.type === "CallExpression" && this.bindingOf(module, node.callee)?.key) || "";
  }

  /** Returns the fields of the objects that a call gets, also through variables and the results of functions. */
  optionsOf({ module, node }: Piece): readonly Piece[] {
    const visited = new Set<SyntaxNode>();
    return node.arguments.flatMap((argument) => this.#fieldsOf({ module, node: argument }, visited));
  }

  #fieldsOf({ module, node }: Piece, visited: Set<SyntaxNode>): readonly Piece[] {
    if (visited.has(node)) return [];
    visited.add(node);
    const from = (pieces: readonly Piece[]) => pieces.flatMap((piece) => this.#fieldsOf(piece, visited));
    const inner = (nodes: readonly (SyntaxNode | null | undefined)[]) =>
      from(nodes.flatMap((one) => (one ? { module, node: one } : [])));
    const children = childrenOf(node);
    switch (node.type) {
      case "Identifier":
        return from(this.bindingOf(module, node)?.pieces ?? []);
      case "ObjectExpression":
        return children.flatMap((field) =>
          field.type === "SpreadElement" ? inner(childrenOf(field)) : { module, node: field },
        );
      case "BlockStatement":
        return inner(children.filter(({ type }) => type === "ReturnStatement").flatMap(childrenOf));
      case "VariableDeclarator":
        return node.id!.type === "Identifier" ? inner([node.init]) : [];
      case "CallExpression":
        return inner([node.callee]);
      default:
        return inner([FUNCTIONS.has(node.type) ? node.body : node.expression]);
    }
  }

  importedBy({ file }: Module, specifier: string): Module | undefined {
    return this.#modules.get(this.#imports.get(file)?.get(specifier) ?? "");
  }

  #imported(importer: Module, specifier: string, name = "*"): Binding {
    const module = this.importedBy(importer, specifier);
    if (module === undefined) return { key: `${name} from ${specifier}`, pieces: [], isOfPackage: true };
    return this.#exported(module, name, new Set()) ?? wholeOf(module);
  }

  #exported(module: Module, name: string, visited: Set<Module>): Binding | undefined {
    if (visited.has(module)) return undefined;
    visited.add(module);
    for (const { type, declaration, specifiers = [], source } of module.statements) {
      if (type === "ExportDefaultDeclaration" && name === "default")
        return { key: `default of ${module.file}`, pieces: [{ module, node: declaration! }] };
      if (type !== "ExportNamedDeclaration") continue;
      const id = (declaration?.declarations ?? [declaration]).find((one) => one?.id?.name === name)?.id;
      const local = id ?? specifiers.find(({ exported }) => exported.name === name)?.local;
      if (local)
        return source ? this.#imported(module, String(source.value), local.name) : this.bindingOf(module, local);
    }
    const others = module.statements.flatMap(({ type, source }) =>
      type === "ExportAllDeclaration" ? (this.importedBy(module, String(source!.value)) ?? []) : [],
    );
    return others.map((other) => this.#exported(other, name, visited)).find(Boolean);
  }
}

/** Returns the parts of some top-level statements that do something, or have a value. */
export function piecesOf(module: Module, statements = module.statements): readonly Piece[] {
  return statements.flatMap((statement) => {
    const node = statement.declaration ?? statement;
    if (node.type === "ImportDeclaration" && node.specifiers!.length > 0) return [];
    if (/^(?:Export|TSInterface|TSTypeAlias)/.test(node.type)) return [];
    return (node.declarations ?? [node]).map((one) => ({ module, node: one }));
  });
}

/** Returns a piece and all pieces within it. */
export function within({ module, node }: Piece): readonly Piece[] {
  return nodesIn(node).map((inner) => ({ module, node: inner }));
}

export function contains(outer: Piece, inner: Piece): boolean {
  return outer.module === inner.module && outer.node.start <= inner.node.start && inner.node.end <= outer.node.end;
}

function nodesIn(node: SyntaxNode): readonly SyntaxNode[] {
  return [node, ...childrenOf(node).flatMap(nodesIn)];
}

export function keyOf({ key, computed }: SyntaxNode): string {
  return computed ? "" : String(key?.name ?? key?.value);
}

function wholeOf(module: Module): Binding {
  return { key: module.file, pieces: module.statements.map((node) => ({ module, node })) };
}

export function moduleOf(file: string, source: string): Module {
  try {
    if (SCRIPT.test(file)) {
      const { statements, names } = namesIn(source, file);
      const nodes = statements.map(({ node }) => node);
      const variables = names.filter(({ kind }) => kind === "variable");
      const declaredAt = new Map(variables.map((name) => [name.start, name.declaredAt]));
      return { file, statements: nodes, declaredAt, declarations: nodes.flatMap(nodesIn).flatMap(declarationsBy) };
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  const value = source.replaceAll("\r\n", "\n");
  return { file, statements: [{ type: "Text", value } as SyntaxNode], declaredAt: new Map(), declarations: [] };
}

function declarationsBy(node: SyntaxNode): Module["declarations"] {
  if (node.type === "ImportDeclaration")
    return node.specifiers!.map((one) => ({ id: one.local, node: one, from: String(node.source!.value) }));
  return node.id && /Declara(?:tor|tion)$/.test(node.type) ? [{ id: idOf(node)!, node }] : [];
}
