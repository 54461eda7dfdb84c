/**
 * Ends calls that do not return, in code that is not instrumented. A call only writes its number to shared memory. If
 * a second thread sees the same number for a while, it interrupts this thread through V8's inspector, without a socket.
 * An interrupt only measures CPU time until the limit is reached, so it does no harm to a call that is merely delayed.
 */
import process from "node:process";
import { URL } from "node:url";
import { threadId, Worker } from "node:worker_threads";
import { Stopper, type Subject, type WatchedCalls } from "./stopper.ts";
import { CELL, POLL_KEY } from "./thread.mjs";

const STOPPER = Symbol.for("seatrial.stopper");
const DISCONNECT_MS_MAX = 2000;

/** Watches the calls that this thread makes from now on. The first use in a thread starts the second thread. */
export function watchCalls(calls: WatchedCalls, subject: Subject): void {
  const holder = process as { [STOPPER]?: Stopper };
  holder[STOPPER] ??= start(calls);
  holder[STOPPER].subject = subject;
}

function start(calls: WatchedCalls): Stopper {
  const stopper = new Stopper(calls);
  // Node's permission model forbids the inspector.
  if (!process.features.inspector || process.permission !== undefined) return stopper;
  const cells = new Int32Array(new SharedArrayBuffer(Object.keys(CELL).length * Int32Array.BYTES_PER_ELEMENT));
  calls.running = cells;
  Reflect.set(process, Symbol.for(POLL_KEY), stopper.poll.bind(stopper));
  const workerData = { endlessCalls: { cells, threadId } };
  new Worker(new URL("./thread.mjs", import.meta.url), { workerData, execArgv: [], env: {} })
    .on("error", (error) => process.emitWarning(`seatrial cannot detect endless loops: ${String(error)}`))
    .unref();
  // Node would otherwise print that it is waiting for a debugger to disconnect.
  process.once("exit", () => {
    Atomics.store(cells, CELL.isExiting, 1);
    Atomics.notify(cells, CELL.isExiting);
    Atomics.wait(cells, CELL.isConnected, 1, DISCONNECT_MS_MAX);
  });
  return stopper;
}
