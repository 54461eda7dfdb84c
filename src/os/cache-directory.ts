// seatrial's cache and its entries. Threads and processes share the cache, and a cleaner may remove any file of it.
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

export { cacheDirectory, lastingCacheDirectory, NoCacheError } from "./private-directory.mjs";

const DAY_MS = 24 * 3600 * 1000;
/** An entry that nobody has used for this long is removed. */
const UNUSED_MS_MAX = 7 * DAY_MS;
/**
 * The name of a marker file in each cache folder. Its modification time records when the folder was last searched for
 * unused entries.
 */
const PRUNED_MARK = "pruned";

/** Returns whether the cache has an entry. If so, the entry counts as used now. */
export function useEntry(path: string): boolean {
  try {
    utimesSync(path, new Date(), new Date());
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
}

/**
 * Creates a cache file or folder atomically: `write` fills a temporary path, which is then renamed to `path`. Other
 * workers therefore never read a half-written entry.
 */
export function createAtomically(path: string, write: (draft: string) => void): void {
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
 * Returns a folder of cached files. It is filled again if any of its files is missing.
 *
 * @param entry a path in a {@link cacheDirectory}. It gets the folder and the list of its files
 * @param fill writes the files into an empty folder, which is renamed afterwards
 */
export function cachedFolder(entry: string, fill: (draft: string, link: LinkFolder) => void): string {
  const folder = join(entry, "content");
  if (useEntry(entry) && isComplete(entry)) return folder;
  try {
    createAtomically(entry, (draft) => {
      const content = join(draft, "content");
      mkdirSync(content, { recursive: true, mode: 0o700 });
      fill(content, (path, target) => {
        const link = join(content, path);
        mkdirSync(dirname(link), { recursive: true, mode: 0o700 });
        // On Windows, only a junction needs no privilege. It stores an absolute path, so it must not lead into the draft.
        // Other systems store the relative path, which stays valid because the draft and the entry are in one folder.
        symlinkSync(isAbsolute(target) ? target : relative(dirname(link), join(folder, target)), link, "junction");
      });
      writeFileSync(join(draft, "files.json"), JSON.stringify([...pathsBelow(draft, "content")]));
      if (!isComplete(entry)) discard(entry);
    });
  } catch (error) {
    // Another worker may have been faster.
    if (!isComplete(entry)) throw error;
  }
  return folder;
}

function isComplete(entry: string): boolean {
  try {
    for (const path of JSON.parse(readFileSync(join(entry, "files.json"), "utf8")) as string[])
      lstatSync(join(entry, path));
    return true;
  } catch {
    return false;
  }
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
