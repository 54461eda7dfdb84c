/** Repeatedly calls a function that advances the cluster's time. */
export class Ticker {
  readonly #tick: () => number;
  #isStopped = false;
  /** Ends the current pause early. */
  #endPause: (() => void) | null = null;

  /** @param tick advances the time, and returns the number of milliseconds until it should be called again */
  constructor(tick: () => number) {
    this.#tick = tick;
  }

  /** Starts ticking. The promise resolves when the ticker is stopped. */
  async beats(): Promise<void> {
    while (!this.#isStopped) await this.#pause(this.#tick());
  }

  /** Runs the next tick at once instead of waiting for its timer. Call it when something has happened. */
  wake(): void {
    this.#endPause?.();
    this.#endPause = null;
  }

  stop(): void {
    this.#isStopped = true;
    this.wake();
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (ms === 0) {
        setImmediate(resolve);
        return;
      }
      const timer = setTimeout(resolve, ms);
      this.#endPause = () => {
        clearTimeout(timer);
        setImmediate(resolve);
      };
    });
  }
}
