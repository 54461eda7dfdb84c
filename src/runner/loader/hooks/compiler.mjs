// Compiles seatrial's own sources, and caches the results.
//
// tsx compiles users' TypeScript, but not seatrial's: its output sets the name of a closure each time one is created,
// which takes about 5 % of the time of a run.
import { Buffer } from "node:buffer";
import { hash, randomUUID } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { sep } from "node:path";

const TOP = new URL("../../../../", import.meta.url).href;
const require = createRequire(import.meta.url);
const OPTIONS = { sourceType: "module", sourcemap: true, typescript: { onlyRemoveTypeImports: true } };
const COMPILER = JSON.stringify([require("oxc-transform/package.json").version, OPTIONS]);
const HASH_LENGTH = 40;

/** The benchmarks find their data as the tests do, and start a real API server as the comparisons do. */
const OWN = /^(?:(?:bench|models|properties|src)\/[^?#]*|test\/data-folder|upstream\/control-plane)\.ts(?:[?#]|$)/;

/** @param {string} url */
export function isOwnSource(url) {
  return url.startsWith(TOP) && OWN.test(url.slice(TOP.length));
}

/**
 * Returns the JavaScript of a TypeScript module, which ends with its source map.
 *
 * @param {string} source
 * @param {string} file
 * @param {string | null} cache a private directory for compiled sources
 * @throws SyntaxError
 */
export function compileSource(source, file, cache) {
  if (cache === null) return compile(source, file);
  const key = hash("sha1", `${COMPILER}${file}\n${source}`);
  const entry = `${cache}${sep}${key}.txt`;
  // An entry begins with the hash of its code.
  const stored = readCacheEntry(entry);
  const cached = stored.slice(HASH_LENGTH);
  if (stored.startsWith(hash("sha1", cached))) return cached;
  const code = compile(source, file);
  try {
    // Write a temporary file and rename it, so that other threads never read half a file.
    const draft = `${entry}-${randomUUID()}`;
    writeFileSync(draft, hash("sha1", code) + code);
    renameSync(draft, entry);
  } catch {
    // The disk is full or the cache was removed, so the next start compiles the source again.
  }
  return code;
}

/** @type {(source: string, file: string) => string} */
function compile(source, file) {
  /** @type {import("oxc-transform").TransformResult} */
  const { code, map, errors } = require("oxc-transform").transformSync(file, source, OPTIONS);
  const error = errors.find(({ severity }) => severity === "Error");
  if (error !== undefined) {
    const before = Buffer.from(source).toString("utf8", 0, error.labels[0]?.start ?? 0);
    throw new SyntaxError(`${file}:${before.split("\n").length}: ${error.message}`);
  }
  // A debugger could not read the sources of a package from its archive.
  const sourcesContent = existsSync(file) ? undefined : [source];
  const json = JSON.stringify({
    version: 3,
    sources: [file],
    sourcesContent,
    names: map?.names,
    mappings: map?.mappings,
  });
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(json).toString("base64")}\n`;
}

/**
 * Returns the text of an entry, which may be damaged. That of a missing one is empty.
 *
 * @param {string} file
 */
function readCacheEntry(file) {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
