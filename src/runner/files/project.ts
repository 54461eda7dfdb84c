import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { displayPath } from "../../os/files.ts";
import { IS_COMPILED, PROJECT_ROOT } from "../../os/own-files.ts";

export { IS_COMPILED, PROJECT_ROOT };

/** Returns the path of the manual's folder, or of one of its pages, for messages. It depends on where seatrial is installed. */
export function manualPath(page = ""): string {
  return displayPath(resolve(PROJECT_ROOT, "docs", page));
}

/** Whether the file at an absolute path is seatrial's own code. Its examples and test fixtures are not. */
export function isOwnCode(file: string): boolean {
  return /^(?:dist|models|properties|src)[/\\]/.test(relative(PROJECT_ROOT, file));
}

/**
 * Returns the URL from which a source file is loaded: its place in `dist` if seatrial runs from the package, or else
 * the source itself. Without hooks, only the entry points in scripts/build/entry-points.ts can be loaded from there.
 *
 * @param source the URL of a TypeScript file
 */
export function moduleOf(source: string): string {
  const top = `${pathToFileURL(PROJECT_ROOT).href}/`;
  if (!IS_COMPILED || !source.startsWith(top)) return source;
  return `${top}dist/${source.slice(top.length).replace(/\.tsx?$/, ".js")}`;
}

export const VERSION: string = JSON.parse(readFileSync(resolve(PROJECT_ROOT, "package.json"), "utf8")).version;

/** The version of Node.js, without its `v`. */
export const NODE_VERSION = process.versions.node;

/** The directories to look for scenarios, bugs and findings in: the current one, then seatrial's own. */
export function libraryRoots(): readonly string[] {
  return [...new Set([process.cwd(), PROJECT_ROOT])];
}
