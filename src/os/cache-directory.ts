// seatrial's cache and its entries. Threads and processes share the cache, and a cleaner may remove any file of it.
// A power failure or a restored copy of the cache may also damage a file, so each one is checked before it is used.
import { randomUUID } from "node:crypto";
import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, isAbsolute, join, relative } from "node:path";
import process from "node:process";

export { cacheDirectory, lastingCacheDirectory, NoCacheError } from "./private-directory.mjs";

const DAY_MS = 24 * 3600 * 1000;
/** An entry that nobody has used for this long is removed. */
const UNUSED_MS_MAX = 7 * DAY_MS;
/**
 * The name of a marker file in each cache folder. Its modification time records when the folder was last searched for
 * unused entries.
 */
const PRUNED_MARK = "pruned";
/** The file in which the entry of a folder lists its paths, each with a checksum. */
const FILE_LIST = "checksums.json";

/** Returns whether the cache has a file with the content that {@link createAtomically} wrote. If so, it counts as used now. */
export function useEntry(path: string): boolean {
  return touch(path) && touch(sealOf(path, path));
}

/**
 * Creates a cache file atomically: `write` fills a temporary path, which is then renamed to `path`. Other workers
 * therefore never read a half-written entry.
 */
export function createAtomically(path: string, write: (draft: string) => void): void {
  renameWhenWritten(path, (draft) => {
    write(draft);
    writeFileSync(sealOf(path, draft), "");
  });
}

/**
 * Returns the path of the empty file which says that an entry may have the content of `file`. The checksum is in its
 * name, so workers that write different contents at once cannot separate an entry from its checksum.
 */
function sealOf(entry: string, file: string): string {
  return `${entry}.${checksumOf(file)}.sum`;
}

/** Returns the size and the CRC-32 of a file, or a word that no file has if it cannot be read. */
function checksumOf(file: string): string {
  try {
    const bytes = readFileSync(file);
    return `${bytes.length}-${process.getBuiltinModule("node:zlib").crc32(bytes).toString(16)}`;
  } catch {
    return "unreadable";
  }
}

/** Marks a path as used now. Returns false if it does not exist. */
function touch(path: string): boolean {
  try {
    utimesSync(path, new Date(), new Date());
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
}

function renameWhenWritten(path: string, write: (draft: string) => void): void {
  const draft = `${path}-${randomUUID()}`;
  try {
    write(draft);
    renameSync(draft, path);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  removeUnused(dirname(path));
}

/** Creates a link to a folder. The path, and a relative target, start at the cached folder that is being filled. */
type LinkFolder = (path: string, target: string) => void;

/**
 * Returns a folder of cached files. It is filled again if any of its files is missing or damaged.
 *
 * @param entry a path in a {@link cacheDirectory}. It gets the folder and the checksums of its files
 * @param fill writes the files into an empty folder, which is renamed afterwards
 */
export function cachedFolder(entry: string, fill: (draft: string, link: LinkFolder) => void): string {
  const folder = join(entry, "content");
  if (touch(entry) && isIntact(entry)) return folder;
  try {
    renameWhenWritten(entry, (draft) => {
      const content = join(draft, "content");
      mkdirSync(content, { recursive: true, mode: 0o700 });
      fill(content, (path, target) => {
        const link = join(content, path);
        mkdirSync(dirname(link), { recursive: true, mode: 0o700 });
        // On Windows, only a junction needs no privilege. It stores an absolute path, so it must not lead into the draft.
        // Other systems store the relative path, which stays valid because the draft and the entry are in one folder.
        symlinkSync(isAbsolute(target) ? target : relative(dirname(link), join(folder, target)), link, "junction");
      });
      const files = [...pathsBelow(draft, "content")].map((path) => [path, describePath(join(draft, path))]);
      writeFileSync(join(draft, FILE_LIST), JSON.stringify(files));
      if (!isIntact(entry)) discard(entry);
    });
  } catch (error) {
    // Another worker may have been faster.
    if (!isIntact(entry)) throw error;
  }
  return folder;
}

function isIntact(entry: string): boolean {
  try {
    const files = JSON.parse(readFileSync(join(entry, FILE_LIST), "utf8")) as [path: string, description: string][];
    return files.every(([path, description]) => describePath(join(entry, path)) === description);
  } catch {
    return false;
  }
}

/** Returns the checksum of a file, or the kind of any other path. Throws if the path does not exist. */
function describePath(path: string): string {
  const stats = lstatSync(path);
  if (stats.isFile()) return checksumOf(path);
  return stats.isDirectory() ? "folder" : "link";
}

/** A folder and everything in it, as paths from `top`. Links are not followed. */
function* pathsBelow(top: string, folder: string): Generator<string> {
  yield folder;
  for (const found of readdirSync(join(top, folder), { withFileTypes: true })) {
    if (found.isDirectory()) yield* pathsBelow(top, join(folder, found.name));
    else yield join(folder, found.name);
  }
}

/**
 * Deletes a cache entry. The entry is first renamed in one atomic step, so that the deletion cannot affect a new entry
 * that another worker creates under the same name.
 */
function discard(entry: string): void {
  const discarded = `${entry}-${randomUUID()}`;
  try {
    renameSync(entry, discarded);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  rmSync(discarded, { recursive: true, force: true });
}

/**
 * Deletes the entries of a cache folder that have been unused for a week, because the operating system does not clean
 * the user's cache directory. Searches each folder at most once a day.
 */
function removeUnused(folder: string): void {
  const ageMsOf = (name: string) => {
    const stats = lstatSync(join(folder, name), { throwIfNoEntry: false });
    return stats === undefined ? null : Date.now() - stats.mtimeMs;
  };
  if ((ageMsOf(PRUNED_MARK) ?? DAY_MS) < DAY_MS) return;
  writeFileSync(join(folder, PRUNED_MARK), "");
  for (const name of readdirSync(folder)) if ((ageMsOf(name) ?? 0) > UNUSED_MS_MAX) discard(join(folder, name));
}
