// The project's own files that a program imports, parsed, and the packages that they import.
import { readFileSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname } from "node:path";
import { type ParserPlugin, parse } from "@babel/parser";
import type { Node, Program } from "@babel/types";
import { build, type PluginBuild } from "esbuild";
import { childrenOf, type SyntaxNode } from "../instrumentation/syntax.ts";
import { aliasedPaths } from "../programs/sandbox/node/modules/aliases.ts";
import { relative, resolve } from "./paths.ts";
import type { Project } from "./project.ts";

export interface Source {
  /** The path of the source file, relative to the project. */
  readonly path: string;
  readonly text: string;
  readonly tree: Program;
  /** The paths of the project's own files, by the specifiers that import them. */
  readonly imports: ReadonlyMap<string, string>;
}

export interface Sources {
  /** The program's source files, by path. The first one is the main file. */
  readonly files: ReadonlyMap<string, Source>;
  /** The imported packages and built-in Node modules, each with the first file that imports it. */
  readonly packages: ReadonlyMap<string, string>;
  /** The relative imports that resolve to no file, each with the first file that imports it. */
  readonly missing: ReadonlyMap<string, string>;
}

export const childNodes = (node: Node) => childrenOf(node as unknown as SyntaxNode) as unknown as readonly Node[];

/** Calls `visit` with each node and its ancestors, the nearest first. */
export function walk(
  node: Node,
  visit: (node: Node, above: readonly Node[]) => void,
  above: readonly Node[] = [],
): void {
  visit(node, above);
  const path = [node, ...above.slice(0, 3)];
  for (const child of childNodes(node)) walk(child, visit, path);
}

export const textOf = ({ text }: Source, node: Node | null | undefined): string =>
  node ? text.slice(node.start!, node.end!) : "";

/** Returns the name of an identifier or the value of a string literal. Returns an empty string for any other node. */
export const nameIn = (node: Node | null | undefined): string =>
  node?.type === "Identifier" ? node.name : node?.type === "StringLiteral" ? node.value : "";

/**
 * Parses a source file into a syntax tree.
 *
 * @throws Error with the file and line that cannot be parsed
 */
function parseFile(path: string, text: string): Program {
  const plugins: ParserPlugin[] = [/\.[cm]?tsx?$/.test(path) ? "typescript" : "jsx", "decorators-legacy"];
  if (path.endsWith(".tsx")) plugins.push("jsx");
  try {
    return parse(text, { sourceType: "unambiguous", errorRecovery: true, attachComment: false, plugins }).program;
  } catch (error) {
    const { message, loc } = error as SyntaxError & { readonly loc?: { line: number; column: number } };
    throw new Error(`${path}:${loc?.line ?? 1}:${loc?.column ?? 0}: ${message.replace(/ \(\d+:\d+\)$/, "")}`);
  }
}

/** Returns the import specifiers in a file, each with whether it is needed at run time rather than only for types. */
function specifiersIn(tree: Program): ReadonlyMap<string, boolean> {
  const found = new Map<string, boolean>();
  const add = (node: Node | null | undefined, isNeeded = true) => {
    if (node?.type === "StringLiteral") found.set(node.value, isNeeded || found.get(node.value) === true);
  };
  walk(tree, (node) => {
    if (node.type === "ImportDeclaration") add(node.source, node.importKind !== "type");
    else if (node.type === "ExportAllDeclaration" || node.type === "ExportNamedDeclaration")
      add(node.source, node.exportKind !== "type");
    else if (node.type === "TSExternalModuleReference") add(node.expression);
    else if (node.type === "ImportExpression") add(node.source);
    else if (node.type === "CallExpression" && nameIn(node.callee) === "require") add(node.arguments[0]);
  });
  return found;
}

const packageOf = (specifier: string) => /^(?:node:)?((?:@[^/]+\/)?[^/]*)/.exec(specifier)![1]!;
const isCode = (path: string) => /(\.[cm]?[jt]sx?|\/[^./]+)$/.test(path);

async function collect(project: Project, entries: readonly string[], resolver: PluginBuild): Promise<Sources> {
  const root = realpathSync(project.root);
  const files = new Map<string, Source>();
  const packages = new Map<string, string>();
  const missing = new Map<string, string>();
  const waiting = new Set(entries);
  for (const path of waiting) {
    const text = readFileSync(resolve(root, path), "utf8");
    const tree = parseFile(path, text);
    const imports = new Map<string, string>();
    files.set(path, { path, text, tree, imports });
    for (const [specifier, isNeeded] of specifiersIn(tree)) {
      const from = { kind: "import-statement", resolveDir: dirname(resolve(root, path)) } as const;
      let found = "";
      for (const name of isBuiltin(specifier) ? [] : [specifier, ...aliasedPaths(specifier, resolve(root, path))])
        found ||= (await resolver.resolve(name, from)).path;
      // Skip packages and generated code. The output of `prisma generate` is large, and contains none of the service's
      // own code.
      if (found !== "" && !/\/(node_modules|generated)\//.test(`/${relative(root, found)}`)) {
        if (!isCode(found)) continue;
        imports.set(specifier, relative(root, found));
        waiting.add(relative(root, found));
      } else if (!isNeeded || (found !== "" && !found.includes("/node_modules/"))) continue;
      else if (!specifier.startsWith(".")) packages.getOrInsert(packageOf(specifier), path);
      else if (found === "" && !project.has(`${resolve(root, dirname(path), specifier.replace(/\.js$/, ""))}.d.ts`))
        missing.set(specifier, path);
    }
  }
  return { files, packages, missing };
}

/**
 * Reads some files and all that they import. esbuild resolves the imports, with the paths of `tsconfig.json`.
 *
 * @throws Error with the file and line that cannot be parsed
 */
export async function readSources(project: Project, entries: readonly string[]): Promise<Sources> {
  let sources: Promise<Sources> | undefined;
  const setup = (resolver: PluginBuild) =>
    resolver.onStart(async () => {
      sources = collect(project, entries, resolver);
      await sources.catch(() => {});
    });
  const plugins = [{ name: "sources", setup }];
  await build({ stdin: { contents: "" }, bundle: true, write: false, platform: "node", logLevel: "silent", plugins });
  return sources!;
}
