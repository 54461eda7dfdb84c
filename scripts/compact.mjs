// Makes the compiled modules in `dist` smaller and fewer, without changing what they do or their line numbers.
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { parse } from "@babel/parser";

/** What tsc leaves of a file that has only types. */
const EMPTY_MODULE = "export {};\n";

/**
 * Indents the modules with tabs, and deletes the empty ones that no module imports.
 *
 * @param {string} dist the folder of the compiled modules, with a final slash
 */
export function compactModules(dist) {
  const modules = readdirSync(dist, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.m?js$/.test(file))
    .map((file) => ({ file: file.replaceAll("\\", "/"), text: readFileSync(dist + file, "utf8") }));
  const imported = new Set(
    modules.flatMap(({ file, text }) =>
      [...text.matchAll(/"(\.\.?\/[^"\n]+\.js)"/g)].map(([, specifier]) => join(dirname(file), specifier)),
    ),
  );
  for (const { file, text } of modules) {
    const isUnused = text.replace("\r", "") === EMPTY_MODULE && !imported.has(file);
    if (isUnused) rmSync(dist + file);
    else writeFileSync(dist + file, indentWithTabs(text));
  }
}

/**
 * Replaces each four spaces at the start of a line with a tab, except in the text of template literals.
 *
 * @param {string} code
 */
function indentWithTabs(code) {
  const tokens = code.includes("`") ? (parse(code, { sourceType: "module", tokens: true }).tokens ?? []) : [];
  const texts = tokens.filter(({ type }) => type.label === "template");
  return code.replace(/^(?: {4})+/gm, (spaces, offset) =>
    texts.some(({ start, end }) => start <= offset && offset < end) ? spaces : "\t".repeat(spaces.length / 4),
  );
}
