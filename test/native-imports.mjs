// Prepares a test process in which Node.js imports the sources itself, instead of Vite.
import module from "node:module";
import process from "node:process";
import { claimProcess } from "../src/os/own-process.mjs";
import { checkoutCache, useCompileCache } from "../src/runner/loader/hooks/cache.mjs";
import { needsSourceHooks, registerHooks } from "../src/runner/loader/hooks/typescript.mjs";
import { resolve } from "./import-hooks.mjs";

/** @import { InThreadHooks } from "../src/runner/loader/hooks/typescript.mjs" */

claimProcess();
useCompileCache();
if (needsSourceHooks) {
  await import("../src/runner/loader/hooks/packages.mjs");
  process.setSourceMapsEnabled(true);
  registerHooks(new URL("import-hooks.mjs", import.meta.url).href, { data: checkoutCache() });
} else {
  const inThread = /** @type {InThreadHooks} */ (/** @type {unknown} */ (module));
  inThread.registerHooks({ resolve });
}
