import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { IS_COMPILED, PROJECT_ROOT, SOURCES_HASH } from "./own-files.ts";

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
 * Returns a function that computes the name of a cached file. The name is derived from that function's inputs, and from
 * seatrial's source files in `folders`. In a package, all of its sources count.
 */
export function cacheKeyFor(...folders: readonly URL[]): (...inputs: readonly string[]) => string {
  let sourceHash: string | undefined;
  const sourcesIn = (folder: string) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(SOURCE_EXTENSION) && !file.includes(".test."))
      .sort()
      .map((file) => readFileSync(folder + file, "utf8"));
  return (...inputs) => {
    sourceHash ??= IS_COMPILED
      ? readFileSync(join(PROJECT_ROOT, SOURCES_HASH), "utf8")
      : hashOf(folders.flatMap((folder) => sourcesIn(fileURLToPath(folder))));
    return hashOf([sourceHash, ...inputs]);
  };
}
