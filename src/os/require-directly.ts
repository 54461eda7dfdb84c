/**
 * Requires seatrial's own modules without the module hooks of the thread. Node 20 does that by itself. Node 26 passes
 * each of their imports through tsx and the thread of the hooks, which takes longer than the loading itself.
 */
import { readFileSync } from "node:fs";
import module, { type LoadHook, type ResolveHook } from "node:module";
import process from "node:process";
import { fileURLToPath } from "node:url";

/** The types of Node 20 lack this function. */
interface InThreadHooks {
  registerHooks(hooks: { resolve: ResolveHook; load: LoadHook }): { deregister(): void };
}

const require = module.createRequire(import.meta.url);

/** Returns the exports of an ES module whose relative imports all name their files exactly. */
export function requireDirectly(entry: URL) {
  const hooks = Number.parseInt(process.versions.node, 10) >= 26 ? registerHooksFor(entry) : null;
  try {
    return require(fileURLToPath(entry));
  } finally {
    hooks?.deregister();
  }
}

/** The newest hooks are called first. These leave only other packages to the older ones. */
function registerHooksFor(entry: URL) {
  const own = new Set([entry.href]);
  return (module as unknown as InThreadHooks).registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = "" } = context;
      if (!own.has(parentURL) || !/^\..*\.(?:ts|m?js)$/.test(specifier)) return nextResolve(specifier, context);
      const url = new URL(specifier, parentURL).href;
      own.add(url);
      return { url, shortCircuit: true };
    },
    load(url, context, nextLoad) {
      if (!own.has(url)) return nextLoad(url, context);
      const format = (url.endsWith(".ts") ? "module-typescript" : "module") as "module";
      return { format, source: readFileSync(new URL(url), "utf8"), shortCircuit: true };
    },
  });
}
