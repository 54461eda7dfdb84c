import { expectedOneOf, type ValidationError } from "../../engine/harness/suite/schema.ts";
import type { Fault, FaultPointSpec } from "../../engine/simulator/faults.ts";

/** Finds names in a scenario that belong to no process and no role. */
export class NameValidator {
  readonly #known: ReadonlySet<string>;

  /** @param known ids of processes, and roles */
  constructor(known: Iterable<string>) {
    this.#known = new Set(known);
  }

  /**
   * Returns an error if `name` is neither a process nor a role, and null otherwise.
   *
   * @param self whether the name `self` is also valid; it refers to the process whose effect triggers the action
   */
  unknown(path: ValidationError["path"], name: string | undefined, self = false): ValidationError | null {
    if (name === undefined || this.#known.has(name) || (self && name === "self")) return null;
    return { path, message: expectedOneOf([...this.#known, ...(self ? ["self"] : [])], name) };
  }

  /**
   * Returns an error for the first unknown name in the fault point (`on`) of the fault or operation at `path`, or null.
   */
  unknownInPoint(path: readonly (string | number)[], on: FaultPointSpec | undefined): ValidationError | null {
    return this.unknown([...path, "on", "process"], on?.process) ?? this.unknown([...path, "on", "except"], on?.except);
  }

  /**
   * Returns an error for the first name in a scenario's faults that is neither a process nor a role such as `leader`,
   * or null if all names are valid.
   */
  unknownInFaults(faults: readonly Fault[]): ValidationError | null {
    for (const [i, fault] of faults.entries()) {
      const named: [(string | number)[], string][] = [];
      if ("target" in fault) named.push([["target"], fault.target]);
      if ("from" in fault) named.push([["from"], fault.from], [["to"], fault.to]);
      if ("order" in fault) for (const [j, name] of fault.order.entries()) named.push([["order", j], name]);
      if ("side" in fault) for (const [j, name] of fault.side.entries()) named.push([["side", j], name]);
      if ("groups" in fault)
        for (const [j, group] of fault.groups.entries())
          for (const [k, name] of group.entries()) named.push([["groups", j, k], name]);
      for (const [path, name] of named) {
        const found = this.unknown(["faults", i, ...path], name, fault.on !== undefined);
        if (found !== null) return found;
      }
      const at = this.unknownInPoint(["faults", i], fault.on);
      if (at !== null) return at;
    }
    return null;
  }

  /**
   * Returns an error for the first name in a list, such as `phases.stayDown`, that is neither a process nor a role.
   * Returns null if all names are valid.
   */
  unknownInList(path: ValidationError["path"], list: readonly string[]): ValidationError | null {
    for (const [i, name] of list.entries()) {
      const found = this.unknown([...path, i], name);
      if (found !== null) return found;
    }
    return null;
  }
}
