// The cache of built modules. Threads and processes share it.
import { createHash, randomUUID } from "node:crypto";
import { linkSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { uptime } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { cacheDirectory, cachedFolder } from "../../../../os/cache-directory.ts";
import { readProcessStat } from "../../../../os/process-stat.ts";

const LOCK_POLL_MS = 200;
const START_TIME_FIELD = 22;

export function sha256(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}

export function cachePath(name: string): string {
  return join(cacheDirectory("go"), name);
}

/** Returns the cached folder whose key is `inputs`. Calls `fill` if the folder is missing or incomplete. */
export function folderFor(inputs: readonly string[], fill: (draft: string) => void): string {
  const entry = cachePath(sha256(JSON.stringify(inputs)));
  return exclusively(entry, () => cachedFolder(entry, fill));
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
    const [id, start] = readFileSync(lock, "utf8").split(" ");
    const pid = Number(id);
    // A damaged lock names no process, and the signal to process 0 would succeed.
    if (!(pid > 0)) return null;
    process.kill(pid, 0);
    // The cache outlasts a restart of the machine or of a container, after which the same pids are used again.
    // A container reports the uptime of its host, so only the start time shows its restart.
    if (start && start !== startTimeOf(pid)) return null;
    const runningMs = 1000 * (pid === process.pid ? process.uptime() : uptime());
    return Date.now() - statSync(lock).mtimeMs > runningMs ? null : pid;
  } catch {
    return null;
  }
}

/** The clock ticks from the boot to the start of a process, or "" if the system does not report them. */
function startTimeOf(pid: number): string {
  return String(readProcessStat(pid, [START_TIME_FIELD])?.[0] ?? "");
}

function tryToCreate(lock: string): boolean {
  const draft = `${lock}-${randomUUID()}`;
  writeFileSync(draft, `${process.pid} ${startTimeOf(process.pid)}`);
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
