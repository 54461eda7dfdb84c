// A script: `node progress STATE COMMAND ARGUMENTS…` runs `go build -v`, shows its progress on stderr, and prints a
// report on stdout. A process of its own can do that while `simulate` waits. The state and the report are JSON.
import { spawn } from "node:child_process";
import process from "node:process";
import { createInterface } from "node:readline";
import { LOG_SILENCE_MS_MAX } from "../../../../os/heartbeat-thread.mjs";

/**
 * The progress of a build so far. It is carried over between runs of `go build`, because one build may run that command
 * several times.
 */
export interface ProgressState {
  readonly label: string;
  readonly startedMs: number;
  readonly compiled: number;
  readonly total: number;
}

export interface ProgressReport {
  readonly hasFailed: boolean;
  readonly compiled: number;
  /** Everything that `go build` printed, except the package names. */
  readonly output: string;
}

const [state, command, ...args] = process.argv.slice(2);
const { label, startedMs, total, ...before } = JSON.parse(state!) as ProgressState;
const { isTTY } = process.stderr;
const CLEAR_LINE = "\r\x1b[K";
const INTERVAL_MS = 500;
const FIRST_LINE_MS = 4000;

/** Returns when a log gets its next line: after 4, 16, 64 and 256 s of the build, and then every five minutes. */
function nextLineMs(elapsedMs: number): number {
  let dueMs = FIRST_LINE_MS;
  while (dueMs <= elapsedMs) dueMs += Math.min(3 * dueMs, LOG_SILENCE_MS_MAX);
  return dueMs;
}

let { compiled } = before;
let output = "";
let dueMs = nextLineMs(Date.now() - startedMs);

const go = spawn(command!, args, { stdio: ["ignore", "ignore", "pipe"] });
createInterface(go.stderr).on("line", (line) => {
  if (/^[^\s:]+$/.test(line)) compiled++;
  else output += `${line}\n`;
});

const timer = setInterval(() => {
  const elapsedMs = Date.now() - startedMs;
  if (!isTTY && elapsedMs < dueMs) return;
  dueMs = nextLineMs(elapsedMs);
  const text = `${label}: compiled ${Math.min(compiled, total)} of at most ${total} packages in ${Math.round(elapsedMs / 1000)} s`;
  process.stderr.write(isTTY ? CLEAR_LINE + text.slice(1 - process.stderr.columns) : `${text}\n`);
}, INTERVAL_MS);

go.on("error", ({ message }) => {
  output += message;
});
go.on("close", (status) => {
  clearInterval(timer);
  if (isTTY) process.stderr.write(CLEAR_LINE);
  process.stdout.write(JSON.stringify({ hasFailed: status !== 0, compiled, output } satisfies ProgressReport));
});
