/**
 * Keeps a command from being silent. A thread of its own writes the current status to standard error whenever nothing
 * else was written for a few seconds, so it also works while the main thread computes.
 */
import { Buffer } from "node:buffer";
import { writeSync } from "node:fs";
import process from "node:process";
import { Worker } from "node:worker_threads";
import { CELL, CLEAR_LINE, STATUS_BYTES_MAX } from "./heartbeat-thread.mjs";

/** The longest time without output in a terminal, and at first in a log. It stays below five seconds under load. */
export const SILENCE_SECONDS = 4;

/** The memory that this thread shares with the thread of the heartbeat. Null if there is no heartbeat. */
let shared: { readonly cells: Int32Array; readonly status: Buffer } | null = null;

/** Starts the heartbeat for the rest of the process. */
export function startHeartbeat(status: string, silenceMs = SILENCE_SECONDS * 1000): void {
  const cells = new Int32Array(new SharedArrayBuffer(4 * Object.keys(CELL).length));
  shared = { cells, status: Buffer.from(new SharedArrayBuffer(STATUS_BYTES_MAX)) };
  setStatus(status);
  const columns = process.stderr.isTTY ? process.stderr.columns || 80 : null;
  const workerData = { heartbeat: { ...shared, silenceMs, columns, startedMs: Date.now() - process.uptime() * 1000 } };
  const thread = new Worker(new URL("./heartbeat-thread.mjs", import.meta.url), { workerData, execArgv: [], env: {} });
  // The command works without a heartbeat, too.
  thread.on("error", () => {}).unref();
  for (const stream of [process.stderr, process.stdout]) {
    const write = stream.write.bind(stream) as (...args: unknown[]) => boolean;
    stream.write = (...args: unknown[]) => withoutHeartbeat(() => write(...args));
  }
  process.on("exit", () => withoutHeartbeat(() => Atomics.add(cells, CELL.writers, 1)));
}

/** Sets the text that the heartbeat shows. Returns false if there is no heartbeat. */
export function setStatus(text: string): boolean {
  if (shared === null) return false;
  Atomics.store(shared.cells, CELL.statusBytes, shared.status.write(text));
  return true;
}

/** Runs work that writes output or shows its own progress. The heartbeat is silent meanwhile, and for a while after. */
export function withoutHeartbeat<T>(work: () => T): T {
  if (shared === null) return work();
  const { cells } = shared;
  Atomics.add(cells, CELL.writers, 1);
  try {
    if (Atomics.exchange(cells, CELL.isDrawn, 0) === 1) writeSync(2, CLEAR_LINE);
    return work();
  } finally {
    Atomics.add(cells, CELL.writes, 1);
    Atomics.sub(cells, CELL.writers, 1);
  }
}
