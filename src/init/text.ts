// Pieces of the JavaScript that `init` writes.
import { dirname } from "node:path";
import { printable } from "../engine/narration/text.ts";
import { relative } from "./paths.ts";

export const quote = (text: string) => JSON.stringify(text);
export const comment = (text: string) => `// ${printable(text)}`;
export const indent = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

/**
 * Returns a `new URL(…, import.meta.url)` expression by which the project file `file` refers to the project path
 * `path`.
 */
export function urlFrom(file: string, path: string): string {
  const near = relative(dirname(file), path).replace(/[%#?]/g, encodeURIComponent);
  return `new URL(${quote(near.startsWith("../") ? near : `./${near}`)}, import.meta.url)`;
}
