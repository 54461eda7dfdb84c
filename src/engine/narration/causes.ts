import type { TraceEntry } from "../simulator/trace.ts";

/** The maximum number of events whose cause is remembered. */
const EVENTS_MAX = 500_000;

/**
 * The maximum number of events in the chain that is traced back from an event through the messages and timers that
 * caused it.
 */
const DEPTH_MAX = 8;

/**
 * Finds the event that caused another one by sending a message or setting a timer. It recognizes a message by object
 * identity, because the world delivers the object that was sent.
 */
export class CausalityTracker {
  readonly #sentIn = new WeakMap<object, number>();
  readonly #setIn = new Map<string, number>();
  readonly #causeOf = new Map<number, number>();

  take({ event, process, what }: TraceEntry): void {
    if (process === null) return;
    if (what.kind === "effect") {
      const { effect } = what;
      if (effect.kind === "send" && typeof effect.message === "object" && effect.message !== null)
        this.#sentIn.set(effect.message, event);
      else if (effect.kind === "setTimer") this.#setIn.set(`${process.id} ${effect.name}`, event);
      return;
    }
    if (what.kind !== "step") return;
    const { input } = what;
    const cause =
      input.kind === "receive"
        ? this.#sentIn.get(input.message as object)
        : input.kind === "timer"
          ? this.#setIn.get(`${process.id} ${input.name}`)
          : undefined;
    if (cause === undefined) return;
    this.#causeOf.set(event, cause);
    this.#causeOf.delete(event - EVENTS_MAX);
  }

  /** The chain of causes of an event, with the distance of each event in it. The event itself has distance 0. */
  of(event: number): ReadonlyMap<number, number> {
    const chain = new Map<number, number>();
    for (let at: number | undefined = event, depth = 0; at !== undefined && depth < DEPTH_MAX; depth++) {
      if (chain.has(at)) break;
      chain.set(at, depth);
      at = this.#causeOf.get(at);
    }
    return chain;
  }
}
