/** Writes the chunks of the package, and the libraries that they import. */
import { hash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { builtinModules, isBuiltin } from "node:module";
import { dirname, join, posix, resolve } from "node:path";
import { decode, encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import { type BuildOptions, build, type Plugin, transform } from "esbuild";
import type { SourceMap } from "../../src/instrumentation/source-map.ts";
import { pathFrom } from "../../src/os/files.ts";
import { PROJECT_ROOT } from "../../src/os/own-files.ts";
import {
  libraryPath,
  type ModuleTable,
  reexportFromChunk,
  reexportFromModules,
} from "../../src/runner/loader/hooks/chunks.ts";
import { isDependency } from "./entry-points.ts";
import { licencesOf } from "./licences.ts";
import { compiledPathOf, type Plan, PRODUCTS } from "./module-table.ts";

const DIST = join(PROJECT_ROOT, "dist");

/** Nothing is minified: stacks need the names, and the bundler of pages needs the annotations of pure calls. */
const OPTIONS = {
  absWorkingDir: PROJECT_ROOT,
  outdir: DIST,
  bundle: true,
  format: "esm",
  legalComments: "none",
  charset: "utf8",
} satisfies BuildOptions;

/** Returns the source maps of the chunks, by their paths in `dist`. */
export async function bundle({ modules, entryPoints }: Plan): Promise<ReadonlyMap<string, string>> {
  const chunks = [...new Set(Object.values(modules).map(({ chunk }) => chunk))];
  const libraries = new Set<string>();
  const { outputFiles } = await build({
    ...OPTIONS,
    entryPoints: chunks.map((chunk) => ({ in: `chunk:${chunk}`, out: chunk })),
    platform: "node",
    sourcemap: "external",
    sourcesContent: false,
    write: false,
    plugins: [linkChunks(modules, libraries), keepOwnUrls(modules)],
  });
  const maps = new Map<string, string>();
  for (const { path, text } of outputFiles) {
    // Each name has its own extension before the one that esbuild appends.
    const file = path.replace(/\.js(?=(?:\.map)?$)/, "");
    mkdirSync(dirname(file), { recursive: true });
    if (file.endsWith(".map")) maps.set(pathFrom(DIST, file), reducedMap(text, dirname(file)));
    else writeFileSync(file, text);
  }
  for (const path of entryPoints.filter((one) => !chunks.includes(one))) {
    mkdirSync(dirname(join(DIST, path)), { recursive: true });
    writeFileSync(join(DIST, path), reexportFromChunk(modules[path]!, specifierOf(path, modules[path]!.chunk)));
  }
  await bundleLibraries([...libraries].sort());
  return maps;
}

/** Returns a source map whose paths start at the package. It names only lines, which makes it a quarter of the size. */
function reducedMap(map: string, folder: string): string {
  const { sources, mappings } = JSON.parse(map) as SourceMap;
  const lines = decode(mappings).map((segments) =>
    segments.flatMap(([column, source = 0, line = 0], i): SourceMapSegment[] =>
      line === segments[i - 1]?.[2] ? [] : [[column, source, line, 0]],
    ),
  );
  const paths = sources.map((source) => pathFrom(PROJECT_ROOT, resolve(folder, source)));
  return JSON.stringify({ version: 3, sources: paths, mappings: encode(lines) });
}

const moduleAt = (file: string) => compiledPathOf(pathFrom(PROJECT_ROOT, file));
const specifierOf = (from: string, to: string) =>
  posix.relative(`/${posix.dirname(from)}`, `/${to}`).replace(/^(?!\.\.)/, "./");

/** Redirects each import that leaves its chunk, and collects the libraries that are not dependencies of the package. */
function linkChunks(modules: ModuleTable, libraries: Set<string>): Plugin {
  const external = (path: string) => ({ path, external: true });
  return {
    name: "chunks",
    setup(bundler) {
      bundler.onResolve({ filter: /./ }, ({ path, kind, importer, namespace }) => {
        if (kind === "entry-point") return { path: path.slice("chunk:".length), namespace: "chunk" };
        if (namespace === "chunk") return { path: join(PROJECT_ROOT, path.replace(/\.js$/, ".ts")) };
        if (namespace === "link" || isBuiltin(path) || isDependency(path)) return external(path);
        const { chunk } = modules[moduleAt(importer)]!;
        if (!path.startsWith(".")) {
          libraries.add(path);
          return external(specifierOf(chunk, libraryPath(path)));
        }
        const file = resolve(importer, "..", path);
        const imported = modules[moduleAt(file)]!;
        if (pathFrom(PROJECT_ROOT, file) === PRODUCTS) return external("#products");
        if (kind === "dynamic-import") return external(specifierOf(chunk, moduleAt(file)));
        if (imported.chunk === chunk) return { path: file };
        const specifier = specifierOf(chunk, imported.chunk);
        if (imported.suffix === "") return external(specifier);
        const pluginData = reexportFromChunk(imported, specifier, namesUsedIn(importer, path, imported.exports));
        // The modules of a chunk share equal links.
        return { path: hash("sha1", pluginData, "hex").slice(0, 12), namespace: "link", pluginData };
      });
      bundler.onLoad({ filter: /./, namespace: "link" }, ({ pluginData }) => ({ contents: pluginData }));
      bundler.onLoad({ filter: /./, namespace: "chunk" }, ({ path }) => ({
        contents: reexportFromModules(modules, path, (one) => one),
      }));
    },
  };
}

/** Returns the exports of a module that an importer may use. esbuild would keep the imports of all others too. */
function namesUsedIn(importer: string, specifier: string, exports: readonly string[]): readonly string[] {
  const pattern = new RegExp(`^(?:import|export) ([^;]*) from "${RegExp.escape(specifier)}";$`, "gm");
  const clauses = [...readFileSync(importer, "utf8").matchAll(pattern)].map(([, clause]) => clause).join(" ");
  const words: readonly string[] = clauses.match(/[\w$]+|\*/g) ?? [];
  return exports.filter((name) => name === "default" || words.includes("*") || words.includes(name));
}

/** Gives each module the `import.meta.url` that it would have as a file of its own. */
function keepOwnUrls(modules: ModuleTable): Plugin {
  return {
    name: "own URLs",
    setup: (bundler) =>
      bundler.onLoad({ filter: /\.(?:ts|mjs)$/, namespace: "file" }, async ({ path }) => {
        const [source, own] = [readFileSync(path, "utf8"), moduleAt(path)];
        const { chunk } = modules[own]!;
        if (chunk === own || !source.includes("import.meta.url")) return undefined;
        const { code } = await transform(source, {
          loader: "ts",
          tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
          define: { "import.meta.url": "moduleUrl" },
          banner: `const moduleUrl = new URL("${specifierOf(chunk, own)}", import.meta.url).href;`,
          sourcefile: path,
          sourcemap: "inline",
        });
        return { contents: code };
      }),
  };
}

/** As dependencies, these libraries would be half of an installation, and each thread would load hundreds of their files. */
async function bundleLibraries(specifiers: readonly string[]): Promise<void> {
  const { metafile } = await build({
    ...OPTIONS,
    entryPoints: specifiers.map((specifier) => ({
      in: specifier,
      out: libraryPath(specifier).slice(0, -".js".length),
    })),
    chunkNames: "libraries/[hash]",
    splitting: true,
    metafile: true,
    // Pages use the same files.
    platform: "neutral",
    mainFields: ["module", "main"],
    external: builtinModules.flatMap((name) => [name, `node:${name}`]),
    banner: { js: "const require = globalThis.process?.getBuiltinModule;" },
  });
  writeFileSync(join(DIST, "libraries/licences.txt"), licencesOf(metafile));
}
