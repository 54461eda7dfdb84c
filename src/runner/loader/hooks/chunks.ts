/**
 * A package joins its modules into chunks. Each module still has a URL below `dist`, so that hooks can load it alone:
 * from its source, or as a re-export of its part of the chunk.
 */
import { existsSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { buildRecord, PROJECT_ROOT, readSource } from "../../../os/own-files.ts";
import { compileSource } from "./compiler.mjs";

/** A module of the package. All paths start at `dist`, and have slashes. */
export interface ChunkedModule {
  /** The file that contains its code. For an entry point, that is its own path. */
  readonly chunk: string;
  /** What the chunk appends to the names of its exports. */
  readonly suffix: string;
  readonly exports: readonly string[];
  readonly imports: readonly string[];
}

export type ModuleTable = Readonly<Record<string, ChunkedModule>>;

export const MODULE_TABLE = "modules.json";
/** The URL of the package's compiled code. */
export const DIST = `${pathToFileURL(PROJECT_ROOT).href}/dist/`;

let table: ModuleTable | undefined;

function moduleTable(): ModuleTable {
  table ??= JSON.parse(buildRecord(MODULE_TABLE)!) as ModuleTable;
  return table;
}

/** Returns the path below `dist` of a URL, without its query, or "" if it is elsewhere. */
function pathInDist(url: string): string {
  return url.startsWith(DIST) ? url.slice(DIST.length).replace(/[?#].*/, "") : "";
}

/** Returns the URLs that a module of the package imports, or undefined for any other URL. */
export function importsInPackage(url: string): readonly string[] | undefined {
  return url.startsWith(DIST) ? moduleTable()[pathInDist(url)]?.imports.map((path) => DIST + path) : undefined;
}

/** Returns the code that exports some names of a module from its chunk. */
export function reexportFromChunk({ suffix, exports }: ChunkedModule, chunk: string, names = exports): string {
  return `export { ${names.map((name) => `${name}${suffix} as ${name}`).join(", ")} } from ${JSON.stringify(chunk)};`;
}

/** Returns the code of a chunk that imports its modules. The build bundles that code. */
export function reexportFromModules(modules: ModuleTable, chunk: string, locate: (path: string) => string): string {
  const lines = Object.entries(modules)
    .filter(([, module]) => module.chunk === chunk)
    .map(([path, { suffix, exports }]) => {
      const names = exports.map((name) => `${name} as ${name}${suffix}`);
      return `export { ${names.join(", ")} } from ${JSON.stringify(locate(path))};`;
    });
  return lines.join("\n");
}

/** Returns code that stands for a module whose chunk has another URL, or undefined for any other URL. */
export function standInFor(url: string): string | undefined {
  const module = url.startsWith(DIST) ? moduleTable()[pathInDist(url)] : undefined;
  return module && module.chunk !== pathInDist(url) ? reexportFromChunk(module, DIST + module.chunk) : undefined;
}

/** Returns the path below `dist` of a library. The package has the libraries that are not among its dependencies. */
export function libraryPath(specifier: string): string {
  return `libraries/${specifier.replace(/\.js$/, "").replaceAll("/", "-")}.js`;
}

/** Returns the file of the package that has a library, or undefined if that library is a dependency. */
export function packagedLibrary(specifier: string): string | undefined {
  const file = join(PROJECT_ROOT, "dist", libraryPath(specifier));
  return existsSync(file) ? file : undefined;
}

/** Returns the absolute path of the source of a module. */
export function sourceOfModule(url: string): string {
  return url.startsWith(DIST) ? join(PROJECT_ROOT, pathInDist(url).replace(/\.js$/, ".ts")) : fileURLToPath(url);
}

const SPECIFIER = /(?<=^import "|^(?:import|export) [^;"]*from "|\bimport\(")(?!node:)[^"]+(?=")/gm;

/** Compiles the source of a module of the package, so that it can be loaded alone. The result has a source map. */
export function compileForPackage(url: string, source = readSource(sourceOfModule(url))): string {
  return compileSource(source, sourceOfModule(url), null).replace(SPECIFIER, (specifier) => {
    if (specifier.startsWith(".")) return specifier.replace(/\.ts$/, ".js");
    const library = packagedLibrary(specifier);
    return library === undefined ? specifier : pathToFileURL(library).href;
  });
}

/**
 * Makes this thread load the modules of some chunks one by one, from now on. Edited modules are left to other hooks.
 *
 * @param chunks matches their paths
 * @param compile returns the code of a module
 */
export function separateChunks(chunks: RegExp, compile: (url: string) => string): void {
  const modules = moduleTable();
  const separated = new Set(Object.values(modules).flatMap(({ chunk }) => (chunks.test(chunk) ? chunk : [])));
  const codeOf = (url: string, path: string) => {
    if (separated.has(modules[path]?.chunk ?? "")) return compile(url);
    return separated.has(path) ? reexportFromModules(modules, path, (one) => DIST + one) : standInFor(url);
  };
  process.setSourceMapsEnabled(true);
  registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = "" } = context;
      const url =
        /^(?:\.|file:)/.test(specifier) && parentURL.startsWith(DIST) ? new URL(specifier, parentURL).href : "";
      const isPlain = pathInDist(url) in modules && !(url + parentURL).includes("?");
      return isPlain ? { url, format: "module", shortCircuit: true } : nextResolve(specifier, context);
    },
    load(url, context, nextLoad) {
      const source = url.includes("?") ? undefined : codeOf(url, pathInDist(url));
      return source === undefined ? nextLoad(url, context) : { format: "module", source, shortCircuit: true };
    },
  });
}
