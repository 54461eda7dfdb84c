import type { Input, MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import { NameTable } from "./name-table.ts";
import type { Observer, ProcessView, System } from "./system.ts";

/**
 * A flag in the bit mask by which an observer subscribes to changes of state fields. It makes the observer receive a
 * step even if no field has changed. The other 31 bits stand for the {@link System.fields}.
 */
const ALWAYS = 1 << 31;

/** A hook of an observer, looked up once: observers have dozens of shapes, which makes method lookups slow in V8. */
interface Hook<T extends MachineTypes, Name extends "onStep" | "onSend" | "onNote"> {
  readonly observer: Observer<T>;
  readonly method: NonNullable<Observer<T>[Name]>;
  /**
   * The kinds of message or the notes that the observer has subscribed to for this hook. Undefined if it gave no list.
   */
  readonly names: readonly string[] | undefined;
}

/**
 * The observers that have an `onStep` hook, for one kind of input to a process. Each observer subscribes to some state
 * fields, and this class selects those to call from the fields that a step changed.
 */
class Audience<T extends MachineTypes> {
  readonly #hooks: readonly Hook<T, "onStep">[];
  readonly #masks: readonly number[];
  readonly #byChanged = new Map<number, readonly Hook<T, "onStep">[]>();
  /** The hooks for a step that changes no field, and for the latest other step. Most steps need no lookup in the map. */
  readonly #unchanged: readonly Hook<T, "onStep">[];
  #latest: readonly Hook<T, "onStep">[];
  #latestChanged = 0;

  /** @param masks for each hook, the bits of the state fields that its observer has subscribed to */
  constructor(hooks: readonly Hook<T, "onStep">[], masks: readonly number[]) {
    this.#hooks = hooks;
    this.#masks = masks;
    this.#unchanged = this.#select(0);
    this.#latest = this.#unchanged;
  }

  /**
   * Returns the hooks to call for a step.
   *
   * @param changed the bits of the state fields that the step has changed
   */
  of(changed: number): readonly Hook<T, "onStep">[] {
    if (changed === 0) return this.#unchanged;
    if (changed !== this.#latestChanged) {
      this.#latest = this.#byChanged.get(changed) ?? this.#select(changed);
      this.#latestChanged = changed;
    }
    return this.#latest;
  }

  /**
   * Returns the observers for steps that receive a message of this kind. Those that subscribed to the kind are called
   * even if no field changes.
   */
  receiving(kind: string): Audience<T> {
    const masks = this.#hooks.map(({ names }, i) => (names?.includes(kind) ? ALWAYS : this.#masks[i]!));
    return masks.every((mask, i) => mask === this.#masks[i]) ? this : new Audience(this.#hooks, masks);
  }

  #select(changed: number): readonly Hook<T, "onStep">[] {
    const hooks = this.#hooks.filter((_, i) => (this.#masks[i]! & (changed | ALWAYS)) !== 0);
    this.#byChanged.set(changed, hooks);
    return hooks;
  }
}

/**
 * Dispatches each event, in observer order, to the observers that have the matching hook and whose
 * {@link Observer.concerns} include the event.
 */
export class ObserverDispatch<T extends MachineTypes> {
  readonly boots: Observer<T>[] = [];
  readonly crashes: Observer<T>[] = [];
  readonly requests: Observer<T>[] = [];
  readonly requestsLost: Observer<T>[] = [];
  readonly replies: Observer<T>[] = [];
  readonly syncs: Observer<T>[] = [];
  readonly faults: Observer<T>[] = [];
  readonly #changed: System<T>["changed"];
  readonly #audience: Audience<T>;
  /** The step observers for each kind of received message. Null if no observer subscribes to received messages. */
  readonly #audiences: NameTable<Audience<T>> | null;
  readonly #sends: NameTable<readonly Hook<T, "onSend">[]>;
  readonly #notes: NameTable<readonly Hook<T, "onNote">[]>;

  constructor(system: System<T>, observers: readonly Observer<T>[]) {
    const steps: Hook<T, "onStep">[] = [];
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
      if (observer.onSync !== undefined) this.syncs.push(observer);
      if (observer.onFault !== undefined) this.faults.push(observer);
      if (onSend !== undefined) sends.push({ observer, method: onSend, names: concerns?.messages });
      if (onNote !== undefined) notes.push({ observer, method: onNote, names: concerns?.notes });
      if (onStep === undefined) continue;
      steps.push({ observer, method: onStep, names: concerns?.received });
      masks.push(maskOf(system, concerns?.changes));
    }
    this.#changed = system.changed;
    this.#audience = new Audience(steps, masks);
    this.#audiences = steps.some(({ names }) => names !== undefined)
      ? new NameTable((kind) => this.#audience.receiving(kind))
      : null;
    this.#sends = new NameTable((kind) => sends.filter(({ names }) => names?.includes(kind) ?? true));
    this.#notes = new NameTable((name) => notes.filter(({ names }) => names?.includes(name) ?? true));
  }

  /**
   * Calls `onStep` on the observers that a step concerns.
   *
   * @param received the kind of the message that the process received, or null if the input was not a message
   */
  step(process: ProcessView<T>, before: T["state"], input: Input<T>, received: string | null): void {
    const after = process.state;
    const audience = received === null || this.#audiences === null ? this.#audience : this.#audiences.get(received);
    const hooks = audience.of(this.#changed?.(before, after) ?? 0);
    for (let i = 0; i < hooks.length; i++) hooks[i]!.method.call(hooks[i]!.observer, process, before, after, input);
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
    // Always call the observer if it names a field that the system does not compare, because that field may have
    // changed.
    mask |= bit < 0 ? ALWAYS : 1 << bit;
  }
  return mask;
}
