// Calls to another thread that block the caller, for synchronous code that needs an asynchronous result.
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker, workerData } from "node:worker_threads";

interface Channel {
  readonly port: MessagePort;
  /**
   * A counter in shared memory of the worker thread's replies. The caller blocks on it with `Atomics.wait` until it
   * changes.
   */
  readonly replies: Int32Array;
}

/**
 * A worker thread that is called synchronously. The thread starts at the first call, and does not keep the process
 * alive.
 */
export class BlockingThread<Call, Reply> {
  readonly #script: () => string;
  #channel: Channel | null = null;

  /** @param script returns the path of a script that calls `answerCalls` */
  constructor(script: () => string) {
    this.#script = script;
  }

  /**
   * Sends a call to the thread, and blocks until the reply arrives. Returns null if there is no reply within `limitMs`,
   * and the next call then starts a new thread.
   */
  call(call: Call, limitMs = Number.POSITIVE_INFINITY): Reply | null {
    this.#channel ??= this.#start();
    const { port, replies } = this.#channel;
    const before = Atomics.load(replies, 0);
    port.postMessage(call);
    while (Atomics.load(replies, 0) === before)
      if (Atomics.wait(replies, 0, before, limitMs) === "timed-out") {
        this.#channel = null;
        return null;
      }
    return receiveMessageOnPort(port)!.message as Reply;
  }

  #start(): Channel {
    const { port1, port2: port } = new MessageChannel();
    const replies = new Int32Array(new SharedArrayBuffer(4));
    new Worker(this.#script(), { execArgv: [], workerData: { port, replies }, transferList: [port] }).unref();
    return { port: port1, replies };
  }
}

/** Serves the calls of the `BlockingThread` that has started this thread. */
export function answerCalls<Call>(answer: (call: Call) => Promise<object>): void {
  const { port, replies } = workerData as Channel;
  port.on("message", async (call: Call) => {
    port.postMessage(await answer(call));
    Atomics.add(replies, 0, 1);
    Atomics.notify(replies, 0);
  });
}
