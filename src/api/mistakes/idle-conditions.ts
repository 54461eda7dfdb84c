/** Notices a condition that never gets past its search for a process, as after the renaming of an id or a role. */
import { isObject } from "../../../models/kernel/index.ts";
import { isAssertionError } from "../conditions.ts";
import { type Process, watchProcess } from "./missing-fields.ts";

/** Watches the calls of a condition in one run, until it reads a value that a step could have changed. */
export class IdleWatch {
  #hasReadName = false;
  #isOver: boolean;
  readonly #condition: (...seen: never[]) => unknown;

  constructor(condition: (...seen: never[]) => unknown) {
    this.#condition = condition;
    // A condition with further parameters may judge the services or the history instead.
    this.#isOver = condition.length !== 1;
  }

  /** Whether the condition has read nothing but the ids of processes and the names in their configs. */
  get isIdle(): boolean {
    return this.#hasReadName && !this.#isOver;
  }

  /** Returns the function to call in place of the condition. */
  watched<F>(): F {
    return (this.#isOver ? this.#condition : this.#call) as F;
  }

  readonly #call = (processes: unknown, ...rest: readonly unknown[]): unknown => {
    const condition = this.#condition as (...seen: readonly unknown[]) => unknown;
    try {
      if (Array.isArray(processes))
        return condition(
          processes.map((process) => this.#watch(process)),
          ...rest,
        );
    } catch (error) {
      if (isAssertionError(error)) throw error;
      // Some functions, such as structuredClone, refuse a stand-in. The call below repeats any other error.
    }
    this.#isOver = true;
    return condition(processes, ...rest);
  };

  #watch(process: Process): Process {
    const { config } = process;
    const watched = watchProcess(process, (target, name) => {
      const value = Reflect.get(target, name);
      const isConfigured = typeof value === "string" && isObject(config) && config[name] === value;
      if (target === process ? name === "id" : isConfigured) this.#hasReadName = true;
      else this.#isOver = true;
    });
    if (watched === process) this.#isOver = true;
    return watched;
  }
}
