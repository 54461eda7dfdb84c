import { createHash, randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, renameSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The directory of everything that is compiled for the sandbox. All workers share it. */
export const BUNDLE_DIRECTORY = join(tmpdir(), `seatrial-programs-${userInfo().uid}`);

/**
 * The extension of seatrial's own source files: they are TypeScript in a checkout, and JavaScript in the published
 * package.
 */
export const SOURCE_EXTENSION = extname(import.meta.url);

function hashOf(parts: readonly string[]): string {
  const hash = createHash("sha256");
  for (const part of parts) hash.update(`${part.length}:`).update(part);
  return hash.digest("hex").slice(0, 24);
}

/**
 * Returns a function that computes the path of a cached file. The path is derived from that function's inputs, and from
 * seatrial's source files in `folders`.
 */
export function cacheFor(...folders: readonly URL[]): (...inputs: readonly string[]) => string {
  let sourceHash: string | undefined;
  const sourcesIn = (folder: string) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(SOURCE_EXTENSION) && !file.includes(".test."))
      .sort()
      .map((file) => readFileSync(folder + file, "utf8"));
  return (...inputs) => {
    sourceHash ??= hashOf(folders.flatMap((folder) => sourcesIn(fileURLToPath(folder))));
    return join(BUNDLE_DIRECTORY, hashOf([sourceHash, ...inputs]));
  };
}

/**
 * Creates a file in the bundle directory by writing it under a temporary name and then renaming it, so that other
 * workers never read a partial file.
 */
export function createAtomically(file: string, write: (draft: string) => void): void {
  mkdirSync(BUNDLE_DIRECTORY, { recursive: true, mode: 0o700 });
  const draft = `${file}-${randomUUID()}`;
  write(draft);
  renameSync(draft, file);
}
