// The thread of the heartbeat. It is JavaScript, so that it starts without the hooks that compile TypeScript.
import { Buffer } from "node:buffer";
import { writeSync } from "node:fs";
import { workerData } from "node:worker_threads";

/** The positions of the shared integers. `writers` counts the writes in progress, and `writes` the finished ones. */
export const CELL = { writers: 0, writes: 1, isDrawn: 2, statusBytes: 3 };
export const STATUS_BYTES_MAX = 1000;
export const CLEAR_LINE = "\r\u001b[2K";

/** Some CI services cancel a job after ten minutes without output. */
export const LOG_SILENCE_MS_MAX = 300_000;

/**
 * Returns the time until a log gets its next progress line. It grows, so that a long campaign does not fill the log.
 *
 * @param {number} firstMs the time until the first line
 * @param {number} elapsedMs the time from the start of the command to its latest output
 */
export function logSilenceMs(firstMs, elapsedMs) {
  return Math.min(LOG_SILENCE_MS_MAX, Math.max(firstMs, elapsedMs / 2));
}

/**
 * @param {{ cells: Int32Array, status: Uint8Array, silenceMs: number, columns: number | null, startedMs: number }} data
 *   `columns` is null unless standard error is a terminal
 */
function beat({ cells, status, silenceMs, columns, startedMs }) {
  let writes = 0;
  let quietSinceMs = startedMs;
  setInterval(() => {
    const now = Date.now();
    const seen = Atomics.load(cells, CELL.writes);
    if (seen !== writes || Atomics.load(cells, CELL.writers) > 0) {
      writes = seen;
      quietSinceMs = now;
    }
    const waitMs = columns === null ? logSilenceMs(silenceMs, quietSinceMs - startedMs) : silenceMs;
    if (now - quietSinceMs < waitMs) return;
    const text = Buffer.from(status.slice(0, Atomics.load(cells, CELL.statusBytes))).toString();
    const line = `[${Math.round((now - startedMs) / 1000)} s] ${text}`;
    // A log gets a new line after each silence. A terminal has one line, which is redrawn until other output comes.
    if (columns === null) quietSinceMs = now;
    else Atomics.store(cells, CELL.isDrawn, 1);
    try {
      writeSync(2, columns === null ? `${line}\n` : CLEAR_LINE + line.slice(0, columns - 1));
    } catch {
      // The reader has closed the stream, or is not ready for more.
    }
  }, silenceMs / 16);
}

if (workerData?.heartbeat !== undefined) beat(workerData.heartbeat);
