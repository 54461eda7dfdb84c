/**
 * Numbers the lanes (independent queues of events) of a world's event queue. First comes one lane per directed link,
 * then one per process for its timers, then one per process for the ends of its stalls, and last one lane for the
 * scenario. Recorded scheduling choices refer to lanes by these numbers.
 */
export class Lanes {
  readonly scenario: number;
  readonly #processes: number;
  readonly #links: number;

  constructor(processes: number) {
    this.#processes = processes;
    this.#links = processes ** 2;
    this.scenario = this.#links + 2 * processes;
  }

  /**
   * Returns the lane number of the directed link between two processes.
   *
   * @param from the index of the sending process
   */
  link(from: number, to: number): number {
    return from * this.#processes + to;
  }

  timers(process: number): number {
    return this.#links + process;
  }

  stalls(process: number): number {
    return this.#links + this.#processes + process;
  }
}
