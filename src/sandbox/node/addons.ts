import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { compileScript } from "./bundle.ts";

/** The result of a call. It has neither member if the addon cannot be loaded. */
export interface AddonResult {
  readonly value?: unknown;
  readonly error?: string;
}

const RESULTS_MAX = 10_000;
const results = new Map<string, AddonResult>();
let thread: { readonly port: MessagePort; readonly done: Int32Array } | undefined;

function startThread() {
  const { port1, port2 } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(4));
  const options = { workerData: { port: port2, done }, transferList: [port2], execArgv: [] };
  new Worker(compileScript("addon-thread", ["", ""]), options).unref();
  return { port: port1, done };
}

/**
 * Calls a pure function of a native addon, and waits for its result. Another thread makes the call, because some of
 * these functions answer only in a later turn of the event loop. They hash passwords, and so results are worth keeping.
 *
 * @param file the real path of the module that loads the addon
 */
export function callAddon(file: string, name: string, args: readonly unknown[], hasCallback: boolean): AddonResult {
  const key = JSON.stringify([file, name, args]);
  if (!results.has(key)) {
    if (results.size >= RESULTS_MAX) results.clear();
    thread ??= startThread();
    Atomics.store(thread.done, 0, 0);
    thread.port.postMessage({ file, name, args, hasCallback });
    Atomics.wait(thread.done, 0, 0);
    results.set(key, receiveMessageOnPort(thread.port)!.message);
  }
  const result = results.get(key)!;
  return result.value instanceof Uint8Array ? { value: Buffer.from(result.value) } : result;
}
