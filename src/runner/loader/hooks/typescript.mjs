// Lets Node.js load TypeScript, both from a checkout of seatrial and from users' projects. The published package is
// already compiled, and starts sooner.
import { existsSync, readFileSync } from "node:fs";
import module from "node:module";
import { dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { checkoutCache, guardTsxCache } from "./cache.mjs";

/** The path of seatrial's own tsconfig.json. It exists in a checkout, but not in the published package. */
const OWN_TSCONFIG = fileURLToPath(new URL("../../../../tsconfig.json", import.meta.url));

/** The package.json of the published package, in which this file also exists below `dist`. */
const ownPackage = () => module.createRequire(import.meta.url).resolve("seatrial/package.json");

/** Whether seatrial runs from its sources. */
export const isCheckout = existsSync(OWN_TSCONFIG);

/** @type {(() => Promise<void>) | undefined} Ends the registration that is in force. */
let unregister;
/** @type {string | false | undefined} */
let registered;
let hasHooks = false;
let isPreloaded = false;

/**
 * Calls `module.register`, and suppresses the warning that Node prints for it in each thread. The hooks of its
 * successor, `module.registerHooks`, cannot be asynchronous, and would run inside the thread of a simulation.
 *
 * @param {string} file the hooks module, relative to this file's folder
 * @param {import("node:module").RegisterOptions<unknown>} [options]
 */
export function registerHooks(file, options) {
  guardTsxCache();
  // The thread of the hooks inherits a temporary cache when it starts. It would never remove one of its own.
  if (isCheckout) sourceCache();
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    module.register(file, import.meta.url, options);
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Compiles a checkout's own sources, so that tsx does not, and so that edits apply to them. */
export function acceptOwnSources() {
  if (!isCheckout) return;
  process.setSourceMapsEnabled(true);
  registerHooks("./source-hooks.mjs", { data: sourceCache() });
}

/**
 * Returns the cache folder for seatrial's compiled TypeScript sources, or null if none is available. Without one, the
 * checkout is compiled at each start.
 */
export function sourceCache() {
  try {
    return checkoutCache();
  } catch {
    return null;
  }
}

/**
 * Loads the main entry point, which nearly every module of a user imports. That is much faster before any hooks are
 * registered, and before the inputs of that module are recorded. Programs and operators are left to be loaded on demand.
 */
export async function preloadEntry() {
  if (isPreloaded) return;
  isPreloaded = true;
  const entry = new URL(isCheckout ? "../../../index.ts" : "../../../index.js", import.meta.url);
  // In a package, `imports` in package.json makes this choice.
  const choice = isCheckout ? module.registerHooks({ resolve: chooseOnDemand }) : null;
  await import(entry.href).finally(() => choice?.deregister());
}

/** @type {import("node:module").ResolveHookSync} */
function chooseOnDemand(specifier, context, nextResolve) {
  const isProducts = specifier === "./products.ts" && context.parentURL?.includes("/src/entries/");
  return nextResolve(isProducts ? "./products-on-demand.ts" : specifier, context);
}

/**
 * Lets Node.js load a user's project: TypeScript as its `tsconfig.json` says, and `seatrial` as this very copy.
 *
 * @param {string} file an absolute path in the project
 */
export async function acceptProjectOf(file) {
  const tsconfig = tsconfigAbove(dirname(file));
  const hasTypeScript = tsconfig !== undefined || leadsToTypeScript(file, new Set());
  const installed = isCheckout ? null : installationFor(file);
  if (installed !== null && installed !== ownPackage()) assertReplaceable(installed, file);
  await preloadEntry();
  if (installed !== null && installed === ownPackage() && !hasTypeScript) return;
  if (tsconfig === OWN_TSCONFIG) return register(tsconfig);
  // Hooks that are registered first are called last, so tsx gets the results of these.
  if (!hasHooks) registerHooks("./project-hooks.mjs");
  hasHooks = true;
  if (hasTypeScript || isCheckout) await register(tsconfig ?? false);
}

/**
 * This copy can stand in for a project's own only if both have one version. Hooks do not reach `require`.
 *
 * @type {(installed: string, file: string) => void}
 */
function assertReplaceable(installed, file) {
  const [theirs, ours] = [installed, ownPackage()].map((path) => JSON.parse(readFileSync(path, "utf8")).version);
  if (theirs !== ours || /\brequire\(\s*["']seatrial\b/.test(readFileSync(file, "utf8")))
    throw new Error(
      `its project has its own seatrial ${theirs} in ${dirname(installed)}. Use npx seatrial in that project`,
    );
}

const TYPESCRIPT = /\.[cm]?tsx?$/;
const IMPORTED = /\b(?:from|import)\s*(?:\(\s*)?["'`]([^"'`\n]+)["'`]/g;

/**
 * Whether a module is TypeScript, or may import it through the project's own modules. A parser would take longer to
 * load than tsx, and a wrong yes only costs that time.
 *
 * @type {(file: string, seen: Set<string>) => boolean}
 */
function leadsToTypeScript(file, seen) {
  if (TYPESCRIPT.test(file)) return true;
  if (seen.has(file) || !/\.[cm]?js$/.test(file) || !existsSync(file)) return false;
  seen.add(file);
  return [...readFileSync(file, "utf8").matchAll(IMPORTED)].some(([, specifier = ""]) => {
    if (/^(?:seatrial(?:\/|$)|node:)/.test(specifier)) return false;
    try {
      const path = module.createRequire(file).resolve(specifier);
      return !/[\\/]node_modules[\\/]/.test(path) && leadsToTypeScript(path, seen);
    } catch {
      // TypeScript lets `./machine.js` and `./machine` stand for `./machine.ts`.
      return specifier.startsWith(".");
    }
  });
}

/**
 * Whether a module can import a copy of seatrial from its own project. It cannot if seatrial is installed globally.
 *
 * @param {string} file an absolute path
 */
export function isInstalledFor(file) {
  return installationFor(file) !== null;
}

/**
 * Returns the package.json of the copy of seatrial that Node.js finds for a module, or null.
 *
 * @param {string} file an absolute path
 */
function installationFor(file) {
  try {
    return module.createRequire(file).resolve("seatrial/package.json");
  } catch {
    return null;
  }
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
