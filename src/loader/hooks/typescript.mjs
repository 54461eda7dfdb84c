// Lets Node.js load TypeScript: that of a checkout of seatrial, and that of users. A package is compiled, and starts sooner.
import { existsSync } from "node:fs";
import module from "node:module";
import { dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";

/** That of a checkout; a package has none. */
const OWN_TSCONFIG = fileURLToPath(new URL("../../../tsconfig.json", import.meta.url));

export const isCheckout = existsSync(OWN_TSCONFIG);

/** Ends the registration that is in force; undefined: there is none. */
let unregister;
let registered;
let hasHooks = false;

/**
 * `module.register`, without the warning that Node 26 prints for it in each thread. Its successor, `module.registerHooks`, is not
 * in Node 20.
 *
 * @param file of the hooks, beside this one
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

export function acceptOwnSources() {
  if (!isCheckout) return;
  process.setSourceMapsEnabled(true);
  registerHooks("./source-hooks.mjs");
}

export async function acceptProjectOf(file) {
  const tsconfig = tsconfigAbove(dirname(file));
  if (tsconfig === OWN_TSCONFIG) return register(tsconfig);
  const hasTypeScript = tsconfig !== undefined || /\.[cm]?tsx?$/.test(file);
  if (!hasTypeScript && !isCheckout) return;
  // Hooks that are registered first are asked last: tsx gets the answers of these.
  if (!hasHooks) registerHooks("./project-hooks.mjs");
  hasHooks = true;
  await register(tsconfig ?? false);
}

/** @param tsconfig a path; false: none, whatever is in the current directory */
async function register(tsconfig) {
  if (tsconfig === registered) return;
  const tsx = await import("tsx/esm/api");
  await unregister?.();
  unregister = tsx.register({ tsconfig });
  registered = tsconfig;
  // Once more, so that these hooks are asked before tsx.
  acceptOwnSources();
}

function tsconfigAbove(folder) {
  const file = join(folder, "tsconfig.json");
  if (existsSync(file)) return file;
  const above = dirname(folder);
  return above === folder ? undefined : tsconfigAbove(above);
}
