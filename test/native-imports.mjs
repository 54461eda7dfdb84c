// Prepares a test process in which Node.js imports the sources itself, instead of Vite.
import { readFileSync } from "node:fs";
import module from "node:module";
import { useCompileCache } from "../src/runner/loader/hooks/cache.mjs";

const TOP = new URL("..", import.meta.url);
const { paths } = JSON.parse(readFileSync(new URL("tsconfig.json", TOP), "utf8")).compilerOptions;

/** @type {import("node:module").ResolveHook} Examples import seatrial by its name. */
const resolve = (specifier, context, nextResolve) =>
  nextResolve(Object.hasOwn(paths, specifier) ? new URL(paths[specifier][0], TOP).href : specifier, context);

/** @type {import("../src/runner/loader/hooks/typescript.mjs").InThreadHooks} */ (
  /** @type {unknown} */ (module)
).registerHooks({ resolve });
useCompileCache();
