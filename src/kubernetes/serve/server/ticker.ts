/** Lets the cluster's time pass, again and again. */
export class Ticker {
  readonly #tick: () => number;
  #timer: NodeJS.Timeout | null = null;
  #isStopped = false;
  #end: { resolve(): void; reject(error: unknown): void } | null = null;

  /** @param tick returns after how many milliseconds it wants to be called again */
  constructor(tick: () => number) {
    this.#tick = tick;
  }

  /** Ticks until it is stopped. */
  beats(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#end = { resolve, reject };
      this.#go();
    });
  }

  /** Something has happened, so there is no reason to wait. */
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
