// Module hooks for the processes of vitest, which test/native-imports.mjs registers.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { compileModule, resolve as resolveOwn } from "../src/runner/loader/hooks/source-hooks.mjs";

export { initialize } from "../src/runner/loader/hooks/source-hooks.mjs";

const TOP = new URL("..", import.meta.url);
const { paths } = JSON.parse(readFileSync(new URL("tsconfig.json", TOP), "utf8")).compilerOptions;

/** @type {import("node:module").ResolveHook} Examples import seatrial by its name. */
export function resolve(specifier, context, nextResolve) {
  if (Object.hasOwn(paths, specifier)) return nextResolve(new URL(paths[specifier][0], TOP).href, context);
  return resolveOwn(specifier, context, nextResolve);
}

/** @type {import("node:module").LoadHook} Compiles TypeScript for a Node.js that cannot run it. */
export async function load(url, context, nextLoad) {
  if (!/^file:[^?#]*\.ts(?:[?#]|$)/.test(url)) return nextLoad(url, context);
  const file = fileURLToPath(url);
  return compileModule(readFileSync(file, "utf8"), file);
}
