// Takes the place of native-imports.mjs for the quick tests on Node 20, and needs --expose-internals.
//
// Node 20 runs module hooks only in another thread, and the quick tests would make a round trip for each of their
// 15,000 imports. So this calls the same hooks from Node's loader itself, which no longer changes in that version.
import { createRequire } from "node:module";
import process from "node:process";
import { checkoutCache } from "../src/runner/loader/hooks/cache.mjs";
import { initialize, load, resolve } from "./import-hooks.mjs";

const TOP = new URL("..", import.meta.url).href;

/**
 * Whether a module is an unedited file of the checkout. All others go first to Node.js, and to the hooks that the
 * code under test registers.
 *
 * @param {string} url
 */
function isPlainSource(url) {
  return url.startsWith(TOP) && /^[^?]*\.(?:ts|mjs)(?:\?vitest=\d+)?$/.test(url);
}

initialize(checkoutCache());
process.setSourceMapsEnabled(true);

const loader = createRequire(import.meta.url)("internal/modules/esm/loader").getOrInitializeCascadedLoader();
const nextResolve = loader.resolve.bind(loader);
const nextLoad = loader.load.bind(loader);

/** @type {(specifier: string, parentURL: string | undefined, importAttributes: Record<string, string>) => unknown} */
loader.resolve = (specifier, parentURL, importAttributes) => {
  const next = (/** @type {string} */ name) => nextResolve(name, parentURL, importAttributes);
  if (parentURL === undefined || !isPlainSource(parentURL)) return next(specifier);
  if (/^\..*\.ts$/.test(specifier)) return { url: new URL(specifier, parentURL).href };
  return resolve(specifier, { parentURL, importAttributes, importAssertions: {}, conditions: [] }, next);
};

/** @type {(url: string, context: import("node:module").LoadHookContext) => Promise<unknown>} */
loader.load = async (url, context) => {
  if (!isPlainSource(url)) {
    try {
      return await nextLoad(url, context);
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== "ERR_UNKNOWN_FILE_EXTENSION") throw error;
    }
  }
  return { responseURL: url, ...(await load(url, context, nextLoad)) };
};
