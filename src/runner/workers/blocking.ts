/** Calls a function in a worker thread and blocks until it has ended, for callers that must be synchronous. */
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { CallTask } from "../tasks/tasks.ts";

const WAIT_MS_MAX = 600_000;

export class BlockingWorker {
  readonly #worker: Worker;

  /** @param suites the user's modules that the calls will load */
  constructor(suites: readonly string[]) {
    const workerData = { suites, findings: [], isBlocking: true };
    this.#worker = new Worker(new URL("./worker.mjs", import.meta.url), { workerData });
    this.#worker.unref();
  }

  /** @throws Error if the function throws, or the worker does not answer */
  call(input: CallTask): unknown {
    const { port1, port2 } = new MessageChannel();
    const done = new Int32Array(new SharedArrayBuffer(4));
    this.#worker.postMessage({ input, port: port2, done }, [port2]);
    Atomics.wait(done, 0, 0, WAIT_MS_MAX);
    const answer = receiveMessageOnPort(port1)?.message ?? { error: "the worker thread did not answer" };
    port1.close();
    if ("error" in answer) throw new Error(answer.error);
    return answer.output;
  }
}
