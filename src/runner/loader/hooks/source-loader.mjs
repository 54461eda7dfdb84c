// Loads TypeScript on Node 20 without module hooks, which take a round trip to their thread for every import.
//
// Node 20 cannot load a `.ts` file itself, but it can link an import to one that is already loaded, and it evaluates any
// text as the ES module of a file when `require` asks for that. So each module is evaluated here after its imports. The
// results are ordinary ES modules with the URLs of their sources, and modules that hooks load later share them.
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import Module from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readCacheEntry, writeCacheEntry } from "./compiler.mjs";

/** The compiler prints each import declaration on one line. */
const RELATIVE_IMPORT = /^(import|(?:import|export) [^;"\n]*from) "(\.[^"]+)";$/gm;

/** @typedef {{ readonly file: string, readonly code: string }} CompiledModule */

export class SourceLoader {
  #cache;
  #compile;
  /** @type {Map<string, unknown>} The exports of each loaded file. */
  #exports = new Map();
  /** @type {Map<string, unknown>} Node.js fails an internal assertion if it links a broken module a second time. */
  #errors = new Map();

  /**
   * @param {string} cache a private directory for compiled sources
   * @param {(source: string, file: string) => string} compile
   */
  constructor(cache, compile) {
    this.#cache = cache;
    this.#compile = compile;
  }

  /**
   * Loads a module, and returns its exports. If it needs a top-level `await`, it is only linked, and the result is
   * undefined. An `import()` then evaluates it.
   *
   * @param {string} file an absolute path
   */
  load(file) {
    this.#visit(file, []);
    return this.#exports.get(file);
  }

  /**
   * Loads the strongly connected components of a module's imports, as Tarjan's algorithm finds them.
   *
   * @param {string} file
   * @param {CompiledModule[]} waiting the modules whose component is not yet complete
   * @returns {number} the lowest index in `waiting` that the module imports, directly or not
   */
  #visit(file, waiting) {
    if (this.#exports.has(file)) return Number.POSITIVE_INFINITY;
    if (this.#errors.has(file)) throw this.#errors.get(file);
    const earlier = waiting.findIndex((module) => module.file === file);
    if (earlier >= 0) return earlier;
    const code = this.#compile(readFileSync(file, "utf8"), file);
    const index = waiting.push({ file, code }) - 1;
    let lowest = index;
    for (const [, , specifier = ""] of code.matchAll(RELATIVE_IMPORT)) {
      const imported = join(file, "..", specifier);
      // Node.js reports a missing file, together with its importer.
      if (specifier.endsWith(".ts") && !this.#exports.has(imported) && existsSync(imported))
        lowest = Math.min(lowest, this.#visit(imported, waiting));
    }
    if (lowest < index) return lowest;
    const component = waiting.splice(index);
    for (const module of component.length === 1 ? component : this.#copyCycle(component)) this.#evaluate(module);
    return Number.POSITIVE_INFINITY;
  }

  /**
   * No module of an import cycle can go first, so Node.js must read them itself. Writes them to the cache, and returns
   * modules that export the same. They cannot use `import.meta`, because it would describe the copies.
   *
   * @param {readonly CompiledModule[]} cycle
   * @returns {CompiledModule[]}
   */
  #copyCycle(cycle) {
    const digest = hash("sha1", JSON.stringify([this.#cache, cycle]));
    const copies = new Map(cycle.map(({ file }, i) => [file, join(this.#cache, `${digest}-${i}.mjs`)]));
    const pathOf = (/** @type {string} */ file) => copies.get(file) ?? file;
    return cycle.map(({ file, code }) => {
      if (code.includes("import.meta"))
        throw new Error(`${file}: on Node 20, a module in an import cycle cannot use import.meta or import()`);
      const linked = code.replace(
        RELATIVE_IMPORT,
        (_declaration, start, specifier) => `${start} "${pathToFileURL(pathOf(join(file, "..", specifier)))}";`,
      );
      const copy = pathOf(file);
      // Stacks, debuggers and V8's coverage use this URL. V8 would ignore one with a quotation mark.
      const url = pathToFileURL(file).href.replaceAll("'", "%27");
      const text = `${linked}\n//# sourceURL=${url}\n`;
      if (readCacheEntry(copy) !== text) writeCacheEntry(copy, text);
      return { file, code: `export * from "${pathToFileURL(copy)}";\n//# sourceURL=${digest}` };
    });
  }

  /** @param {CompiledModule} compiled */
  #evaluate({ file, code }) {
    const module = /** @type {Module & { _compile(code: string, file: string, format: string): void }} */ (
      new Module(file)
    );
    try {
      module._compile(code, file, "module");
      this.#exports.set(file, module.exports);
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error)?.code !== "ERR_REQUIRE_ASYNC_MODULE") {
        this.#errors.set(file, error);
        throw error;
      }
      this.#exports.set(file, undefined);
    }
  }
}
