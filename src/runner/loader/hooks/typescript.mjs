// Lets Node.js load TypeScript: that of a checkout of seatrial, and that of users. A package is compiled, and starts
// sooner.
import { existsSync } from "node:fs";
import module from "node:module";
import { dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";

/** That of a checkout; a package has none. */
const OWN_TSCONFIG = fileURLToPath(new URL("../../../../tsconfig.json", import.meta.url));

/** Whether seatrial runs from its sources. */
export const isCheckout = existsSync(OWN_TSCONFIG);

/** @type {(() => Promise<void>) | undefined} Ends the registration that is in force. */
let unregister;
/** @type {string | false | undefined} */
let registered;
let hasHooks = false;

/**
 * `module.register`, without the warning that Node 26 prints for it in each thread. Its successor,
 * `module.registerHooks`, is not in Node 20.
 *
 * @param {string} file of the hooks, from the folder of this one
 * @param {import("node:module").RegisterOptions<unknown>} [options]
 */
export function registerHooks(file, options) {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    module.register(file, import.meta.url, options);
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Lets Node.js load seatrial's own sources, where they are not compiled. */
export function acceptOwnSources() {
  if (!isCheckout) return;
  process.setSourceMapsEnabled(true);
  registerHooks("./source-hooks.mjs");
}

/** Loads the package's main entry point, which nearly every module of a user imports. That is faster without hooks. */
export async function preloadEntry() {
  if (!isCheckout) await import(new URL("../../../../dist/src/index.js", import.meta.url).href);
}

/**
 * Lets Node.js load a user's project: TypeScript as its `tsconfig.json` says, and `seatrial` as this very copy.
 *
 * @param {string} file an absolute path in the project
 */
export async function acceptProjectOf(file) {
  const tsconfig = tsconfigAbove(dirname(file));
  if (tsconfig === OWN_TSCONFIG) return register(tsconfig);
  const hasTypeScript = tsconfig !== undefined || /\.[cm]?tsx?$/.test(file);
  if (!hasTypeScript && !isCheckout) return;
  await preloadEntry();
  // Hooks that are registered first are asked last: tsx gets the answers of these.
  if (!hasHooks) registerHooks("./project-hooks.mjs");
  hasHooks = true;
  await register(tsconfig ?? false);
}

/** @param {string | false} tsconfig a path; false: none, whatever is in the current directory */
async function register(tsconfig) {
  if (tsconfig === registered) return;
  const tsx = await import("tsx/esm/api");
  await unregister?.();
  unregister = tsx.register({ tsconfig });
  registered = tsconfig;
  // Once more, so that these hooks are asked before tsx.
  acceptOwnSources();
}

/** @type {(folder: string) => string | undefined} */
function tsconfigAbove(folder) {
  const file = join(folder, "tsconfig.json");
  if (existsSync(file)) return file;
  const above = dirname(folder);
  return above === folder ? undefined : tsconfigAbove(above);
}
