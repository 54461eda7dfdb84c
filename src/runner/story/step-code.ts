/** Repeats a step or a boot of a machine, and finds the source lines that added its effects and changed its state. */
import { type Machine, type MachineTypes, type Step, Turn } from "../../../models/kernel/index.ts";
import { isProgramConfig } from "../../engine/harness/suite/sandbox.ts";
import type { TracedStep } from "../../engine/narration/causes.ts";
import type { Frame } from "../../engine/narration/frames.ts";
import { captureStack, framesOf } from "./stacks.ts";

/** The stacks of a step, each with its innermost frame first. A stack is empty if it is not known. */
export interface StepCode {
  /** The stack that added an effect, by the effect's position. */
  ofEffect(position: number): readonly Frame[];
  /** The stacks that assigned fields of a user's state. */
  ofChanges(): readonly (readonly Frame[])[];
  /** The last of those stacks that assigned a part of this path, such as `log` of `log.entries`, or else of any path. */
  ofChange(path: string | undefined): readonly Frame[];
  /** The last stack that read the state or the input of a user's machine. A step that does nothing decided so there. */
  ofLastRead(): readonly Frame[];
}

/** A user's machine, whose guard can repeat a step. */
interface Guarded {
  repeat(
    name: "step" | "boot",
    given: readonly unknown[],
    watch: (value: unknown) => unknown,
  ): Step<MachineTypes> | null;
}

const EFFECT_KINDS: ReadonlySet<unknown> = new Set(["send", "persist", "setTimer", "cancelTimer", "reply", "note"]);
const CHANGING_METHODS: ReadonlySet<unknown> = new Set(["set", "add", "delete", "clear"]);

/** The maximum number of reads and of assignments in one step whose stacks are captured. */
const READS_MAX = 5000;
const CHANGES_MAX = 40;

/**
 * Repeats a step. Returns null if that is not possible.
 *
 * @param watcher observes the arguments of a user's machine
 */
export function repeatStep({ process, given }: TracedStep, watcher?: Watcher): Step<MachineTypes> | null {
  const { machine } = process as { readonly machine?: Machine<MachineTypes> & Partial<Guarded> };
  if (given === null || machine === undefined || isProgramConfig(process.config)) return null;
  const [name, values] =
    "input" in given
      ? (["step", [given.before, given.input]] as const)
      : (["boot", [given.durable, process.config, given.reading]] as const);
  try {
    if (machine.repeat === undefined) return Reflect.apply(machine[name], machine, values);
    if (watcher === undefined) return machine.repeat(name, values, (value) => value);
    const turn = turnPrototypeOf(machine, () => machine.repeat!(name, values, (value) => value));
    return watcher.withTurns(turn, () => machine.repeat!(name, values, (value) => watcher.watch(value)));
  } catch {
    // The machine of a custom suite may not be pure.
    return null;
  }
}

const turnPrototypes = new WeakMap<object, object>();

/**
 * Returns the prototype of the `Turn` that a machine's step creates. A machine in another package of a workspace may
 * import that class from another copy of seatrial, so this runs the step and observes the assignment of `state`.
 */
function turnPrototypeOf(machine: object, step: () => unknown): object {
  if (turnPrototypes.has(machine)) return turnPrototypes.get(machine)!;
  Reflect.defineProperty(Object.prototype, "state", {
    configurable: true,
    set(this: Partial<Turn<MachineTypes>>, value) {
      Object.defineProperty(this, "state", { value, configurable: true, enumerable: true, writable: true });
      const prototype = Object.getPrototypeOf(this);
      if (Array.isArray(this.effects) && typeof prototype.end === "function")
        turnPrototypes.set(machine, this instanceof Turn ? Turn.prototype : prototype);
    },
  });
  try {
    step();
  } catch {
    // A step that tests `"state" in value` takes another course here. Its next repetition does not.
  } finally {
    Reflect.deleteProperty(Object.prototype, "state");
  }
  return turnPrototypes.get(machine) ?? Turn.prototype;
}

/** Returns the code of a step, or null if the step cannot be repeated. */
export function codeOfStep(step: TracedStep): StepCode | null {
  const { effects } = step;
  const watcher = new Watcher();
  const { result, added } = withEffectStacks(() => repeatStep(step, watcher));
  if (result === null) return null;
  const ofLastRead = () => framesOf(watcher.lastRead);
  return {
    ofEffect(position) {
      const effect = result.effects[position];
      // While a sync hangs, a process carries out the effects of several steps together.
      if (effect === undefined || effect.kind !== effects[position]?.kind) return [];
      return added.has(effect) ? framesOf(added.get(effect)) : ofLastRead();
    },
    ofChanges: () =>
      watcher.changes.length > 0 ? watcher.changes.map(({ stack }) => framesOf(stack)) : [ofLastRead()],
    ofChange(path) {
      const { changes } = watcher;
      const named = path?.split(".").map((part) => changes.findLast(({ key }) => key === part));
      const change = named?.findLast((one) => one !== undefined) ?? changes.at(-1);
      return change === undefined ? ofLastRead() : framesOf(change.stack);
    },
    ofLastRead,
  };
}

/** Runs a step, and captures the stack at which it first appends each effect to any list. */
function withEffectStacks(step: () => Step<MachineTypes> | null) {
  const added = new Map<unknown, Error>();
  const { push } = Array.prototype;
  Array.prototype.push = function (...items) {
    for (const item of items) if (EFFECT_KINDS.has(item?.kind) && !added.has(item)) added.set(item, captureStack());
    return push.apply(this, items);
  };
  try {
    return { result: step(), added };
  } finally {
    Array.prototype.push = push;
  }
}

/** Wraps the arguments of a step in proxies, which capture the stacks of reads and assignments. */
class Watcher {
  readonly changes: { readonly key: unknown; readonly stack: Error }[] = [];
  lastRead: Error | undefined;
  readonly #proxies = new Map<unknown, object>();
  #reads = 0;
  #isWatching = false;

  watch(value: unknown): unknown {
    if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
    const isCollection = value instanceof Map || value instanceof Set;
    if (!isCollection && (value instanceof Date || ArrayBuffer.isView(value))) return value;
    const known = this.#proxies.get(value);
    if (known !== undefined) return known;
    const proxy = new Proxy(value, {
      get: (target, key, receiver) => {
        if (this.#isWatching && typeof key === "string" && this.#reads++ < READS_MAX) this.lastRead = captureStack();
        const field: unknown = Reflect.get(target, key, isCollection ? target : receiver);
        if (!isCollection || typeof field !== "function" || key === "constructor") return this.watch(field);
        if (CHANGING_METHODS.has(key)) this.#change();
        return (...given: unknown[]) => {
          const result: unknown = field.apply(target, given);
          return key === "get" ? this.watch(result) : result;
        };
      },
      set: (target, key, field) => {
        const old: unknown = Reflect.get(target, key);
        if (old !== field && (field === undefined || this.#proxies.get(old) !== field)) this.#change(key);
        return Reflect.set(target, key, field);
      },
      deleteProperty: (target, key) => {
        this.#change(key);
        return Reflect.deleteProperty(target, key);
      },
    });
    this.#proxies.set(value, proxy).set(proxy, proxy);
    return proxy;
  }

  /** Runs a step, and also watches the copy of the state that it gives to a `Turn`. */
  withTurns<Result>(prototype: object, step: () => Result): Result {
    const watch = (state: unknown) => this.watch(state);
    const change = () => this.#change();
    Object.defineProperty(prototype, "state", {
      configurable: true,
      set(first) {
        let state = watch(first);
        const set = (next: unknown) => {
          if (watch(next) !== state) change();
          state = watch(next);
        };
        Object.defineProperty(this, "state", { get: () => state, set, enumerable: true });
      },
    });
    // After a handler, `defineMachine` ends the turn and compares the fields. Those reads are not the user's.
    const { end } = prototype as Turn<MachineTypes>;
    const stop = () => (this.#isWatching = false);
    Reflect.set(prototype, "end", function (this: Turn<MachineTypes>) {
      if ("save" in this && "peers" in this) stop();
      return end.call(this);
    });
    this.#isWatching = true;
    try {
      return step();
    } finally {
      this.#isWatching = false;
      Reflect.deleteProperty(prototype, "state");
      Reflect.set(prototype, "end", end);
    }
  }

  #change(key?: unknown): void {
    if (this.changes.length < CHANGES_MAX) this.changes.push({ key, stack: captureStack() });
  }
}
