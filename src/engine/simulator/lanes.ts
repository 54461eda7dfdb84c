/**
 * The lanes on the agenda of a world: one for each directed link, then one for the timers of each process, then one for
 * the ends of its stalls, and the last one for the scenario. Recorded choices name lanes by these numbers.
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

  /** @param from the index of the process that sends */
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
