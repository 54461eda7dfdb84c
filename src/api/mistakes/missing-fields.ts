/** Notices that a condition reads a field which does not exist. `state.rol === "leader"` finds no leader, and so never two. */

import { didYouMean } from "../../engine/narration/nearest.ts";
import { GuardedMachine } from "../contract/guard.ts";
import { definitionOf } from "../contract/processes.ts";
import type { Process, ReadListener } from "./proxies.ts";
import { readCode } from "./syntax.ts";

export interface MissingField {
  readonly name: string;
  /** Whether the condition looks in the process for a field that its state has. */
  readonly isOfProcess: boolean;
  readonly hint: string;
}

/** Records the fields that one call of a condition reads in vain. */
export class FieldProbe implements ReadListener {
  readonly #missing = new Map<string, MissingField>();
  #step = "";

  onRead(process: Process, target: object, name: string): void {
    const [state, isOfProcess] = [process.state as object, target === process];
    if (name in target || (isOfProcess && !(name in state))) return;
    // The handlers of `defineMachine` cannot add a field.
    if (process.machine instanceof GuardedMachine && this.#missing.size === 0)
      for (const { machine } of process.machine.subject.members.values())
        if (definitionOf(machine) === undefined) this.#step += `${machine.step}\n`;
    this.#missing.set(name, { name, isOfProcess, hint: didYouMean(name, Object.keys(state)) });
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
