/**
 * Divides the modules into chunks. Modules share a chunk if the same listed entry points import them, so those load no more
 * code than in a checkout. The other targets of `import()` are many, and divide only the modules that no listed one needs.
 */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { build } from "esbuild";
import { PROJECT_ROOT } from "../../src/os/own-files.ts";
import type { ModuleTable } from "../../src/runner/loader/hooks/chunks.ts";
import { ALONE, ENTRY_POINTS, OWN_CHUNKS } from "./entry-points.ts";

/** The condition of the import `#products` chooses whether this module or its variant is loaded. */
export const PRODUCTS = "src/entries/products.ts";

interface Source {
  readonly exports: readonly string[];
  readonly imports: readonly string[];
  readonly dynamicImports: readonly string[];
}

type Sources = ReadonlyMap<string, Source>;

export const compiledPathOf = (source: string): string => source.replace(/\.ts$/, ".js");

export interface Plan {
  readonly modules: ModuleTable;
  /** The modules that need a file at their own path. */
  readonly entryPoints: readonly string[];
}

export async function planChunks(): Promise<Plan> {
  const sources = await readSources(ENTRY_POINTS);
  const entryPoints = [
    ...new Set([...ENTRY_POINTS, ...sources.values().flatMap(({ dynamicImports }) => dynamicImports)]),
  ];
  const chunks = chunksOf(sources, entryPoints);
  assertNoCycle(sources, chunks);
  const rows = [...sources].map(([source, { imports }], i) => {
    const [path, chunk] = [compiledPathOf(source), chunks.get(source)!];
    const suffix = path === chunk ? "" : `$${i}`;
    return [path, { chunk, suffix, exports: exportsOf(source, sources), imports: imports.map(compiledPathOf) }];
  });
  return { modules: Object.fromEntries(rows), entryPoints: entryPoints.map(compiledPathOf) };
}

/** Returns some modules and all that they import, sorted by their paths. */
async function readSources(roots: readonly string[]): Promise<Sources> {
  const options = { absWorkingDir: PROJECT_ROOT, bundle: true, write: false, metafile: true, outdir: "none" } as const;
  const esm = { ...options, format: "esm", platform: "node" } as const;
  const asEntryPoints = (paths: readonly string[]) => paths.map((path) => ({ in: path, out: path }));
  const all = await build({ ...esm, entryPoints: asEntryPoints(roots), packages: "external", splitting: true });
  const paths = Object.keys(all.metafile.inputs).sort();
  const separate = await build({ ...esm, entryPoints: asEntryPoints(paths), external: ["*"] });
  const outputs = new Map(Object.values(separate.metafile.outputs).map((output) => [output.entryPoint, output]));
  const entries = paths.map((path): [string, Source] => {
    const imported = all.metafile.inputs[path]!.imports.filter(({ external }) => !external);
    const ofKind = (wanted: string) => [...new Set(imported.flatMap((one) => (one.kind === wanted ? one.path : [])))];
    const { exports } = outputs.get(path)!;
    return [path, { exports, imports: ofKind("import-statement"), dynamicImports: ofKind("dynamic-import") }];
  });
  return new Map(entries);
}

function exportsOf(path: string, sources: Sources): readonly string[] {
  const stars = readFileSync(join(PROJECT_ROOT, path), "utf8").matchAll(/^export \* from "(\..*)";$/gm);
  const passedOn = stars.flatMap(([, specifier]) => exportsOf(posix.join(posix.dirname(path), specifier!), sources));
  return [...new Set([...sources.get(path)!.exports, ...passedOn])];
}

function importsOf(path: string, sources: Sources): readonly string[] {
  return sources.get(path)!.imports.filter((imported) => imported !== PRODUCTS);
}

/** Returns the chunk of each source. A chunk with an entry point has the path of that entry point. */
function chunksOf(sources: Sources, entryPoints: readonly string[]): ReadonlyMap<string, string> {
  const folderOf = (path: string) => OWN_CHUNKS.exec(path)?.[0] ?? "src";
  const byFolder = Map.groupBy(sources.keys(), folderOf);
  byFolder.delete("src");
  const reachedFrom = (paths: readonly string[]) => {
    const found = new Set(paths);
    for (const path of found) for (const imported of importsOf(path, sources)) found.add(imported);
    return found;
  };
  // A folder counts as an entry point too. That separates the modules that it imports from those that import it.
  const ofListed = [...ENTRY_POINTS.map((path) => [path]), ...byFolder.values()].map(reachedFrom);
  const ofAll = entryPoints.map((path) => reachedFrom([path]));
  const keyOf = (path: string) => {
    if (ALONE.includes(path)) return path;
    const starts = ofListed.some((found) => found.has(path)) ? ofListed : ofAll;
    return `${folderOf(path)} ${starts === ofAll} ${starts.map((found) => Number(found.has(path))).join("")}`;
  };
  const rows = [...Map.groupBy(sources.keys(), keyOf).values()].flatMap((paths, i) => {
    const entryPoint = entryPoints.find((path) => paths.includes(path));
    const chunk = entryPoint === undefined ? `${folderOf(paths[0]!)}/chunk-${i}.js` : compiledPathOf(entryPoint);
    return paths.map((path) => [path, chunk] as const);
  });
  return new Map(rows);
}

/** In a cycle of chunks, a module could run before one that it imports. */
function assertNoCycle(sources: Sources, chunks: ReadonlyMap<string, string>): void {
  const members = Map.groupBy(sources.keys(), (path) => chunks.get(path)!);
  const checked = new Set<string>();
  const check = (chunk: string, importers: readonly string[]) => {
    if (importers.includes(chunk)) throw new Error(`these chunks form a cycle: ${[...importers, chunk].join(", ")}`);
    if (checked.has(chunk)) return;
    for (const imported of members.get(chunk)!.flatMap((path) => importsOf(path, sources)))
      if (chunks.get(imported) !== chunk) check(chunks.get(imported)!, [...importers, chunk]);
    checked.add(chunk);
  };
  for (const chunk of members.keys()) check(chunk, []);
}
