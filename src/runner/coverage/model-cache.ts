/** Keeps the instrumented models between commands. Parsing all of them takes as long as a short campaign. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createAtomically, lastingCacheDirectory, useEntry } from "../../os/cache-directory.ts";
import { cacheKeyFor } from "../../os/cache-key.ts";

const keyOf = cacheKeyFor(new URL("./", import.meta.url), new URL("../../instrumentation/", import.meta.url));

/** Returns the text that `compute` returns. It may depend only on `inputs`, and on the code that instruments sources. */
export function cachedText(inputs: readonly string[], compute: () => string): string {
  const directory = lastingCacheDirectory("coverage");
  if (directory === null) return compute();
  const entry = join(directory, keyOf(...inputs));
  try {
    if (useEntry(entry)) return readFileSync(entry, "utf8");
  } catch {
    // A cleaner has just removed the entry.
  }
  const text = compute();
  try {
    createAtomically(entry, (draft) => writeFileSync(draft, text));
  } catch {
    // The disk is full or the cache was removed, so the next command computes the text again.
  }
  return text;
}
