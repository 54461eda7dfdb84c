import { isDeepStrictEqual } from "node:util";
import type { Memory } from "./memory.ts";

interface Access {
  readonly method: keyof Memory;
  readonly args: readonly unknown[];
  readonly result: unknown;
}

interface Entry {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly accesses: readonly Access[];
  readonly result: unknown;
}

/** Calls the host import `name` with the given memory and arguments. */
export type Invoke = (memory: Memory, name: string, args: readonly unknown[]) => number | bigint;

const DIFFERS = new Error("a call differs from the journal");

/**
 * Records the host calls that a program made before its snapshot was taken. A program's state depends only on the
 * answers to its calls, so the snapshot is valid for any process whose kernel gives the same answers. Replaying the
 * calls also brings that kernel up to date.
 */
export class Journal {
  readonly #entries: Entry[] = [];

  record(invoke: Invoke, memory: Memory, name: string, args: readonly unknown[]): number | bigint {
    const accesses: Access[] = [];
    const recording = intercept((method, given) => {
      const result: unknown = Reflect.apply(memory[method], memory, given);
      accesses.push({ method, args: given.map(copy), result: copy(result) });
      return result;
    });
    const result = invoke(recording, name, args);
    this.#entries.push({ name, args, accesses, result });
    return result;
  }

  /**
   * Repeats all recorded calls. Returns whether every call returned the same result and wrote the same data to memory
   * as before.
   */
  replay(invoke: Invoke): boolean {
    let [accesses, next]: [readonly Access[], number] = [[], 0];
    const memory = intercept((method, args) => {
      const access = accesses[next++];
      if (access?.method !== method || !isDeepStrictEqual(access.args, args)) throw DIFFERS;
      return access.result;
    });
    try {
      return this.#entries.every((entry) => {
        [accesses, next] = [entry.accesses, 0];
        return invoke(memory, entry.name, entry.args) === entry.result && next === accesses.length;
      });
    } catch (error) {
      if (error === DIFFERS) return false;
      throw error;
    }
  }
}

function copy(value: unknown): unknown {
  return value instanceof Uint8Array ? Buffer.from(value) : value;
}

function intercept(access: (method: keyof Memory, args: readonly unknown[]) => unknown): Memory {
  return new Proxy({} as Memory, {
    get:
      (_, method) =>
      (...args: unknown[]) =>
        access(method as keyof Memory, args),
  });
}
