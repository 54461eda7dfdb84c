/** Generates docs/reference/api.md from the named entry points of the package. */
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import type * as t from "@babel/types";
import {
  type Declaration,
  docOf,
  type Export,
  listExports,
  loadModule,
  type Module,
  resolveName,
  sourceOf,
} from "./declarations.ts";
import { renderBlock, renderCode, renderTable, toAnchor } from "./markdown.ts";

/** The exports that follow this comment in an entry point are aliases. */
const OLD_NAMES_COMMENT = "Names of earlier releases";

/** The source file of each named entry point, by the name under which users import it. */
export function entryPoints(root: string): Map<string, string> {
  const read = (file: string) => JSON.parse(readFileSync(join(root, file), "utf8"));
  const { paths } = read("tsconfig.json").compilerOptions;
  const names = Object.keys(read("package.json").exports)
    .filter((key) => /^\.(\/[\w-]+)?$/.test(key))
    .map((key) => `seatrial${key.slice(1)}`);
  return new Map(names.map((name) => [name, join(root, paths[name][0])]));
}

export function renderApiReference(root: string): string {
  const entries = [...entryPoints(root)].map(([name, path]) => ({ name, module: loadModule(path) }));
  const describedIn = new Map<unknown, string>();
  const oldNames: string[][] = [];
  const sections = entries.flatMap(({ name, module }) => {
    const { current, aliases } = splitExports(module);
    for (const alias of aliases) oldNames.push([alias.name, alias.localName, name].map(renderCode));
    return renderEntry(name, current, describedIn, root);
  });
  const overview = entries.map(({ name, module }) => [`[\`${name}\`](#module-${toAnchor(name)})`, summaryOf(module)]);
  const parts = [
    "# API reference",
    "<!-- Generated from the entry points. To rewrite it: UPDATE=1 npx vitest run test/docs/references.test.ts -->",
    renderTable(["module", "contents"], overview),
    "The options of [`simulate`](#function-simulate) are the fields of [`Simulation`](#interface-simulation) for a " +
      "state machine, [`ProgramSimulation`](#interface-programsimulation) for a Node program, and " +
      "[`ClusterSimulation`](#interface-clustersimulation) for an operator. A value in square brackets is the default.",
    ...sections,
    "## Old names",
    "These aliases keep code for earlier releases working.",
    renderTable(["old name", "current name", "module"], oldNames),
  ];
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

function splitExports(module: Module): { readonly current: Export[]; readonly aliases: Export[] } {
  const start = module.text.indexOf(`// ${OLD_NAMES_COMMENT}`);
  const isAlias = ({ statement }: Export) => start >= 0 && statement.start! > start;
  const all = listExports(module);
  return { current: all.filter((one) => !isAlias(one)), aliases: all.filter(isAlias) };
}

/** The first paragraph of the comment that opens a file. */
function summaryOf({ text }: Module): string {
  const comment = /^\/\*\*([\s\S]*?)\*\//.exec(text)?.[1] ?? "";
  const [first] = comment.replace(/^ *\* ?/gm, "").split("\n\n");
  return first!.trim().replace(/^(The package )?`seatrial[^`]*`: /, "");
}

/** @param describedIn the entry point under which each declaration has been described so far */
function renderEntry(entry: string, all: readonly Export[], describedIn: Map<unknown, string>, root: string): string[] {
  const sections: string[] = [];
  /** Names without a section here, by the sentence that introduces them. */
  const lists = new Map<string, string[]>();
  const list = (label: string, name: string) => lists.set(label, [...(lists.get(label) ?? []), renderCode(name)]);
  for (const { name, target, statement } of all) {
    if ("packageName" in target) list(`From the package \`${target.packageName}\``, name);
    else if (describedIn.has(target[0]!.node)) list(`The same as in \`${describedIn.get(target[0]!.node)}\``, name);
    else if (statement.type === "ExportAllDeclaration" && statement.exportKind === "type")
      list(`Types of ${sourceLink(target[0]!.module, root)}`, name);
    else {
      describedIn.set(target[0]!.node, entry);
      sections.push(...renderExport(name, target));
    }
  }
  const listed = [...lists].map(([label, names]) => `- ${label}: ${names.join(", ")}.`);
  return [`## Module ${entry}`, listed.join("\n"), ...sections];
}

function sourceLink({ path }: Module, root: string): string {
  const name = relative(root, path).replaceAll("\\", "/");
  return `[\`${name}\`](../../${name})`;
}

function renderExport(name: string, declarations: readonly Declaration[]): string[] {
  // Users can call neither the implementation of overloads, nor an overload that only guides inference.
  const hasOverloads = declarations.some(({ node }) => node.type === "TSDeclareFunction");
  const visible = declarations
    .filter(({ node }) => !hasOverloads || node.type !== "FunctionDeclaration")
    .filter(({ module, node }) => !sourceOf(module, node).includes(": NoCall)"));
  const parts = visible.flatMap((declaration) => [
    renderBlock("ts", signatureOf(declaration)),
    renderDoc(docOf(declaration.statement)),
    renderMembers(declaration),
  ]);
  return [`### ${KINDS[visible[0]!.node.type] ?? "const"} ${name}`, ...parts];
}

const KINDS: Partial<Record<t.Node["type"], string>> = {
  FunctionDeclaration: "function",
  TSDeclareFunction: "function",
  ClassDeclaration: "class",
  TSInterfaceDeclaration: "interface",
  TSTypeAliasDeclaration: "type",
};

/** A declaration without its body or initial value. */
function signatureOf({ module, node }: Declaration): string {
  if (node.type === "VariableDeclarator") {
    const isShort = node.id.type === "Identifier" && node.id.typeAnnotation == null && node.end! - node.start! <= 100;
    return `const ${sourceOf(module, isShort ? node : node.id)}`;
  }
  return headOf(module, node);
}

function headOf(module: Module, node: t.Node): string {
  const body = "body" in node && !Array.isArray(node.body) ? node.body : null;
  const end = node.type === "ClassProperty" ? (node.typeAnnotation?.end ?? node.end) : (body?.start ?? node.end);
  return sourceOf(module, node, end!).replace(/;$/, "");
}

function renderMembers(declaration: Declaration): string {
  const rows = membersOf(declaration).map(({ module, node }) => {
    const head = headOf(module, node).replace(/\/\*[\s\S]*?\*\/|^(declare )?(readonly )?/g, "");
    const oneLine = head.replace(/\(\s+/g, "(").replace(/,\s+\)/g, ")");
    return [
      renderCode(oneLine),
      renderDoc(docOf(node))
        .replace(/^- /gm, "")
        .replaceAll(/```\w*/g, "`"),
    ];
  });
  return rows.length === 0 ? "" : renderTable(["member", "description"], rows);
}

interface Member {
  readonly name: string;
  readonly module: Module;
  readonly node: t.Node;
}

/** The public members of a class or an interface, including inherited ones. */
function membersOf({ module, node }: Declaration): Member[] {
  if (node.type !== "ClassDeclaration" && node.type !== "TSInterfaceDeclaration") return [];
  const own = node.body.body.flatMap((member): Member[] => {
    const isPrivate = member.type.startsWith("ClassPrivate") || ("accessibility" in member && member.accessibility);
    if (isPrivate || member.type === "StaticBlock" || docOf(member).includes("@internal")) return [];
    return [{ name: "key" in member ? sourceOf(module, member.key) : "", module, node: member }];
  });
  const bases = node.type === "ClassDeclaration" ? [node.superClass] : node.extends?.map((one) => one.expression);
  const inherited = (bases ?? []).flatMap((expression) => {
    const base = expression == null ? null : resolveName(module, sourceOf(module, expression));
    return base === null || "packageName" in base ? [] : base.flatMap(membersOf);
  });
  return [...own, ...inherited.filter(({ name }) => !own.some((member) => member.name === name))];
}

/** Turns a doc comment into Markdown: indented lines become code blocks, and tags a list. */
function renderDoc(doc: string): string {
  const [text = "", ...tags] = doc.replace(/\{@link ([^}\s]+)\}/g, "`$1`").split(/^@/m);
  const body = text.replace(/^ {4}.*(\n+ {4}.*)*/gm, (code) => renderBlock("ts", code.replace(/^ {4}/gm, ""))).trim();
  const items = tags.map((tag) => {
    const [, kind = "", rest = ""] = /^(\w+) ?(.*)$/.exec(tag.replace(/\s+/g, " ").trim()) ?? [];
    if (kind === "param" || kind === "typeParam") return `- ${rest.replace(/^(\S+)/, "`$1`:")}`;
    return `- ${kind[0]!.toUpperCase()}${kind.slice(1)}${kind === "returns" || kind === "throws" ? "" : ":"} ${rest}`;
  });
  return [body, items.join("\n")].filter((part) => part !== "").join("\n\n");
}
