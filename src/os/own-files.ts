/**
 * Reads seatrial's own sources and scenarios. A package has them only in archives, but they keep the paths that they have
 * in a checkout. A file on the disk takes precedence, so these functions also work for all other paths.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { type ParsedTarFileItem, parseTar } from "nanotar";
import { canonicalPath, isDirectory, isFile } from "./files.ts";

/** Whether seatrial runs from the published package, which has its compiled modules in `dist`. */
export const IS_COMPILED = import.meta.url.endsWith(".js");

/** The directory of seatrial itself. */
export const PROJECT_ROOT = resolve(fileURLToPath(new URL(IS_COMPILED ? "../../../" : "../../", import.meta.url)));

/** The file in which a package has the hash of its sources. */
export const SOURCES_HASH = "dist/sources.hash";

/** The folders of which a package has an archive each. */
export const ARCHIVED_FOLDERS = ["models", "properties", "scenarios", "src"];

/** Returns the path of the archive for a folder of the package. */
export function archivePath(folder: string): string {
  return join(PROJECT_ROOT, "dist/archives", `${folder}.tar.gz`);
}

/** The files of an archive, and the names in each of its folders, by their absolute paths. */
interface Archive {
  readonly files: ReadonlyMap<string, ParsedTarFileItem>;
  readonly folders: ReadonlyMap<string, ReadonlySet<string>>;
}

const archives = new Map<string, Archive>();

function openArchive(folder: string): Archive {
  return archives.getOrInsertComputed(folder, () => {
    const { gunzipSync } = process.getBuiltinModule("node:zlib");
    // The parser needs the bytes at the start of their own buffer.
    const items = parseTar(new Uint8Array(gunzipSync(readFileSync(archivePath(folder)))));
    const files = new Map(items.map((item) => [join(PROJECT_ROOT, folder, item.name), item]));
    const folders = new Map<string, Set<string>>();
    for (const file of files.keys())
      for (let path = file; path !== PROJECT_ROOT; path = dirname(path))
        folders.getOrInsertComputed(dirname(path), () => new Set()).add(basename(path));
    return { files, folders };
  });
}

/** Returns the archive that may have a path, and that path without links. */
function lookUp(path: string): (Archive & { readonly key: string }) | undefined {
  if (!IS_COMPILED) return undefined;
  const absolute = resolve(path);
  const key = absolute.startsWith(PROJECT_ROOT + sep) ? absolute : canonicalPath(absolute);
  const folder = ARCHIVED_FOLDERS.find((one) => (key + sep).startsWith(join(PROJECT_ROOT, one, sep)));
  return folder === undefined ? undefined : { ...openArchive(folder), key };
}

/** Returns the text with which a file was packed, or undefined if it is in no archive of the package. */
export function packedText(path: string): string | undefined {
  const archive = lookUp(path);
  return archive?.files.get(archive.key)?.text;
}

/** Returns the text of a file if only an archive of the package has it. */
export function archivedText(path: string): string | undefined {
  return IS_COMPILED && !existsSync(path) ? packedText(path) : undefined;
}

/** Returns a file that describes the code of a package, such as a source map, by its path in `dist`. */
export function buildRecord(path: string): string | undefined {
  return openArchive("dist").files.get(join(PROJECT_ROOT, "dist", path))?.text;
}

export function readSource(path: string): string {
  return archivedText(path) ?? readFileSync(path, "utf8");
}

/** Reads a file by its path in a checkout. */
export function readOwnFile(path: string): string {
  return readSource(join(PROJECT_ROOT, path));
}

export function pathExists(path: string): boolean {
  return existsSync(path) || isSourceFile(path) || isFolder(path);
}

export function isSourceFile(path: string): boolean {
  const archive = existsSync(path) ? undefined : lookUp(path);
  return archive?.files.has(archive.key) ?? isFile(path);
}

export function isFolder(path: string): boolean {
  const archive = existsSync(path) ? undefined : lookUp(path);
  return archive?.folders.has(archive.key) ?? isDirectory(path);
}

/** Returns the names of the files and folders in a folder, sorted. */
export function namesIn(folder: string): readonly string[] {
  const archive = lookUp(folder);
  const archived = archive?.folders.get(archive.key);
  const onDisk = archived === undefined || existsSync(folder) ? readdirSync(folder) : [];
  return [...new Set([...onDisk, ...(archived ?? [])])].sort();
}

/** Returns the absolute paths of all files and folders below a folder. */
export function pathsBelow(folder: string): readonly string[] {
  const paths = namesIn(folder).map((name) => resolve(folder, name));
  return paths.flatMap((path) => (isFolder(path) ? [path, ...pathsBelow(path)] : path));
}
