// The loader also accepts what compilers and bundlers do. Node itself starts a JavaScript program, and is stricter.
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import type { CompiledModule, ModuleSource } from "./compile.ts";
import type { Resolver } from "./resolver.ts";

const require = createRequire(import.meta.url);

/** The name of the unsupported call. */
export const NEEDS_COMPILER = "modules that need a compiler";

/** Returns what Node would refuse in a JavaScript module, or null. */
export function refusalOfNode(
  { file, declared, isOwn }: ModuleSource,
  { shape, requests }: CompiledModule,
  resolver: Resolver,
): string | null {
  if (shape !== null && declared === "commonjs") return "is CommonJS, but has the syntax of an ES module";
  if (shape?.commonJsName && isOwn && declared === null) return `is an ES module, but uses ${shape.commonJsName}`;
  for (const { request, kind, hasAttributes } of requests) {
    if (kind === "require" || isBuiltin(request)) continue;
    const found = resolver.resolve(request, file, "import");
    if (found === null) continue;
    if (!resolver.isFoundByNode(request, file)) return `imports "${request}", which is not the full path of a file`;
    if (found.endsWith(".json") && !hasAttributes) return `imports "${request}" without { type: "json" }`;
  }
  for (const [index, name] of shape?.taken ?? []) {
    const request = shape!.requests[index]!;
    if (name === null || name === "default" || name === "module.exports" || isBuiltin(request)) continue;
    const found = resolver.resolve(request, file, "import");
    if (found !== null && detectedExports(found, resolver)?.has(name) === false)
      return `imports ${name} from "${request}", a CommonJS module in which Node does not detect that export`;
  }
  return null;
}

/** A resolver lasts as long as the files of its program stay the same. */
const detected = new WeakMap<Resolver, Map<string, ReadonlySet<string> | null>>();

/**
 * Returns the names that Node finds in the text of a CommonJS module, and of the modules that it re-exports
 * (`cjsPreparseModuleExports` in Node's translators.js). Returns null for any other module.
 */
function detectedExports(file: string, resolver: Resolver): ReadonlySet<string> | null {
  const known = detected.getOrInsertComputed(resolver, () => new Map());
  if (known.has(file)) return known.get(file)!;
  const lexed = /\.c?js$/.test(file) && resolver.declaredFormatOf(file) !== "module" ? lex(file) : null;
  const names = lexed && new Set(lexed.exports);
  // Re-exports may form a cycle.
  known.set(file, names);
  for (const request of lexed?.reexports ?? []) {
    const found = isBuiltin(request) ? null : resolver.resolve(request, file, "require");
    if (found !== null) for (const name of detectedExports(found, resolver) ?? []) names!.add(name);
  }
  return names;
}

function lex(file: string) {
  const { parse } = require("cjs-module-lexer") as typeof import("cjs-module-lexer");
  try {
    return parse(readFileSync(file, "utf8").replace(/^\uFEFF/, ""));
  } catch {
    // The lexer refuses the syntax of an ES module.
    return null;
  }
}
