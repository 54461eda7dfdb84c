import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { deserialize, serialize } from "node:v8";
import { gunzipSync, gzipSync } from "node:zlib";
import { loadedSandbox } from "../../engine/harness/suite/sandbox.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { cacheDirectory, cachedFolder } from "../../os/cache-directory.ts";
import { displayPath, filesBelow, isFile } from "../../os/files.ts";
import { findPackage, foldersUpFrom, packageNameOf, packageRootOf } from "../../os/packages.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { followImports } from "../loader/imports.ts";
import { containsKey, KEY_VARIABLE } from "./signing.ts";

/**
 * An archive of the user's code for other machines: the files of the user's projects, and the packages that they
 * import.
 */
export interface Bundle {
  /** The folder that contains all bundled files. */
  readonly base: string;
  readonly hash: string;
  readonly bytes: Buffer;
  /** A human-readable description of the bundle's content. */
  readonly summary: string;
}

/**
 * The files and symbolic links in the archive of user code that is sent to queue workers. Paths are relative to the
 * folder that contains all archived files.
 */
interface Content {
  readonly files: readonly (readonly [path: string, bytes: Uint8Array])[];
  /** The symbolic links that npm or pnpm has created for packages. */
  readonly links: readonly (readonly [path: string, target: string])[];
}

/** The maximum size of a bundle, because the queue is not meant to store large files. */
const MEGABYTES_MAX = 200;

/** Whether a file is a part of seatrial, which every worker has. */
export function isSeatrialFile(file: string): boolean {
  return file.startsWith(PROJECT_ROOT + sep) && packageRootOf(dirname(file)) === PROJECT_ROOT;
}

/**
 * Packs what a worker needs to load some modules.
 *
 * @param entries the modules, and the main files of the programs that they simulate
 * @param others single files that have to come along
 * @param results files and folders that change with each run
 * @param attached the binaries of real components, which belong to no project, by their paths in the bundle
 * @returns null if everything is a part of seatrial
 * @throws UsageError when an import cannot be found, or the bundle would be too large or contain the queue's key
 */
export async function packBundle(
  entries: readonly string[],
  others: readonly string[],
  results: readonly string[],
  attached: ReadonlyMap<string, string> = new Map(),
): Promise<Bundle | null> {
  const own = entries.filter((file) => !isSeatrialFile(file));
  if (own.length + others.length + attached.size === 0) return null;
  const { files, imports } = await importsOf(own);
  const shipped = own.length === 0 ? undefined : loadedSandbox()?.shipment(own);
  const builtRoots = shipped?.roots ?? [];
  const roots = [...new Set([...[...files, ...others].map((file) => packageRootOf(dirname(file))), ...builtRoots])];
  const isResult = (file: string) => results.some((path) => file === path || file.startsWith(path + sep));
  const ofProjects = roots.flatMap(filesOfProject).filter((file) => !isResult(file) && !shipped?.isBuilt(file));
  const packages = new Packages();
  for (const [name, from] of [...imports, ...(shipped?.packages ?? [])]) packages.add(name, from);
  // Add the whole package of a tool that runs as a program, because it reads the package's other files too.
  for (const file of own) {
    const [, from, name] = /^(.*)[\\/]node_modules[\\/](.*)$/.exec(file) ?? [];
    if (from !== undefined) packages.add(packageNameOf(name!.replaceAll(sep, "/"))!, from);
  }
  const all = [...new Set([...files, ...others, ...ofProjects, ...packages.files()])].sort();
  const base = commonFolder([...[...all, ...packages.links.keys()].map(dirname), ...builtRoots]);
  const path = (file: string) => relative(base, file).replaceAll("\\", "/");
  let size = 0;
  const contents = all.map((file): Content["files"][number] => {
    const bytes = readFileSync(file);
    if (containsKey(bytes))
      throw new UsageError(
        `${displayPath(file)}: contains ${KEY_VARIABLE}, and would be sent to Redis: let Git ignore the file, or move it out of the project`,
      );
    size += bytes.length;
    if (size > MEGABYTES_MAX * 1e6)
      throw new UsageError(
        `${roots.map(displayPath).join(", ")}: has more than ${MEGABYTES_MAX} MB, which is too much for a queue: move the simulation into a folder with a package.json of its own`,
      );
    return [path(file), bytes];
  });
  const links = [...packages.links].map(([link, target]): [string, string] => [path(link), path(target)]).sort();
  const packed = [...all, ...packages.links.keys()];
  contents.push(...(shipped?.extraFiles(base, packed, [...roots, ...packages.folders], results) ?? []));
  for (const [place, file] of attached) contents.push([place, readFileSync(file)]);
  const bytes = serialize({ files: contents, links } satisfies Content);
  const hash = createHash("sha256").update(bytes).digest("hex").slice(0, 24);
  const binaries = shipped?.binaries ? `, and ${shipped.binaries}` : "";
  const ofUser = `the files of ${roots.join(", ")} and ${pluralize(packages.folders.size, "package")}: ${(size / 1e6).toFixed(1)} MB${binaries}`;
  const ofReal = `${pluralize(attached.size, "binary", "binaries")} with real components`;
  const summary = [...(all.length > 0 ? [ofUser] : []), ...(attached.size > 0 ? [ofReal] : [])].join(", and ");
  return { base, hash, bytes: gzipSync(bytes, { level: 1 }), summary };
}

/**
 * Unpacks the archive of the user's code into a queue worker's cache, unless that was done before. Returns the local
 * folder that corresponds to the archive's base folder on the original machine.
 */
export function unpackBundle(hash: string, bytes: Buffer): string {
  // The folder links to this installation of seatrial.
  const name = createHash("sha256").update(`${hash} ${PROJECT_ROOT}`).digest("hex").slice(0, 24);
  return cachedFolder(join(cacheDirectory("bundles"), name), (draft, link) => {
    const { files, links } = deserialize(gunzipSync(bytes)) as Content;
    for (const [path, content] of files) {
      const file = join(draft, path);
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
      writeFileSync(file, content);
    }
    for (const [path, target] of links) link(path, target);
    link("node_modules/seatrial", PROJECT_ROOT);
  });
}

/** The user's own files that some modules import, and the packages, each with the folder of its importer. */
async function importsOf(entries: readonly string[]) {
  const found = await followImports(entries, process.cwd()).catch(
    (error: { readonly errors?: readonly { readonly text: string }[] }) => {
      throw new UsageError(`The simulation cannot travel to workers: ${error.errors?.[0]?.text ?? String(error)}`);
    },
  );
  const inputs = Object.entries(found).map(([path, input]) => ({ file: resolve(path), ...input }));
  const imports = inputs.flatMap(({ file, imports }) =>
    imports.flatMap(({ path, external }): [string, string][] => {
      const name = packageNameOf(path);
      return external === true && name !== undefined && !isBuiltin(path) ? [[name, dirname(file)]] : [];
    }),
  );
  return { files: new Set(inputs.map(({ file }) => file)), imports };
}

/** Collects installed packages and all their dependencies. */
class Packages {
  readonly links = new Map<string, string>();
  readonly folders = new Set<string>();

  /**
   * Adds a package and its dependencies.
   *
   * @param from the folder of the importing file
   */
  add(name: string, from: string): void {
    const link = findPackage(name, from);
    if (link === undefined || name === "seatrial") return;
    const folder = realpathSync(link);
    if (folder !== link) this.links.set(link, folder);
    if (this.folders.has(folder)) return;
    this.folders.add(folder);
    const known = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Record<string, object | undefined>;
    // Some packages, such as `debug`, name an optional peer only in the last of these fields.
    for (const kind of ["dependencies", "optionalDependencies", "peerDependencies", "peerDependenciesMeta"])
      for (const needed of Object.keys(known[kind] ?? {})) this.add(needed, folder);
  }

  files(): readonly string[] {
    return [...this.folders].flatMap((folder) => [...filesBelow(folder)]);
  }
}

/** The files of a project that Git does not ignore. Without Git: all but hidden ones and packages. */
function filesOfProject(root: string): readonly string[] {
  const how = { cwd: root, encoding: "utf8", maxBuffer: 2 ** 28 } as const;
  const { status, stdout } = spawnSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], how);
  if (status !== 0) return [...filesBelow(root)];
  const files = stdout.split("\0").filter((name) => name !== "" && !/(^|\/)node_modules\//.test(name));
  return files.map((name) => join(root, name)).filter(isFile);
}

function commonFolder(folders: readonly string[]): string {
  const contains = (top: string) =>
    folders.every((folder) => (folder + sep).startsWith(top.endsWith(sep) ? top : top + sep));
  return foldersUpFrom(folders[0] ?? process.cwd()).find(contains)!;
}
