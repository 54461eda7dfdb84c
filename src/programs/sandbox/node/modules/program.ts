import { readFileSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import vm from "node:vm";
import { splitAtSourceMap } from "../../../../instrumentation/insertions.ts";
import type { ModuleShape } from "../instrument/es-module.ts";
import { SCRIPT_START } from "../instrument/wrap.ts";
import { usesBabel } from "./aliases.ts";
import { type CompiledModule, compileModule, locatorOf, type ModuleSource } from "./compile.ts";
import { refusalOfNode } from "./node-rules.ts";
import { Project } from "./project.ts";
import { type RequestKind, Resolver, TYPESCRIPT_FILE } from "./resolver.ts";
import { becomesCommonJs, needsTsc, SourceError } from "./typescript.ts";

/** A module that can run. All processes of a thread share its script, and so its bytecode. */
export interface CodeModule {
  readonly kind: "code";
  /** The imports and exports of an ES module. Null for a CommonJS module. */
  readonly shape: ModuleShape | null;
  /**
   * Whether Node itself would treat the file as an ES module. If so, its default import of a CommonJS module is always
   * `module.exports`.
   */
  readonly isNative: boolean;
  readonly isTyped: boolean;
  /** What Node would refuse in the module, if Node itself starts the program. */
  readonly refusal: string | null;
  /**
   * For each of this module's imports, the path of the ES module that it resolves to. An entry is filled in once a
   * process has resolved it.
   */
  readonly imported: (string | undefined)[];
  readonly compiled: CompiledModule;
  readonly path: string;
  readonly code: string;
  readonly script: vm.Script;
}

export type LoadedModule =
  | CodeModule
  | { readonly kind: "json"; readonly text: string }
  /**
   * A module that cannot be loaded. `invalid` means that Node would reject it too. `unsupported` means that V8 rejects
   * the code that the simulator compiled it to.
   */
  | { readonly kind: "invalid" | "unsupported"; readonly place: string; readonly message: string };

/**
 * The compiled scripts, by cache file and script name. A program that is prepared again reuses the scripts of its
 * unchanged modules.
 */
const scripts = new Map<string, vm.Script>();

/** The modules of a program. Its methods take and return the paths that the program sees, unless they say otherwise. */
export class Program {
  readonly project: Project;
  readonly main: string;
  /** The real path of the program's main file, as the caller gave it. */
  readonly file: string;
  /** The program's own modules, and all other modules that one of its processes has loaded in this thread. */
  readonly used = new Set<CodeModule>();
  readonly #isCompiled: boolean;
  readonly #resolver = new Resolver();
  readonly #instrument: (file: string) => string | null;
  readonly #resolved = { require: new Map<string, Resolutions>(), import: new Map<string, Resolutions>() };
  readonly #modules = new Map<string, LoadedModule>();
  readonly #byPath = new Map<string, { script: string; locate?: ReturnType<typeof locatorOf> }>();

  /**
   * @param main the real path of the program's main file
   * @param instrument returns the instrumented source to use instead of a real file, or null to use the file as it is
   */
  constructor(main: string, root: string, instrument: (file: string) => string | null) {
    this.project = new Project(root);
    this.main = this.project.seenPath(realpathSync(main));
    this.file = main;
    this.#isCompiled = TYPESCRIPT_FILE.test(main) || usesBabel(root);
    this.#instrument = instrument;
  }

  /**
   * Resolves the import specifier `request` in the module `from`. Returns the path of the imported module, or null if
   * there is none.
   */
  resolve(request: string, from: string, kind: RequestKind): string | null {
    const known = this.#resolved[kind].getOrInsertComputed(from, () => new Map());
    return known.getOrInsertComputed(request, () => {
      const target = request.startsWith("/") ? this.project.realPath(request) : request;
      const real = target === null ? null : this.#resolver.resolve(target, this.realFile(from), kind);
      return real === null ? null : this.project.seenPath(real);
    });
  }

  /**
   * Returns the real path of a module, with symbolic links resolved. A package looks for its dependencies from its real
   * location, not from a link to it.
   */
  realFile(path: string): string {
    const real = this.project.realPath(path) ?? join(this.project.root, "[eval]");
    try {
      return realpathSync.native(real);
    } catch {
      return real;
    }
  }

  /**
   * Returns the installed packages that the program has used in this thread, each with the real folder of a module that
   * imports it.
   */
  usedPackages(): readonly (readonly [name: string, from: string])[] {
    return [...this.#resolver.packages].flatMap(([name, folders]) => [...folders].map((from) => [name, from] as const));
  }

  isLoaded(path: string): boolean {
    return this.#modules.has(path);
  }

  /** The module at a path that `resolve` has returned. */
  load(path: string): LoadedModule {
    return this.#modules.getOrInsertComputed(path, () => this.#read(path));
  }

  #read(path: string): LoadedModule {
    const file = this.realFile(path);
    const text = readFileSync(file, "utf8");
    if (file.endsWith(".json")) return { kind: "json", text: text.replace(/^\uFEFF/, "") };
    const source = this.#sourceOf(file, !path.includes("/node_modules/"), text);
    let compiled: CompiledModule;
    try {
      compiled = compileModule(source);
    } catch (error) {
      if (!(error instanceof SourceError)) throw error;
      return { kind: "invalid", place: `${error.line}:${error.column}`, message: error.message };
    }
    // Debuggers need a real file with the source map. Vitest would count a file with our counters twice by that URL.
    const hasUrl = source.isOwn && source.text === text;
    const code = compiled.script + (hasUrl ? `//# sourceURL=${pathToFileURL(compiled.cacheFile)}\n` : "");
    const key = `${compiled.cacheFile} ${path}`;
    try {
      if (!scripts.has(key)) scripts.set(key, new vm.Script(code, { filename: path }));
    } catch (error) {
      return { kind: "unsupported", place: "1:0", message: (error as Error).message };
    }
    this.#byPath.set(path, { script: compiled.script });
    const isNative = source.declared === "module";
    const isTyped = TYPESCRIPT_FILE.test(file);
    return {
      kind: "code",
      shape: compiled.shape,
      isNative,
      isTyped,
      refusal: this.#isCompiled || isTyped ? null : refusalOfNode(source, compiled, this.#resolver),
      imported: [],
      compiled,
      path,
      code,
      script: scripts.get(key)!,
    };
  }

  #sourceOf(file: string, isOwn: boolean, text: string): ModuleSource {
    const resolver = this.#resolver;
    const declared = resolver.declaredFormatOf(file);
    const options = TYPESCRIPT_FILE.test(file) ? (resolver.tsconfigOf(file)?.options ?? null) : null;
    const wantsTsc = options !== null && needsTsc(options, becomesCommonJs(declared, options) ? "commonjs" : "module");
    const [main, manifest] = ["typescript", "typescript/package.json"].map((name) =>
      wantsTsc ? resolver.resolve(name, file, "require") : null,
    );
    const version: string = manifest ? JSON.parse(readFileSync(manifest, "utf8")).version : "";
    // From version 7, TypeScript is a native program without this API.
    const tsc = main && Number.parseInt(version, 10) < 7 ? { file: main, version } : null;
    return { file, text: this.#instrument(file) ?? text, isOwn, declared, options, tsc };
  }

  /**
   * Returns the real paths of the program's own modules that its main file imports, directly or indirectly.
   *
   * @throws Error that names the file and line of a syntax error, or of an import of a project file that is missing
   */
  listOwnFiles(): readonly string[] {
    const paths = new Set([this.main]);
    // The loop also visits the paths that it adds.
    for (const path of paths) {
      const module = this.load(path);
      if (module.kind === "invalid") throw new Error(`${this.realFile(path)}:${module.place}: ${module.message}`);
      if (module.kind !== "code") continue;
      // V8's coverage then has it, even if no process loads it.
      this.used.add(module);
      for (const { request, kind, at } of module.compiled.requests) {
        if (isBuiltin(request)) continue;
        const found = this.resolve(request, path, kind === "require" ? kind : "import");
        if (found === null && kind === "static" && request.startsWith(".")) {
          const { line } = this.sourcePlaceOf(module.path, ...at) ?? { line: at[0] };
          throw new Error(`${this.realFile(path)}:${line}: there is no module ${JSON.stringify(request)}`);
        }
        if (found !== null && !found.includes("/node_modules/") && /\.[cm]?[jt]sx?$/.test(found)) paths.add(found);
      }
    }
    return [...paths].map((path) => this.realFile(path));
  }

  /** The place in the source for a place in a script, or null if that is not a module of the program. */
  sourcePlaceOf(path: string, line: number, column: number) {
    const known = this.#byPath.get(path);
    if (known === undefined) return null;
    known.locate ??= locatorOf(splitAtSourceMap(known.script)!.map);
    const place = known.locate(line, column);
    return place && { ...place, file: place.file === null ? path : this.project.seenPath(place.file) };
  }

  /** A place in a script as `file:line:column` of its source; null if it is not in a module of the program. */
  locate(path: string, line: number, column: number): string | null {
    const place = this.sourcePlaceOf(path, line, column);
    return place && `${place.file}:${place.line}:${place.column}`;
  }
}

type Resolutions = Map<string, string | null>;

/**
 * Evaluates the compiled modules of a program in the V8 context (realm) of one simulated process. For each module, it
 * provides the wrapper function that runs the module's code in that context.
 */
export class ModuleFunctions {
  readonly #program: Program;
  readonly #context: vm.Context;
  readonly #functions = new Map<CodeModule, unknown>();

  /**
   * Evaluates the scripts of all modules that earlier processes have used, before any program code runs. Doing that
   * later would be wrong: Node drains the realm's microtask queue whenever a script finishes, which must not happen in
   * the middle of a callback.
   */
  constructor(program: Program, context: vm.Context) {
    this.#program = program;
    this.#context = context;
    for (const module of program.used) this.#functions.set(module, module.script.runInContext(context));
  }

  functionOf(module: CodeModule): unknown {
    const known = this.#functions.get(module);
    if (known !== undefined) return known;
    this.#program.used.add(module);
    // Unlike running the script, `compileFunction` does not drain microtasks, but it shares no compiled code with other
    // realms. The padding keeps all source positions the same as in the script.
    const body = "return".padEnd(SCRIPT_START.length) + module.code.slice(SCRIPT_START.length);
    return vm.compileFunction(body, [], { filename: module.path, parsingContext: this.#context })();
  }
}
