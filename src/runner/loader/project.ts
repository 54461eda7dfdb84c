import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";

/**
 * Whether seatrial runs from the published package, which has its compiled modules in `dist`, next to their sources.
 */
export const IS_COMPILED = import.meta.url.endsWith(".js");

/** The directory of seatrial itself. */
export const PROJECT_ROOT = fileURLToPath(new URL(IS_COMPILED ? "../../../../" : "../../../", import.meta.url)).replace(
  /[/\\]$/,
  "",
);

/** Whether the file at an absolute path is seatrial's own code. Its examples and test fixtures are not. */
export function isOwnCode(file: string): boolean {
  return /^(?:dist|models|properties|src)[/\\]/.test(relative(PROJECT_ROOT, file));
}

/**
 * Returns the URL from which a source file is loaded: its compiled file in `dist` if seatrial runs from the package, or
 * else the source itself.
 *
 * @param source the URL of a TypeScript file
 */
export function moduleOf(source: string): string {
  const top = `${pathToFileURL(PROJECT_ROOT).href}/`;
  if (!IS_COMPILED || !source.startsWith(top)) return source;
  return `${top}dist/${source.slice(top.length).replace(/\.ts$/, ".js")}`;
}

/** The inverse of {@link moduleOf}: the URL of the source of a module. */
export function sourceOfModule(module: string): string {
  const top = `${pathToFileURL(PROJECT_ROOT).href}/`;
  if (!IS_COMPILED || !module.startsWith(`${top}dist/`)) return module;
  return top + module.slice(`${top}dist/`.length).replace(/\.js$/, ".ts");
}

export const VERSION: string = JSON.parse(readFileSync(resolve(PROJECT_ROOT, "package.json"), "utf8")).version;

/** The version of Node.js, without its `v`. */
export const NODE_VERSION = process.versions.node;

/** The first fields of every result file. */
export const RESULT_HEADER = { format: 1, seatrial: VERSION, node: NODE_VERSION } as const;

/** The directories to look for scenarios, bugs and findings in: the current one, then seatrial's own. */
export function libraryRoots(): readonly string[] {
  return [...new Set([process.cwd(), PROJECT_ROOT])];
}
