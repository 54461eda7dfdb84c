// Lets Node.js load TypeScript, both from a checkout of seatrial and from users' projects. The published package is
// already compiled, and starts sooner.
import { existsSync } from "node:fs";
import module from "node:module";
import { dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { checkoutCache, guardTsxCache } from "./cache.mjs";

/** The path of seatrial's own tsconfig.json. It exists in a checkout, but not in the published package. */
const OWN_TSCONFIG = fileURLToPath(new URL("../../../../tsconfig.json", import.meta.url));

/** Whether seatrial runs from its sources. */
export const isCheckout = existsSync(OWN_TSCONFIG);

/** @type {(() => Promise<void>) | undefined} Ends the registration that is in force. */
let unregister;
/** @type {string | false | undefined} */
let registered;
let hasHooks = false;

/**
 * Calls `module.register`, and suppresses the warning that Node 26 prints for it in each thread. Its successor,
 * `module.registerHooks`, is not in Node 20.
 *
 * @param {string} file the hooks module, relative to this file's folder
 * @param {import("node:module").RegisterOptions<unknown>} [options]
 */
export function registerHooks(file, options) {
  guardTsxCache();
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    module.register(file, import.meta.url, options);
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Lets Node.js load seatrial's own TypeScript sources in a checkout. */
export function acceptOwnSources() {
  if (!isCheckout) return;
  process.setSourceMapsEnabled(true);
  registerHooks("./source-hooks.mjs", { data: sourceCache() });
}

/** The folder for compiled sources. Without one, the checkout is compiled at each start. */
function sourceCache() {
  try {
    return checkoutCache();
  } catch {
    return null;
  }
}

/** Loads the package's main entry point, which nearly every module of a user imports. That is faster without hooks. */
export async function preloadEntry() {
  if (!isCheckout) await import(new URL("../../../index.js", import.meta.url).href);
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
  // Hooks that are registered first are called last, so tsx gets the results of these.
  if (!hasHooks) registerHooks("./project-hooks.mjs");
  hasHooks = true;
  await register(tsconfig ?? false);
}

/**
 * Registers tsx with a tsconfig, replacing an earlier registration.
 *
 * @param {string | false} tsconfig a path, or false to use none, even if the current directory has one
 */
async function register(tsconfig) {
  if (tsconfig === registered) return;
  guardTsxCache();
  const tsx = await import("tsx/esm/api");
  await unregister?.();
  unregister = tsx.register({ tsconfig });
  registered = tsconfig;
  // Register seatrial's own hooks again, so that they are called before tsx.
  acceptOwnSources();
}

/** @type {(folder: string) => string | undefined} */
function tsconfigAbove(folder) {
  const file = join(folder, "tsconfig.json");
  if (existsSync(file)) return file;
  const above = dirname(folder);
  return above === folder ? undefined : tsconfigAbove(above);
}
