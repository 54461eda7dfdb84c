import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import type { PathsMatcher, TsConfigJson } from "get-tsconfig";
import type { ResolverFactory } from "oxc-resolver";
import { packageNameOf } from "../../../../os/packages.ts";
import { aliasedPaths } from "./aliases.ts";

// Suites without programs do not pay for loading these libraries.
const require = createRequire(import.meta.url);

/**
 * Whether a module is loaded with `require` or with `import`. This selects among the conditional `exports` of a
 * package.
 */
export type RequestKind = "require" | "import";

/** The settings of a tsconfig.json, with those that it extends. */
export interface Tsconfig {
  readonly options: TsConfigJson.CompilerOptions;
  readonly paths: PathsMatcher | null;
}

export const TYPESCRIPT_FILE = /\.([cm]?ts|[jt]sx)$/;

/**
 * Resolves imports to the real paths of modules. It accepts everything that Node does, and also what TypeScript runners
 * accept: an import may omit its extension, name a folder, name `a.js` for `a.ts`, or use `paths` and `baseUrl`.
 */
export class Resolver {
  /** The packages that have been resolved: each package name, with the folders that imported it. */
  readonly packages = new Map<string, Set<string>>();
  readonly #resolvers: Readonly<Record<RequestKind, readonly [ResolverFactory, ResolverFactory]>>;
  readonly #ofNode: ResolverFactory;
  readonly #tsconfigs = new Map<string, Tsconfig | null>();
  readonly #jsconfigs = new Map<string, Tsconfig | null>();
  readonly #types = new Map<string, unknown>();

  constructor() {
    const { ResolverFactory } = require("oxc-resolver") as typeof import("oxc-resolver");
    const base = new ResolverFactory({});
    const forKind = (kind: RequestKind) => {
      const common = { conditionNames: ["node", kind, "module-sync"], nodePath: false };
      const scripts = [".js", ".json", ".node"];
      const typed = [".ts", ".tsx"];
      const aliases = { ".js": [".js", ...typed], ".mjs": [".mjs", ".mts"], ".cjs": [".cjs", ".cts"] };
      return [
        base.cloneWithOptions({ ...common, extensions: [...scripts, ...typed, ".jsx"], extensionAlias: aliases }),
        // Beside `a.ts`, an `a.js` is what a compiler once made of it.
        base.cloneWithOptions({
          ...common,
          extensions: [...typed, ...scripts, ".jsx"],
          extensionAlias: { ".js": [...typed, ".js"], ".mjs": [".mts", ".mjs"], ".cjs": [".cts", ".cjs"] },
        }),
      ] as const;
    };
    this.#resolvers = { require: forKind("require"), import: forKind("import") };
    const conditionNames = ["node", "import", "module-sync"];
    this.#ofNode = base.cloneWithOptions({ conditionNames, nodePath: false, fullySpecified: true });
  }

  /** Whether Node finds an `import`. It adds no extension, and knows no aliases. */
  isFoundByNode(request: string, from: string): boolean {
    const resolver = packageNameOf(request) === request ? this.#resolvers.import[0] : this.#ofNode;
    return resolver.sync(dirname(from), request).path !== undefined;
  }

  /**
   * Resolves the import specifier `request` in the file `from`. Returns the real path of the imported file, or null if
   * there is none.
   */
  resolve(request: string, from: string, kind: RequestKind): string | null {
    const isTyped = TYPESCRIPT_FILE.test(from);
    const isRelative = /^\.\.?(\/|$)/.test(request);
    const find = (name: string, as: RequestKind) =>
      this.#resolvers[as][Number(isTyped && (isRelative || name !== request))]!.sync(dirname(from), name).path;
    const mapped = isRelative ? [] : this.#pathsFor(request, from);
    // Node knows no tsconfig.json, so JavaScript gets from there only what Node would not find.
    for (const name of isTyped ? [...mapped, request] : [request, ...mapped]) {
      // TypeScript's `import` may have become `require`.
      const found = find(name, kind) ?? (isTyped && kind === "require" ? find(name, "import") : undefined);
      if (found === undefined) continue;
      const used = /[\\/]node_modules[\\/]/.test(found) ? packageNameOf(name) : undefined;
      if (used !== undefined) this.packages.getOrInsert(used, new Set()).add(dirname(from));
      return found;
    }
    return null;
  }

  #pathsFor(request: string, from: string): readonly string[] {
    try {
      const config = this.tsconfigOf(from) ?? readNearest(this.#jsconfigs, from, "jsconfig.json");
      return [...(config?.paths?.(request) ?? []), ...aliasedPaths(request, from)];
    } catch {
      // Compiling a TypeScript file reports it. JavaScript runs without it.
      return [];
    }
  }

  /**
   * The nearest tsconfig.json above a file. Installed packages have none.
   *
   * @throws Error if it, or one that it extends, cannot be read
   */
  tsconfigOf(file: string): Tsconfig | null {
    return readNearest(this.#tsconfigs, file, "tsconfig.json");
  }

  /**
   * Returns the module format that a file's extension or package.json declares. Returns null if neither does, so that
   * the file's syntax has to decide.
   */
  declaredFormatOf(file: string): "module" | "commonjs" | null {
    if (/\.m[jt]s$/.test(file)) return "module";
    if (/\.c[jt]s$/.test(file)) return "commonjs";
    const type = nearest(this.#types, dirname(file), "package.json", (path) => {
      try {
        return JSON.parse(readFileSync(path, "utf8").trim()).type;
      } catch {
        return null;
      }
    });
    return type === "module" || type === "commonjs" ? type : null;
  }
}

function readNearest(known: Map<string, Tsconfig | null>, file: string, name: string): Tsconfig | null {
  if (/[\\/]node_modules[\\/]/.test(file)) return null;
  return nearest(known, dirname(file), name, (path) => {
    const { parseTsconfig, createPathsMatcher } = require("get-tsconfig") as typeof import("get-tsconfig");
    try {
      const config = parseTsconfig(path);
      // The simulator runs the sources as ts-node does, so its section overrides the options for a build.
      const { "ts-node": ofTsNode } = config as { "ts-node"?: Pick<TsConfigJson, "compilerOptions"> };
      const options = { ...config.compilerOptions, ...ofTsNode?.compilerOptions };
      return { options, paths: createPathsMatcher({ path, config }) };
    } catch (error) {
      throw new Error(`${path}: ${(error as Error).message}`);
    }
  });
}

/**
 * Finds the nearest file called `name`, searching upwards from `folder` and stopping at node_modules. Returns the
 * result of `read` for that file, or null if there is none. `known` caches the results by folder.
 */
function nearest<T>(known: Map<string, T | null>, folder: string, name: string, read: (path: string) => T): T | null {
  if (!known.has(folder)) {
    const path = join(folder, name);
    const isLast = dirname(folder) === folder || basename(folder) === "node_modules";
    known.set(folder, existsSync(path) ? read(path) : isLast ? null : nearest(known, dirname(folder), name, read));
  }
  return known.get(folder) ?? null;
}
