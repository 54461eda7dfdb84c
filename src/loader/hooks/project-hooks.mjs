// Hooks for the modules of a user's project.
import { existsSync, readFileSync } from "node:fs";

const TOP = new URL("../../../", import.meta.url);
const isCheckout = existsSync(new URL("tsconfig.json", TOP));
const exported = isCheckout ? JSON.parse(readFileSync(new URL("package.json", TOP), "utf8")).exports : {};

export async function resolve(specifier, context, nextResolve) {
  const isOwn = isCheckout && /^seatrial(?:\/|$)/.test(specifier);
  const resolved = await nextResolve(isOwn ? sourceOf(specifier) : specifier, context);
  // `npm init` writes `"type": "commonjs"` into package.json, which few people mean for TypeScript. As an ES module, it can
  // import seatrial, and edits of models reach it.
  const isTypeScript = /^file:[^?#]*\.tsx?(?:[?#]|$)/.test(resolved.url) && !resolved.url.includes("/node_modules/");
  return isTypeScript ? { ...resolved, format: "module" } : resolved;
}

/** A checkout runs its sources. The project gets the same ones, and neither an old `dist` nor another installation. */
function sourceOf(specifier) {
  const path = `.${specifier.slice("seatrial".length)}`;
  const module = exported[path]?.default ?? path;
  return new URL(module.replace("./dist/", "./").replace(/\.js$/, ".ts"), TOP).href;
}
