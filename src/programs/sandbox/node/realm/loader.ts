import type { CodeModule, LoadedModule } from "../modules/program.ts";
import { DECORATORS } from "./decorators.ts";
import * as es from "./es-modules.ts";
import { type Callback, type Host, type Later, type Members, nothing, underNames } from "./host.ts";
import type { Process, Runtime } from "./process.ts";
import { createSubstitutes } from "./substitutes.ts";

/** The `module` of CommonJS. */
interface CommonJsModule {
  id: string;
  path: string;
  exports: unknown;
  filename: string;
  loaded: boolean;
  children: CommonJsModule[];
  parent: CommonJsModule | null;
  readonly paths: readonly string[];
  require(request: string): unknown;
  load(path: string): void;
}

const coded = (code: string, message: string, members?: object) => Object.assign(new Error(message), { code }, members);

/**
 * Creates the equivalents of Node's CommonJS and ES module loaders. The host resolves and compiles the files, and these
 * loaders instantiate each file once per process. Returns the class `Module`, including the private members that
 * packages are known to wrap.
 */
export function createLoader(
  host: Host,
  runtime: Runtime,
  process: Process & { execPath?: string; binding?: Callback },
  later: Later,
) {
  const { gaps, importModule } = runtime;
  const { dirname, extname, resolve: resolvePath } = host.path.posix;
  const records = new Map<string, es.ModuleRecord>();
  const substitutes = createSubstitutes(host, runtime, later, (request) => importFrom(host.main, request));
  let main: CommonJsModule | undefined;

  // No class: packages call it without `new`, and read its members with `for…in`.
  function Module(this: CommonJsModule, id = "", parent: CommonJsModule | null = null) {
    this.id = id;
    this.path = dirname(id);
    this.exports = {};
    this.filename = id;
    this.loaded = false;
    this.children = [];
    Object.defineProperty(this, "parent", { value: parent, writable: true, configurable: true });
    parent?.children?.push(this);
  }
  const newModule = (id: string, parent: CommonJsModule | null) =>
    Reflect.construct(Module, [id, parent]) as CommonJsModule;

  // ---- Finding files

  const toPath = (url: string | URL) =>
    String(url).startsWith("file:") ? host.url.fileURLToPath(String(url)) : String(url);
  const toUrl = (path: string) => host.url.pathToFileURL(path).href;

  /**
   * Reports an unsupported call if an import refers to a file that the program itself wrote. Modules are loaded from
   * the real project, so a file that exists only on the simulated disk would otherwise seem to be missing.
   */
  function refuseIfWritten(request: string, from: string): void {
    if (!/^[./]/.test(request)) return;
    const path = resolvePath(dirname(from), request);
    if (["", ".js", ".json"].some((extension) => hasWritten(path + extension)))
      gaps.unsupported("loading a module that the program has written");
  }
  const hasWritten = (path: string) =>
    (process.binding!("fs") as { hasWritten(path: string): boolean }).hasWritten(path);

  function resolveFilename(
    request: string,
    parent?: CommonJsModule | null,
    _isMain?: boolean,
    options?: Members,
  ): string {
    if (host.isBuiltin(request)) return request;
    const from = parent?.filename ?? host.main;
    const folders = options?.paths as readonly string[] | undefined;
    for (const base of folders?.map((folder) => resolvePath(process.cwd(), folder, "_")) ?? [from]) {
      const found = host.resolveModule(request, base, "require");
      if (found !== null) return found;
    }
    refuseIfWritten(request, from);
    const requireStack = [];
    for (let at = parent; at; at = at.parent) requireStack.push(at.filename);
    const stack = requireStack.length === 0 ? "" : `\nRequire stack:\n- ${requireStack.join("\n- ")}`;
    throw coded("MODULE_NOT_FOUND", `Cannot find module '${request}'${stack}`, { requireStack });
  }

  function resolveImport(request: string, from: string): string {
    const name = request.startsWith("file:") ? toPath(request) : request;
    if (name.startsWith("node:")) throw coded("ERR_UNKNOWN_BUILTIN_MODULE", `No such built-in module: ${name}`);
    if (/^(data|https?):/.test(name)) gaps.unsupported("import of a URL");
    const found = host.resolveModule(name, from, "import");
    if (found !== null) return found;
    refuseIfWritten(name, from);
    const what = /^[./]/.test(name) ? `module '${resolvePath(dirname(from), name)}'` : `package '${name}'`;
    throw coded("ERR_MODULE_NOT_FOUND", `Cannot find ${what} imported from ${from}`);
  }

  function read(path: string): Exclude<LoadedModule, { place: string }> {
    if (hasWritten(path)) gaps.unsupported("loading a module that the program has written");
    const loaded = host.loadModule(path);
    if (!("place" in loaded)) return loaded;
    if (loaded.kind === "unsupported") gaps.unsupported(`the syntax of ${path} (${loaded.message})`);
    throw new SyntaxError(`${path}:${loaded.place}: ${loaded.message}`);
  }

  // ---- CommonJS

  function load(request: string, parent: CommonJsModule | null, isMain = false): unknown {
    const substitute = substitutes(request, parent?.filename ?? host.main);
    if (substitute !== undefined) return substitute();
    const path = loader._resolveFilename(request, parent, isMain);
    if (path[0] !== "/") return importModule(path);
    const known = loader._cache[path];
    if (known !== undefined) return known.exports;
    const module = newModule(path, parent);
    if (isMain) {
      main = Object.assign(module, { id: "." });
      Object.assign(process, { mainModule: main });
    }
    loader._cache[path] = module;
    try {
      (loader._extensions[extname(path)] ?? loader._extensions[".js"])(module, path);
      module.loaded = true;
    } finally {
      if (!module.loaded) delete loader._cache[path];
    }
    return module.exports;
  }

  function run(module: CommonJsModule, path: string): void {
    const loaded = read(path);
    if (loaded.kind === "json") module.exports = JSON.parse(loaded.text);
    else if (loaded.shape === null) {
      const { exports } = module;
      const importHere = (request: unknown) => importFrom(path, request, loaded.isNative || !loaded.isTyped);
      host.functionOf(loaded).call(exports, exports, requireOf(module), module, path, dirname(path), importHere);
    } else {
      const record = recordAt(path) as es.EsRecord;
      es.link(record);
      if (es.isAsync(record))
        throw coded(
          "ERR_REQUIRE_ASYNC_MODULE",
          `require() cannot be used on an ESM graph with top-level await: ${path}`,
        );
      es.evaluate(record);
      module.exports = es.requiredOf(record);
    }
  }

  function requireOf(module: CommonJsModule) {
    const require = (request: string) => module.require(request);
    const resolve = (request: string, options?: Members) => loader._resolveFilename(request, module, false, options);
    resolve.paths = (request: string) =>
      host.isBuiltin(request) ? null : request[0] === "." ? [module.path] : module.paths;
    require.resolve = resolve;
    require.main = main;
    require.extensions = loader._extensions;
    require.cache = loader._cache;
    return require;
  }

  function nodeModulePaths(folder: string): string[] {
    const own = folder.endsWith("/node_modules") ? [] : [resolvePath(folder, "node_modules")];
    return dirname(folder) === folder ? own : [...own, ...nodeModulePaths(dirname(folder))];
  }

  // ---- ES modules

  function recordFor(request: string, from: string): es.ModuleRecord {
    const substitute = substitutes(request, from);
    if (substitute !== undefined) return es.foreignRecord(substitute);
    if (!host.isBuiltin(request)) {
      // Each distinct query string in an import URL creates a separate instance of the module.
      const query = /^(?:[./]|file:)[^?]*(\?.*)$/.exec(request)?.[1] ?? "";
      return recordAt(resolveImport(request.slice(0, request.length - query.length), from), query);
    }
    const name = `node:${request.replace(/^node:/, "")}`;
    return (
      records.get(name) ??
      records
        .set(
          name,
          es.foreignRecord(() => importModule(name)),
        )
        .get(name)!
    );
  }

  function recordAt(path: string, query = ""): es.ModuleRecord {
    const known = records.get(path + query);
    if (known !== undefined) return known;
    const loaded = read(path);
    const record =
      loaded.kind === "code" && loaded.shape !== null
        ? es.esRecord(loaded.shape, sourceOf(path, loaded))
        : es.foreignRecord(() => loader._load(path, null));
    records.set(path + query, record);
    return record;
  }

  function sourceOf(path: string, loaded: CodeModule): es.EsSource {
    const { isNative, isTyped } = loaded;
    return {
      path,
      isNative,
      isTyped,
      find(request, index) {
        const known = loaded.imported[index];
        if (known !== undefined) return recordAt(known);
        const record = recordFor(request, path);
        if (record.shape !== null && !request.includes("?")) loaded.imported[index] = record.source.path;
        return record;
      },
      call(handle) {
        const outer = host.functionOf(loaded);
        // Only code that was written for a compiler takes these.
        const module = outer.length === 0 ? null : newModule(path, null);
        if (module !== null && path === host.main) main = module;
        const inner = module === null ? outer() : outer(module.exports, requireOf(module), module, path, dirname(path));
        return (inner as Callback)(handle, (request: unknown) => importFrom(path, request, isNative));
      },
      meta: () => ({
        dirname: dirname(path),
        filename: path,
        main: path === host.main,
        resolve(request: string) {
          if (host.isBuiltin(request)) return `node:${request.replace(/^node:/, "")}`;
          return /^([./]|\w+:)/.test(request)
            ? new URL(request, toUrl(path)).href
            : toUrl(resolveImport(request, path));
        },
        url: toUrl(path),
      }),
    };
  }

  async function importFrom(from: string, request: unknown, isNative = true): Promise<object> {
    // The importer finishes its own callback first.
    await undefined;
    const record = recordFor(String(request), from);
    es.link(record);
    const pending = es.evaluate(record);
    if (pending !== undefined) await pending;
    return es.namespaceOf(record, isNative);
  }

  /** Starts the program, and returns what it exports. */
  function runMain(): unknown {
    const loaded = read(host.main);
    Object.assign(process, { argv: [process.execPath, host.main, ...host.args] });
    // Loaders of plugins ask for this before they load a TypeScript file.
    if (loaded.kind === "code" && loaded.isTyped) Object.assign(process, { _preload_modules: ["tsx"] });
    if (loaded.kind === "json" || loaded.shape === null) return loader._load(host.main, null, true);
    const record = recordAt(host.main) as es.EsRecord;
    es.link(record);
    es.evaluate(record);
    return es.observedExportsOf(record);
  }

  Object.assign(Module.prototype, {
    require(this: CommonJsModule, request: string) {
      if (typeof request !== "string")
        throw Object.assign(new TypeError('The "id" argument must be of type string'), {
          code: "ERR_INVALID_ARG_TYPE",
        });
      return loader._load(request, this);
    },
    load(this: CommonJsModule, path: string) {
      this.filename = path;
      run(this, path);
      this.loaded = true;
    },
    _compile: gaps.stub("module._compile"),
  });
  Object.defineProperty(Module.prototype, "paths", {
    get(this: CommonJsModule) {
      return Object.assign(this, { paths: nodeModulePaths(this.path) }).paths;
    },
    set(value) {
      Object.defineProperty(this, "paths", { value, writable: true, enumerable: true, configurable: true });
    },
  });

  const loader = Object.assign(Module, {
    Module,
    _cache: Object.create(null) as Record<string, CommonJsModule | undefined>,
    _extensions: Object.assign(Object.create(null), underNames(".js .json .ts .tsx", run)) as Record<
      string,
      typeof run
    >,
    _load: load,
    _resolveFilename: resolveFilename,
    _nodeModulePaths: nodeModulePaths,
    _pathCache: {},
    _initPaths: gaps.stub("NODE_PATH"),
    globalPaths: [],
    builtinModules: [...host.builtinModules],
    isBuiltin: host.isBuiltin,
    createRequire(from: string | URL) {
      const path = toPath(from);
      return requireOf(newModule(path.endsWith("/") ? `${path}_` : path, null));
    },
    runMain,
    enableCompileCache: () => ({ status: 3 }),
    findSourceMap: nothing,
    syncBuiltinESMExports: nothing,
  });
  Object.defineProperties(globalThis, {
    // For code that `new Function` makes. A module has its own.
    $$import: { value: (request: unknown) => importFrom(host.main, request) },
    $$decorators: { value: DECORATORS },
  });
  return gaps.complete("module", loader);
}
