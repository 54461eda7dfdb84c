/** Notices that a condition reads a field which does not exist. `state.rol === "leader"` finds no leader, and so never two. */
import { isObject } from "../../../models/kernel/index.ts";
import { didYouMean } from "../../engine/narration/nearest.ts";
import { GuardedMachine } from "../contract/guard.ts";
import { readCode } from "./syntax.ts";

export interface Process {
  readonly config?: unknown;
  readonly state: unknown;
  readonly machine?: unknown;
}

export interface MissingField {
  readonly name: string;
  /** Whether the condition looks in the process for a field that its state has. */
  readonly isOfProcess: boolean;
  readonly hint: string;
}

/** Returns a stand-in for a process of a user's machine that reports the reads of its fields and of those of its state. */
export function watchProcess<P extends Process>(process: P, onRead: (target: object, name: string) => void): P {
  const { state, machine } = process;
  if (!(machine instanceof GuardedMachine) || !isObject(state) || state.constructor !== Object) return process;
  const read = (target: object, name: string | symbol) => {
    if (typeof name === "string") onRead(target, name);
    return Reflect.get(target, name);
  };
  const watched = new Proxy(state, { get: read });
  return new Proxy(process, { get: (target, name) => (name === "state" ? watched : read(target, name)) });
}

/** Records the fields that one call of a condition reads in vain. */
export class FieldProbe {
  readonly #missing = new Map<string, MissingField>();
  #step = "";

  /** Returns a stand-in for a process of a user's machine, and any other process as it is. */
  watch<P extends Process>(process: P): P {
    const [state, machine] = [process.state as object, process.machine];
    if (machine instanceof GuardedMachine) this.#step = String(machine.subject.machine.step);
    return watchProcess(process, (target, name) => {
      const isOfProcess = target === process;
      if (!(name in target) && (!isOfProcess || name in state))
        this.#missing.set(name, { name, isOfProcess, hint: didYouMean(name, Object.keys(state)) });
    });
  }

  /**
   * Returns the missing fields, without those that only a library reads, and those that the code treats as optional.
   *
   * @param place the position of the condition, as `file:line:column`
   */
  missing(place: string | null): readonly MissingField[] {
    const code = this.#missing.size === 0 ? "" : readCode(place?.replace(/:\d+:\d+$/, "") ?? "");
    return [...this.#missing.values()].filter(({ name, isOfProcess }) => {
      const has = (text: string, after = "") => new RegExp(`\\b${name}\\b${after}`).test(text);
      if (!/^\w+$/.test(name) || name === "length" || !has(code) || has(code, "\\s*(?:\\?[?.]|[=!]==? undefined)"))
        return false;
      return isOfProcess || !(has(this.#step) || has(code, "(?:\\??:| = )"));
    });
  }
}
