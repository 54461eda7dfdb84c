import { isDeepStrictEqual } from "node:util";
import type { GoFrame } from "../output/stack.ts";
import type { Memory } from "./memory.ts";

/** The parts of a program that the host may use while it handles a call. */
export interface Caller {
  readonly memory: Memory;
  frames(): readonly GoFrame[];
  stackDepth(): number;
}

interface Access {
  readonly method: keyof Memory;
  readonly args: readonly unknown[];
  readonly result: unknown;
}

interface Entry {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly accesses: Access[];
  result: number | bigint;
  /** The caller's stack, as far as the host has asked for it. */
  frames?: readonly GoFrame[];
  stackDepth?: number;
}

/** Calls the host import `name`. */
export type Invoke = (caller: Caller, name: string, args: readonly unknown[]) => number | bigint;

const DIFFERS = new Error("a call differs from the journal");
/** An estimate of the memory that an entry takes, without the bytes that its call transfers. */
const ENTRY_BYTES = 400;

/**
 * Records the host calls that a program makes between two pauses. A program's state depends only on the answers to its
 * calls. A journal can therefore update a kernel without running the program. It can also answer the program without
 * a kernel.
 */
export class Journal {
  /** An estimate of the memory that the journal takes. */
  bytes = 0;
  readonly #entries: Entry[] = [];

  record(invoke: Invoke, caller: Caller, name: string, args: readonly unknown[]): number | bigint {
    const entry: Entry = { name, args, accesses: [], result: 0 };
    const memory = intercept((method, given) => {
      const result: unknown = Reflect.apply(caller.memory[method], caller.memory, given);
      entry.accesses.push({ method, args: given.map(this.#copy), result: this.#copy(result) });
      return result;
    });
    const frames = () => (entry.frames ??= caller.frames());
    const stackDepth = () => (entry.stackDepth ??= caller.stackDepth());
    entry.result = invoke({ memory, frames, stackDepth }, name, args);
    this.#entries.push(entry);
    this.bytes += ENTRY_BYTES;
    return entry.result;
  }

  /**
   * Repeats all recorded calls, which brings a kernel up to date. Returns whether every call returned the same result and
   * wrote the same data to memory as before. If not, the kernel is of no further use.
   */
  replay(invoke: Invoke): boolean {
    let entry: Entry;
    let next = 0;
    const caller: Caller = {
      memory: intercept((method, args) => {
        const access = entry.accesses[next++];
        const isSame = (arg: unknown, i: number) => arg === args[i] || isDeepStrictEqual(arg, args[i]);
        return access?.method === method && access.args.every(isSame) ? access.result : throwDiffers();
      }),
      frames: () => entry.frames ?? throwDiffers(),
      stackDepth: () => entry.stackDepth ?? throwDiffers(),
    };
    try {
      for (entry of this.#entries) {
        next = 0;
        if (invoke(caller, entry.name, entry.args) !== entry.result || next !== entry.accesses.length) return false;
      }
      return true;
    } catch (error) {
      if (error === DIFFERS) return false;
      throw error;
    }
  }

  /**
   * Gives the recorded answers to a program that makes the recorded calls again. Throws if it makes other calls.
   *
   * @param run runs the program with a function that answers its calls
   */
  answer(memory: Memory, run: (call: (name: string) => number | bigint) => void): void {
    let next = 0;
    run((name) => {
      const entry = this.#entries[next++] ?? throwDiffers();
      if (entry.name !== name) throwDiffers();
      for (const { method, args } of entry.accesses) Reflect.apply(memory[method], memory, args);
      return entry.result;
    });
    if (next !== this.#entries.length) throwDiffers();
  }

  readonly #copy = (value: unknown): unknown => {
    if (!(value instanceof Uint8Array)) return value;
    this.bytes += value.length;
    return Buffer.from(value);
  };
}

function throwDiffers(): never {
  throw DIFFERS;
}

function intercept(access: (method: keyof Memory, args: readonly unknown[]) => unknown): Memory {
  return {
    uint32: (...args) => access("uint32", args) as number,
    bytes: (...args) => access("bytes", args) as Buffer,
    setUint32: (...args) => void access("setUint32", args),
    setUint64: (...args) => void access("setUint64", args),
    setBytes: (...args) => void access("setBytes", args),
    grow: (...args) => void access("grow", args),
  };
}
