import { existsSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { BuildFailure, BuildOptions, Metafile, Plugin } from "esbuild";
import { archivedText, packedText } from "../../os/own-files.ts";
import { readDocument } from "../files/document.ts";
import { IS_COMPILED, isOwnCode, PROJECT_ROOT } from "../files/project.ts";
import { importsInPackage, packagedLibrary, sourceOfModule } from "./hooks/chunks.ts";

/** Reads a simulation file as a module that imports the file's `code`. */
const SIMULATION_FILES: Plugin = {
  name: "simulation files",
  setup: (build) =>
    build.onLoad({ filter: /\.ya?ml$/ }, ({ path }) => {
      const { code } = Object(readDocument(path).value);
      const resolveDir = dirname(path);
      return {
        resolveDir,
        contents: typeof code === "string" ? `import ${JSON.stringify(resolve(resolveDir, code))}` : "",
      };
    }),
};

/** Returns the folder from which esbuild resolves the imports of a file. It must exist, unlike that of an archived file. */
export function resolveDirOf(file: string): string {
  return existsSync(file) ? dirname(file) : PROJECT_ROOT;
}

/**
 * Lets a bundle consist of seatrial's sources in a package too, and not of its chunks. Pages show those sources, coverage
 * measures them, and seeded bugs edit them.
 */
export const OWN_SOURCES: Plugin = {
  name: "own sources",
  setup(build) {
    if (!IS_COMPILED) return;
    build.onResolve({ filter: /\.(?:tsx?|mjs)$/ }, ({ path, importer }) => {
      const file = isAbsolute(path) || path.startsWith(".") ? resolve(importer, "..", path) : "";
      return packedText(file) === undefined ? null : { path: file };
    });
    build.onResolve({ filter: /^[\w@]/ }, ({ path, importer }) => {
      const library = isOwnCode(importer) ? packagedLibrary(path) : undefined;
      return library === undefined ? null : { path: library };
    });
    build.onLoad({ filter: /\.(?:tsx?|m?js)$/ }, ({ path }) => {
      const url = pathToFileURL(path).href;
      const isEntryPoint = importsInPackage(url) !== undefined;
      const contents = isEntryPoint ? `export * from ${JSON.stringify(sourceOfModule(url))};` : archivedText(path);
      return contents === undefined ? null : { contents, loader: "default", resolveDir: resolveDirOf(path) };
    });
  },
};

/**
 * Returns the given modules and all files that they import, directly or indirectly, each with its own imports. Packages
 * are not followed by default.
 *
 * @param directory the directory that paths in the result are relative to
 */
export async function followImports(
  modules: readonly string[],
  directory: string,
  options: BuildOptions = {},
): Promise<Metafile["inputs"]> {
  return (await analyzeImports(modules, directory, options)).inputs;
}

/** Bundles modules in memory, and returns esbuild's description of the files that it has read and kept. */
export async function analyzeImports(
  modules: readonly string[],
  directory: string,
  options: BuildOptions,
): Promise<Metafile> {
  const { build } = await import("esbuild");
  const { metafile } = await build({
    packages: "external",
    ...options,
    plugins: [SIMULATION_FILES, ...(options.plugins ?? [])],
    entryPoints: [...modules],
    absWorkingDir: directory,
    bundle: true,
    write: false,
    outdir: "none",
    metafile: true,
    platform: "node",
    format: "esm",
    logLevel: "silent",
  });
  return metafile;
}

/** The user's code that some modules need. All paths are absolute, and have no links. */
export interface ProjectCode {
  readonly entries: readonly string[];
  /** The entries and the files that they import, directly or not, including those of workspace packages. */
  readonly files: readonly string[];
  /** The `package.json` of each installed package that these files import. */
  readonly packages: readonly string[];
  /** For each of the files, those that it imports, by their specifiers. */
  readonly imports: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** Matches the folder of the installed package that contains a file. */
const INSTALLED = /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/;
/** Matches the copies that pnpm makes of the user's own packages. Their version does not identify their content. */
const COPIED = /[/\\]\.pnpm[/\\](?:[^/\\]+@)?file\+/;

/**
 * Finds the user's code from the sources of some modules. Node can load more than a bundler can, so an import that
 * cannot be found is skipped, and a file that cannot be parsed is listed without its imports.
 */
export async function traceProject(modules: readonly string[]): Promise<ProjectCode> {
  const existing = modules.filter((module) => existsSync(module)).map((module) => realpathSync(module));
  const entries = [...new Set(existing)].filter((file) => !isOwnCode(file));
  const files = new Set(entries);
  const packages = new Set<string>();
  const imports = new Map<string, Map<string, string>>();
  const plugin: Plugin = {
    name: "project code",
    setup: (build) =>
      build.onResolve({ filter: /./ }, async ({ path: request, kind, importer, resolveDir, pluginData }) => {
        if (kind === "entry-point" || pluginData === plugin) return undefined;
        if (isBuiltin(request) || /^seatrial(?:\/|$)/.test(request)) return { external: true };
        const { path } = await build.resolve(request, { kind, importer, resolveDir, pluginData: plugin });
        if (!existsSync(path) || isOwnCode(path)) return { external: true };
        const installed = request.startsWith(".") || COPIED.test(path) ? undefined : INSTALLED.exec(path)?.[0];
        if (installed === undefined) {
          files.add(path);
          imports.set(importer, (imports.get(importer) ?? new Map()).set(request, path));
        } else packages.add(join(installed, "package.json"));
        return installed === undefined && /\.[cm]?[jt]sx?$/.test(path) ? { path } : { external: true };
      }),
  };
  // Without a list of conditions, esbuild would add `module`, which Node does not know.
  const options: BuildOptions = { packages: "bundle", conditions: [], plugins: [plugin] };
  if (entries.length > 0)
    await followImports(entries, PROJECT_ROOT, options).then(
      // An import with a computed part matches files without asking the plugin.
      (inputs) => {
        for (const path of Object.keys(inputs)) files.add(resolve(PROJECT_ROOT, path));
      },
      (error: Partial<BuildFailure>) => {
        if (error.errors === undefined) throw error;
      },
    );
  const sorted = (paths: ReadonlySet<string>) => [...paths].filter((path) => existsSync(path)).sort();
  return { entries, files: sorted(files), packages: sorted(packages), imports };
}
