// Module hooks that compile the sources of a checkout. They run in their own thread.
//
// tsx compiles users' TypeScript, but not seatrial's: its output sets the name of a closure each time one is created,
// which takes about 5 % of the time of a run.
import { createHash, randomUUID } from "node:crypto";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const TOP = new URL("../../../../", import.meta.url).href;
const require = createRequire(import.meta.url);
const COMPILER = require("esbuild/package.json").version;

/** @type {(file: string, source: string) => string} */
let transform = (_file, source) => source;

/** @type {string | null} */
let cache = null;

/** @param {string | null} directory a private directory for compiled sources */
export function initialize(directory) {
  cache = directory;
}

/**
 * Sets a function that transforms each unedited source of seatrial before it is compiled.
 *
 * @param {typeof transform} change
 */
export function transformOwnSources(change) {
  transform = change;
}

/** @type {import("node:module").LoadHook} */
export async function load(url, context, nextLoad) {
  if (!isOwnSource(url)) return nextLoad(url, context);
  const file = fileURLToPath(url);
  // A URL with a query belongs to an edition, so other hooks may supply an edited source.
  const source = url.includes("?")
    ? String((await nextLoad(url, { ...context, format: "module" })).source)
    : transform(file, readFileSync(file, "utf8"));
  return { format: "module", source: await compiled(source, file), shortCircuit: true };
}

/** @param {string} url */
export function isOwnSource(url) {
  // The benchmarks find their data as the tests do, and start a real API server as the comparisons do.
  const own = /^(?:(?:bench|models|properties|src)\/[^?#]*|test\/data-folder|upstream\/control-plane)\.ts(?:[?#]|$)/;
  return url.startsWith(TOP) && own.test(url.slice(TOP.length));
}

/** @type {(source: string, file: string) => Promise<string>} */
export async function compiled(source, file) {
  const options = { loader: "ts", format: "esm", sourcefile: file, sourcemap: "inline", sourcesContent: false };
  const key = createHash("sha256").update(COMPILER).update(JSON.stringify(options)).update(source).digest("hex");
  const compile = async () => (await require("esbuild").transform(source, options)).code;
  if (cache === null) return compile();
  try {
    return readFileSync(join(cache, key), "utf8");
  } catch {
    const code = await compile();
    keep(join(cache, key), code);
    return code;
  }
}

/** @type {(file: string, code: string) => void} */
function keep(file, code) {
  try {
    // Write a temporary file and rename it, so that other threads never read half a file.
    const draft = `${file}-${randomUUID()}`;
    writeFileSync(draft, code);
    renameSync(draft, file);
  } catch {
    // The disk is full or the cache was removed, so the next start compiles the source again.
  }
}
