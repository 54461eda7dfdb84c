import type { Input, MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import { NameTable } from "./name-table.ts";
import type { Observer, ProcessView, System } from "./system.ts";

/** Beside the 31 bits of {@link System.fields}: the observer hears of a step even if no field has changed. */
const ALWAYS = 1 << 31;

/**
 * A hook of an observer. Observers have dozens of shapes, and V8 is slow to find a method in so many, so each hook is looked up
 * once.
 */
interface Hook<T extends MachineTypes, Name extends "onStep" | "onSend" | "onNote"> {
  readonly observer: Observer<T>;
  readonly method: NonNullable<Observer<T>[Name]>;
  /** The messages or notes that it has asked for. */
  readonly names: readonly string[] | undefined;
}

/** Who hears of the steps that one kind of input causes. */
interface Audience {
  /** For each `onStep`, the bits of the fields that concern it. */
  readonly masks: readonly number[];
  /** The positions of those that have {@link ALWAYS}. */
  readonly always: readonly number[];
}

/** Calls the observers that an event concerns, by their hooks and {@link Observer.concerns}, in their order. */
export class Dispatch<T extends MachineTypes> {
  readonly boots: Observer<T>[] = [];
  readonly crashes: Observer<T>[] = [];
  readonly requests: Observer<T>[] = [];
  readonly requestsLost: Observer<T>[] = [];
  readonly replies: Observer<T>[] = [];
  readonly faults: Observer<T>[] = [];
  readonly #changed: System<T>["changed"];
  readonly #steps: Hook<T, "onStep">[] = [];
  readonly #audience: Audience;
  /** By the kind of the message that was received; null: no observer asks for one. */
  readonly #audiences: NameTable<Audience> | null;
  readonly #sends: NameTable<readonly Hook<T, "onSend">[]>;
  readonly #notes: NameTable<readonly Hook<T, "onNote">[]>;

  constructor(system: System<T>, observers: readonly Observer<T>[]) {
    const sends: Hook<T, "onSend">[] = [];
    const notes: Hook<T, "onNote">[] = [];
    const masks: number[] = [];
    for (const observer of observers) {
      const { concerns, onStep, onSend, onNote } = observer;
      if (observer.onBoot !== undefined) this.boots.push(observer);
      if (observer.onCrash !== undefined) this.crashes.push(observer);
      if (observer.onRequest !== undefined) this.requests.push(observer);
      if (observer.onRequestLost !== undefined) this.requestsLost.push(observer);
      if (observer.onReply !== undefined) this.replies.push(observer);
      if (observer.onFault !== undefined) this.faults.push(observer);
      if (onSend !== undefined) sends.push({ observer, method: onSend, names: concerns?.messages });
      if (onNote !== undefined) notes.push({ observer, method: onNote, names: concerns?.notes });
      if (onStep === undefined) continue;
      this.#steps.push({ observer, method: onStep, names: concerns?.received });
      masks.push(maskOf(system, concerns?.changes));
    }
    this.#changed = system.changed;
    this.#audience = audienceOf(masks);
    this.#audiences = this.#steps.some(({ names }) => names !== undefined)
      ? new NameTable((kind) =>
          audienceOf(this.#steps.map(({ names }, i) => (names?.includes(kind) ? ALWAYS : masks[i]!))),
        )
      : null;
    this.#sends = new NameTable((kind) => sends.filter(({ names }) => names?.includes(kind) ?? true));
    this.#notes = new NameTable((name) => notes.filter(({ names }) => names?.includes(name) ?? true));
  }

  /** @param received the kind of the message that the process took; null: its input was no message */
  step(process: ProcessView<T>, before: T["state"], input: Input<T>, received: string | null): void {
    const after = process.state;
    const { masks, always } =
      received === null || this.#audiences === null ? this.#audience : this.#audiences.get(received);
    const changed = this.#changed?.(before, after) ?? 0;
    const hooks = this.#steps;
    if (changed === 0) {
      for (let i = 0; i < always.length; i++) {
        const { observer, method } = hooks[always[i]!]!;
        method.call(observer, process, before, after, input);
      }
      return;
    }
    for (let i = 0; i < masks.length; i++) {
      if ((masks[i]! & (changed | ALWAYS)) === 0) continue;
      const { observer, method } = hooks[i]!;
      method.call(observer, process, before, after, input);
    }
  }

  send(process: ProcessView<T>, to: ProcessId, message: T["message"], kind: string): void {
    const hooks = this.#sends.get(kind);
    for (let i = 0; i < hooks.length; i++) hooks[i]!.method.call(hooks[i]!.observer, process, to, message);
  }

  note(process: ProcessView<T>, name: string): void {
    const hooks = this.#notes.get(name);
    for (let i = 0; i < hooks.length; i++) hooks[i]!.method.call(hooks[i]!.observer, process, name);
  }
}

function maskOf<T extends MachineTypes>(
  { fields, changed }: System<T>,
  changes: readonly string[] | undefined,
): number {
  if (changes === undefined || fields === undefined || changed === undefined) return ALWAYS;
  let mask = 0;
  for (const field of changes) {
    const bit = fields.indexOf(field);
    // A field that the system does not compare may have changed.
    mask |= bit < 0 ? ALWAYS : 1 << bit;
  }
  return mask;
}

function audienceOf(masks: readonly number[]): Audience {
  const always: number[] = [];
  for (let i = 0; i < masks.length; i++) if ((masks[i]! & ALWAYS) !== 0) always.push(i);
  return { masks, always };
}
