// The cache of built modules. Threads and processes share it.
import { createHash, randomUUID } from "node:crypto";
import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { BUNDLE_DIRECTORY, createAtomically } from "../../node/modules/cache.ts";

const FOLDER = join(BUNDLE_DIRECTORY, "go");

/** Cache entries that have not been used for this long are removed. */
const UNUSED_MS_MAX = 7 * 24 * 3600 * 1000;
const LOCK_POLL_MS = 200;

export function sha256(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}

export function cachePath(name: string): string {
  mkdirSync(FOLDER, { recursive: true, mode: 0o700 });
  return join(FOLDER, name);
}

/** Returns whether `path` exists in the cache. If so, updates its timestamps to mark it as recently used. */
export function use(path: string): boolean {
  if (!existsSync(path)) return false;
  utimesSync(path, new Date(), new Date());
  return true;
}

export function removeUnused(): void {
  for (const path of readdirSync(FOLDER).map(cachePath)) {
    const usedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - usedMs > UNUSED_MS_MAX) rmSync(path, { recursive: true, force: true });
  }
}

/**
 * Returns the path of the cached folder whose key is `inputs`. If the folder does not exist yet, calls `fill` to create
 * its contents.
 */
export function cachedFolder(inputs: readonly string[], fill: (draft: string) => void): string {
  const folder = cachePath(sha256(JSON.stringify(inputs)));
  exclusively(folder, () => use(folder) || createAtomically(folder, fill));
  return folder;
}

/** Runs `work` while holding a lock on a cache path. The lock excludes all other threads and processes. */
export function exclusively<T>(path: string, work: () => T, onWait?: (pid: number) => void): T {
  const lock = `${path}.lock`;
  for (let hasWaited = false; !tryToCreate(lock); hasWaited = true) {
    const pid = holderOf(lock);
    if (pid === null) rmSync(lock, { force: true });
    else if (!hasWaited && pid !== process.pid) onWait?.(pid);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOCK_POLL_MS);
  }
  try {
    return work();
  } finally {
    rmSync(lock, { force: true });
  }
}

/** Returns the ID of the process that holds the lock, or null if that process has exited. */
function holderOf(lock: string): number | null {
  try {
    const pid = Number(readFileSync(lock, "utf8"));
    process.kill(pid, 0);
    return pid;
  } catch {
    return null;
  }
}

function tryToCreate(lock: string): boolean {
  const draft = `${lock}-${randomUUID()}`;
  writeFileSync(draft, String(process.pid));
  try {
    // Nobody sees the lock without its content.
    linkSync(draft, lock);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  } finally {
    rmSync(draft);
  }
}
