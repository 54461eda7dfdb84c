import type { Writable } from "node:stream";
import { type Callback, type Members, nothing } from "./host.ts";
import type { Runtime } from "./process.ts";

/**
 * Creates a substitute for the thread-stream package, through which pino runs each transport in a worker thread. The
 * substitute runs the transport in the process itself.
 */
export function createTransports({ requireModule }: Runtime, importFile: (url: string) => Promise<object>): Members {
  const EventEmitter = requireModule("events");
  /** The last configuration message that pino sent to a transport, with its levels and keys. */
  let config: unknown;

  class ThreadStream extends EventEmitter {
    ready = false;
    closed = false;
    destroyed = false;
    writable = true;
    #destination: Writable | null = null;
    /** The log output that was written before the transport was ready. */
    #early = "";

    constructor({ filename, workerData }: { filename: string; workerData?: unknown }) {
      super();
      this.on("message", (message) => {
        config = message;
      });
      this.#start(filename, workerData).catch((error) => this.emit("error", error));
    }

    async #start(filename: string, workerData: unknown): Promise<void> {
      let build: unknown = await importFile(filename);
      while (typeof build === "object") build = (build as Members).default;
      const destination = (await (build as Callback)(workerData)) as Writable;
      destination.on("error", (error) => this.emit("error", error));
      destination.on("close", () => {
        this.closed = this.destroyed = true;
        this.emit("close");
      });
      this.#destination = destination;
      if (this.#early !== "") destination.write(this.#early);
      if (!this.writable) destination.end();
      this.ready = true;
      this.emit("ready");
    }

    write(text: string): boolean {
      if (this.#destination === null) this.#early += text;
      else if (this.writable) this.#destination.write(text);
      return true;
    }

    end(): void {
      if (this.writable) this.#destination?.end();
      this.writable = false;
    }

    flush(done: () => void = nothing): void {
      if (this.ready) setImmediate(done);
      else this.once("ready", done);
    }

    flushSync() {}
    ref() {}
    unref() {}
  }

  /** The stand-in for `worker_threads` that a transport sees, as if it ran in its own thread. */
  const workerThreads = {
    workerData: { workerData: { pinoWillSendConfig: true } },
    parentPort: { on: (_name: string, take: Callback) => queueMicrotask(() => config && take(config)), off: nothing },
  };

  return { ThreadStream, workerThreads };
}
