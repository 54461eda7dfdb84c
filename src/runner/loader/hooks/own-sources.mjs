// Makes a checkout on Node 20 load its sources with a SourceLoader, including those that it loads on demand.
import { createRequire } from "node:module";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { compileSource, isOwnSource } from "./compiler.mjs";
import { mapStacksOnDemand, needsAllSourceMaps } from "./lazy-source-maps.mjs";
import { SourceLoader } from "./source-loader.mjs";

/** A test checks that this matches every `import()` in the sources, and no string. */
export const DYNAMIC_IMPORT = /(?<=[\s([])import\(/g;

/** The function that replaces `import()`. Its name is equally long, so source maps stay valid. */
const LOAD_FUNCTION = `
import { prepareImport as __prepareImport } from "${new URL("./typescript.mjs", import.meta.url)}";
async function __load(specifier, options) {
  await __prepareImport(specifier, import.meta.url);
  return import(specifier, options);
}`;

/**
 * Returns a function that loads one of seatrial's sources by its URL. It returns false for any other module, and if the
 * cache cannot be written.
 *
 * @param {string} cache a private directory for compiled sources
 * @returns {(url: string) => boolean}
 */
export function createOwnLoader(cache) {
  const hasMaps = needsAllSourceMaps();
  if (hasMaps) process.setSourceMapsEnabled(true);
  else mapStacksOnDemand(cache);
  const loader = new SourceLoader(cache, (source, file) => adapt(compileSource(source, file, cache, hasMaps)));
  acceptRequire(loader);
  return (url) => {
    if (!isOwnSource(url) || !url.endsWith(".ts")) return false;
    try {
      loader.load(fileURLToPath(url));
      return true;
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error)?.syscall === undefined) throw error;
      return false;
    }
  };
}

/** @param {string} code */
function adapt(code) {
  const onDemand = code.replace(' from "./products.ts";', ' from "./products-on-demand.ts";');
  return code.includes("import(") ? onDemand.replace(DYNAMIC_IMPORT, "__load(") + LOAD_FUNCTION : onDemand;
}

/** @param {SourceLoader} loader Lets products-on-demand.ts require its products. */
function acceptRequire(loader) {
  const { extensions } = createRequire(import.meta.url);
  const previous = extensions[".ts"];
  /** @type {(module: NodeJS.Module, file: string) => void} */
  const value = (module, file) => {
    if (isOwnSource(pathToFileURL(file).href)) module.exports = loader.load(file);
    else (previous ?? extensions[".js"])(module, file);
  };
  // The property is not enumerable, so `require` does not add this extension to users' paths.
  Object.defineProperty(extensions, ".ts", { value, writable: true, configurable: true });
}
