/** Repeatedly calls a function that advances the cluster's time. */
export class Ticker {
  readonly #tick: () => number;
  #timer: NodeJS.Timeout | null = null;
  #isStopped = false;
  #end: { resolve(): void; reject(error: unknown): void } | null = null;

  /** @param tick advances the time, and returns the number of milliseconds until it should be called again */
  constructor(tick: () => number) {
    this.#tick = tick;
  }

  /** Starts ticking. The promise resolves when the ticker is stopped. */
  beats(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#end = { resolve, reject };
      this.#go();
    });
  }

  /** Runs the next tick at once instead of waiting for its timer. Call it when something has happened. */
  wake(): void {
    if (this.#timer === null) return;
    clearTimeout(this.#timer);
    this.#timer = null;
    setImmediate(() => this.#go());
  }

  stop(): void {
    this.#isStopped = true;
    this.wake();
  }

  #go(): void {
    if (this.#isStopped) {
      this.#end?.resolve();
      return;
    }
    try {
      const ms = this.#tick();
      if (ms === 0) setImmediate(() => this.#go());
      else
        this.#timer = setTimeout(() => {
          this.#timer = null;
          this.#go();
        }, ms);
    } catch (error) {
      this.#end?.reject(error);
    }
  }
}
