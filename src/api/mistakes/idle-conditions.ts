/** Notices a condition that never gets past its search for a process, as after the renaming of an id or a role. */
import { isObject } from "../../../models/kernel/index.ts";
import { type AnyCondition, type Process, type ReadListener, withProxies } from "./proxies.ts";

/** Proxies are slow, so after the first calls of a run the watch takes samples at this interval. */
const SAMPLING_INTERVAL = 17;

/** The fields of a process that say nothing about its steps. The reads of the fields of `state` are reported one by one. */
const NAMES_OF_PROCESS = ["id", "host", "config", "state"];

/** Watches the calls of a condition in one run, until it reads a value that a step could have changed. */
export class IdleWatch implements ReadListener {
  #hasReadName = false;
  #isOver: boolean;
  #calls = 0;
  readonly #condition: AnyCondition;

  constructor(condition: AnyCondition) {
    this.#condition = condition;
    // A condition with further parameters may judge the services or the history instead.
    this.#isOver = condition.length !== 1;
  }

  /** Whether the condition has read nothing but the ids of processes and their configs. Null if it has read nothing. */
  get isIdle(): boolean | null {
    return this.#isOver ? false : this.#hasReadName || null;
  }

  /** Returns the function for the next call of the condition. */
  next(): AnyCondition {
    const isWatched = !this.#isOver && (++this.#calls < SAMPLING_INTERVAL || this.#calls % SAMPLING_INTERVAL === 0);
    return isWatched ? withProxies(this.#condition, this) : this.#condition;
  }

  onRead(process: Process, target: object, name: string): void {
    const [value, { config }] = [Reflect.get(target, name), process];
    const isConfigured = typeof value === "string" && isObject(config) && config[name] === value;
    if (target === process ? NAMES_OF_PROCESS.includes(name) : isConfigured) this.#hasReadName = true;
    else this.#isOver = true;
  }

  onUnseenRead(): void {
    this.#isOver = true;
  }
}
