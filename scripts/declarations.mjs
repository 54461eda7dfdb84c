// Reduces the declarations in `dist`, because the time of an installation grows with the number of its files.
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path/posix";

/** Matches a comment, or an import with its specifier. */
const IMPORT = /\/\*\*[\s\S]*?\*\/|(\bfrom |\bimport\(|^import )"([^"]+)"/gm;

const COMMENT = /^\t*\/\*\*[\s\S]*?\*\/\n?/gm;
const NODE_TYPE = /(?:from |import\()"node:|\bBuffer\b|\bNodeJS\./;

const RELEASED = "compat/released.d.ts";
const RELEASED_WITH_NODE = "compat/released-with-node.d.ts";

/**
 * Keeps the declaration files that the named entry points need. The declarations that only the paths of earlier releases
 * need become ambient modules without comments in `compat/released.d.ts`, and all others are deleted.
 *
 * A project that imports one such path loads that whole file. A path whose types need an optional package therefore
 * keeps its own files, which `exports` names first. If they need Node's types, its file refers to a second ambient file.
 *
 * @param {string} top the folder of the package, with a final slash
 */
export function reduceDeclarations(top) {
  const { exports, peerDependencies } = JSON.parse(readFileSync(`${top}package.json`, "utf8"));
  const files = readdirSync(`${top}dist`, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.d\.m?ts$/.test(file))
    .map((file) => file.replaceAll("\\", "/"))
    .sort();
  const read = (/** @type {string} */ file) =>
    readFileSync(`${top}dist/${file}`, "utf8").replace(/^( {4})+/gm, (spaces) => "\t".repeat(spaces.length / 4));
  const imports = new Map(files.map((file) => [file, importsOf(file, read(file))]));
  const withImports = (/** @type {string[]} */ roots) => {
    const found = new Set(roots);
    for (const file of found) for (const imported of imports.get(file) ?? []) found.add(imported);
    return found;
  };
  const entries = files.filter((file) => Object.values(exports).some(({ types }) => types === `./dist/${file}`));
  const released = files.filter((file) => file.startsWith("compat/"));
  const withPeers = released.filter((file) => [...withImports([file])].some((name) => name in peerDependencies));
  const kept = withImports([...entries, ...withPeers]);
  const needed = withImports(released);
  const removed = files.filter((file) => !kept.has(file));
  const usingNode = new Set(files.filter((file) => NODE_TYPE.test(read(file).replace(COMMENT, ""))));
  const withNode = new Set(removed.filter((file) => [...withImports([file])].some((name) => usingNode.has(name))));
  const ambient = (/** @type {boolean} */ needsNode) =>
    removed
      .filter((file) => needed.has(file) && withNode.has(file) === needsNode)
      .map((file) => renderAmbient(file, read(file), kept))
      .join("");
  const write = (/** @type {string} */ file, /** @type {string} */ text) => writeFileSync(`${top}dist/${file}`, text);
  write(RELEASED, ambient(false));
  write(RELEASED_WITH_NODE, renderReference(RELEASED_WITH_NODE, RELEASED) + ambient(true));
  for (const file of files)
    if (kept.has(file)) write(file, read(file));
    else if (withNode.has(file) && released.includes(file)) write(file, renderReference(file, RELEASED_WITH_NODE));
    else rmSync(`${top}dist/${file}`);
}

/** @type {(file: string, target: string) => string} */
function renderReference(file, target) {
  return `/// <reference path="${relative(dirname(file), target)}" />\n`;
}

/**
 * Returns the declaration files and the packages that a file imports.
 *
 * @type {(file: string, text: string) => string[]}
 */
function importsOf(file, text) {
  return [...text.matchAll(IMPORT)].flatMap(([, , specifier]) => (specifier ? targetOf(file, specifier) : []));
}

/** @type {(importer: string, specifier: string) => string} */
function targetOf(importer, specifier) {
  return specifier.startsWith(".") ? join(dirname(importer), specifier).replace(/\.(m?)[jt]s$/, ".d.$1ts") : specifier;
}

/**
 * An ambient module may have no relative import, so it reaches the kept files through `imports` in package.json.
 *
 * @type {(file: string, text: string, kept: ReadonlySet<string>) => string}
 */
function renderAmbient(file, text, kept) {
  const nameOf = (/** @type {string} */ target) => {
    const path = target.replace(/\.d\.ts$/, "");
    if (kept.has(target)) return `#declarations/${path}`;
    return path.startsWith("compat/") ? `seatrial/${path.slice("compat/".length)}.ts` : `seatrial/private/${path}`;
  };
  const body = text
    .replace(COMMENT, "")
    .replace(IMPORT, (all, start, specifier) =>
      specifier?.startsWith(".") ? `${start}"${nameOf(targetOf(file, specifier))}"` : all,
    )
    .replace(/^(export )?declare /gm, "$1");
  return `declare module "${nameOf(file)}" {\n${body}}\n`;
}
