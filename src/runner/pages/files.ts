import { existsSync, readFileSync } from "node:fs";
import { basename, isAbsolute, relative, resolve, sep } from "node:path";
import process from "node:process";
import { gzipSync } from "node:zlib";
import type { Plugin } from "esbuild";
import type { AnySuite } from "../../engine/harness/suite.ts";
import type { Redactor } from "../../engine/narration/redactor.ts";
import { PROJECT_ROOT } from "../loader/project.ts";
import {
  definitionAround,
  locateProperty,
  type PackedSources,
  type SourceFile,
  type SourceFunction,
} from "../web/code/sources.ts";

/** A source file, and whether it is the user's. */
export interface PageFile extends SourceFile {
  readonly isOwn: boolean;
}

/** Of seatrial's files, those with rules. Data structures and helpers for objects would only hide them. */
const WITH_RULES = /^(dist\/)?(properties\/|models\/(?!kernel\/|machinery\/(?!client\/)))/;

/** seatrial's code. Its examples and the fixtures of its tests count as a user's. */
const OURS = /^(dist|models|properties|src)\//;

/** A file as a page names it; null for libraries and the simulator, whose code it does not show. */
export function pageFileOf(file: string, text: string): PageFile | null {
  if (!/\.([cm]?[jt]sx?|json|txt)$/.test(file)) return null;
  const inRoot = pathBelow(PROJECT_ROOT, file);
  if (inRoot !== null && OURS.test(inRoot))
    return WITH_RULES.test(inRoot) ? { path: inRoot, text, isOwn: false } : null;
  if ((inRoot ?? file).split(/[/\\]/).includes("node_modules")) return null;
  // People publish pages, so a page does not tell where a project lies on their machine.
  return { path: inRoot ?? pathBelow(process.cwd(), file) ?? outsidePath(file), text, isOwn: true };
}

function pathBelow(directory: string, file: string): string | null {
  const path = relative(directory, file);
  return path.startsWith("..") || isAbsolute(path) ? null : path.split(sep).join("/");
}

function outsidePath(file: string): string {
  return `…/${basename(resolve(file, ".."))}/${basename(file)}`;
}

/** A file of the user's suite. */
export interface UserFile extends PageFile {
  /** Whether it may have the value of a Kubernetes Secret. No redaction can find a value that code computes. */
  readonly mayHoldSecret: boolean;
}

const WRITES_SECRET = /["'`]Secret["'`]|\bkind: *Secret\b|\bstringData\b|\/secrets\b|["'`]secrets["'`]/;

export function packSources(files: readonly PageFile[], functions: readonly SourceFunction[]): PackedSources {
  const of = (wanted: boolean) =>
    files.filter(({ isOwn }) => isOwn === wanted).map(({ path, text }) => ({ path, text }));
  return { own: of(true), gzip: gzipSync(JSON.stringify({ files: of(false), functions })).toString("base64") };
}

/** Keeps seatrial itself out of a bundle of the user's modules. */
export const withoutSeatrial: Plugin = {
  name: "without-seatrial",
  setup(bundler) {
    bundler.onResolve({ filter: /^(\.|seatrial)/ }, ({ path, resolveDir }) => {
      const isOurs = path.startsWith("seatrial") || OURS.test(pathBelow(PROJECT_ROOT, resolve(resolveDir, path)) ?? "");
      return isOurs ? { path, external: true } : undefined;
    });
  },
};

/** The user's modules, and the files of the user that they import. */
export async function userFilesOf(modules: readonly string[], redactor: Redactor): Promise<readonly UserFile[]> {
  if (modules.length === 0) return [];
  const { build } = await import("esbuild");
  const entryPoints = modules.map((module) => resolve(module));
  const paths = await build({
    ...{ entryPoints, bundle: true, write: false, outdir: "/", logLevel: "silent", metafile: true },
    ...{ platform: "node", format: "esm", packages: "external", absWorkingDir: PROJECT_ROOT },
    plugins: [withoutSeatrial],
  }).then(
    ({ metafile }) => Object.keys(metafile?.inputs ?? {}).map((path) => resolve(PROJECT_ROOT, path)),
    // Node loads some modules that esbuild cannot bundle.
    () => entryPoints,
  );
  return paths.flatMap((path) => {
    const file = pageFileOf(path, readFileSync(path, "utf8"));
    if (file === null || !file.isOwn) return [];
    return { ...file, mayHoldSecret: WRITES_SECRET.test(file.text) || redactor.text(file.text) !== file.text };
  });
}

/** The files in which these properties are defined, with all other lines empty. */
export function definitionsOf(properties: AnySuite["properties"], files: readonly PageFile[]): readonly PageFile[] {
  const locations = properties.flatMap((property) => locateProperty(files, property) ?? []);
  return files.flatMap((file) => {
    const lines = file.text.split("\n");
    const ranges = locations.filter(({ path }) => path === file.path).map(({ line }) => definitionAround(lines, line));
    const kept = lines.map((line, i) => (ranges.some(([first, last]) => i + 1 >= first && i < last) ? line : ""));
    return ranges.length === 0 ? [] : [{ ...file, text: kept.join("\n") }];
  });
}

/** The file of a built-in property, whose id is its path. Empty for other properties. */
export function builtInFile(id: string): readonly PageFile[] {
  if (!/^[\w-]+\/[\w-]+$/.test(id)) return [];
  const file = `${PROJECT_ROOT}/properties/${id}.ts`;
  return existsSync(file) ? [pageFileOf(file, readFileSync(file, "utf8"))!] : [];
}
