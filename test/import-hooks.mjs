// Module hooks for the processes of vitest, which test/native-imports.mjs registers.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { compiled } from "../src/runner/loader/hooks/source-hooks.mjs";

export { initialize } from "../src/runner/loader/hooks/source-hooks.mjs";

const TOP = new URL("..", import.meta.url);
const { paths } = JSON.parse(readFileSync(new URL("tsconfig.json", TOP), "utf8")).compilerOptions;

/** @type {import("node:module").ResolveHook} Examples import seatrial by its name. */
export function resolve(specifier, context, nextResolve) {
  return nextResolve(Object.hasOwn(paths, specifier) ? new URL(paths[specifier][0], TOP).href : specifier, context);
}

/** @type {import("node:module").LoadHook} Compiles TypeScript for a Node.js that cannot run it. */
export async function load(url, context, nextLoad) {
  if (!/^file:[^?#]*\.ts(?:[?#]|$)/.test(url)) return nextLoad(url, context);
  const file = fileURLToPath(url);
  return { format: "module", source: await compiled(readFileSync(file, "utf8"), file), shortCircuit: true };
}
