/** Divides the arguments of a condition into the data that a trial may damage, and the rest, such as ids and configs. */

import type { MachineTypes } from "../../models/kernel/index.ts";
import type { ConditionSample } from "../engine/checkers/condition-samples.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { outcomeOf, type ResultReader } from "./condition-results.ts";
import type { AnyCondition } from "./conditions.ts";
import { guardOf } from "./contract/guard.ts";
import { deepCopy } from "./contract/objects.ts";

type Process = ProcessView<MachineTypes>;
type Data = Record<string, unknown>;
/** Builds an argument from the data. It reads a field of the data only when the condition does. */
type Builder = (data: Data, processesMax?: number) => unknown;

/** The meaning of an argument of a condition. */
export type ArgumentKind = "processes" | "services" | "history" | "messages" | "memory" | "view";

export interface SampledCondition {
  readonly kind: "always" | "eventually";
  readonly holds: object;
  readonly reader: ResultReader;
  readonly parameters: readonly ArgumentKind[];
}

const CHANGING_FIELDS: readonly string[] = ["state", "durable", "recovered", "incarnation"];

/** The query of a view that returns one object, or undefined if there is none. */
const LOOKUP = "get";

/** @param context has all processes of the run, including those that are down */
export function sampleOf(
  { kind, holds, parameters }: SampledCondition,
  seen: readonly unknown[],
  { processes, isExhaustive }: { readonly processes: readonly Process[]; readonly isExhaustive?: boolean },
): ConditionSample {
  // `verify` cannot judge a property once it has read any other of these fields.
  const parts = new Parts(isExhaustive === true ? ["state"] : CHANGING_FIELDS, processes);
  const builders = parameters.map((parameter, i) => parts.add(parameter, seen[i]));
  const evaluate: ConditionSample["evaluate"] = (data, { processesMax, damage } = {}) => {
    const given = builders.map((build) => build(data as Data, processesMax));
    damage?.(...given);
    return outcomeOf(() => (holds as AnyCondition)(...given), kind);
  };
  if (parameters[0] === "view") parts.recordQueries(evaluate);
  const { data, removable, memory } = parts;
  return { data, removable, memory, names: processes.map(({ id }) => id), evaluate };
}

/**
 * Returns the suffix for the names of a process's parts. It is the same for all processes that run one machine, so a
 * process never gets the fields of another machine.
 */
export function machineSuffixOf(process: Process, processes: readonly Process[]): string {
  const machineOf = (one: Process | undefined) => guardOf(one)?.member.machine;
  const machine = machineOf(processes.find(({ id }) => id === process.id));
  return machine === undefined ? "" : `@${processes.findIndex((one) => machineOf(one) === machine)}`;
}

class Parts {
  /** A key is a name, followed by `#` and a suffix that tells apart the parts of that name. */
  readonly data: Data = {};
  readonly removable: string[] = [];
  memory: unknown;
  #count = 0;
  #isRecording = false;
  readonly #processFields: readonly string[];
  readonly #processes: readonly Process[];

  /** @param processFields the fields of a process that become part of the data */
  constructor(processFields: readonly string[], processes: readonly Process[]) {
    this.#processFields = processFields;
    this.#processes = processes;
  }

  add(kind: ArgumentKind, value: unknown): Builder {
    switch (kind) {
      case "processes": {
        const builders = (value as Process[]).map((process) => this.#addProcess(process));
        return (data, processesMax) => builders.slice(0, processesMax).map((build) => build(data));
      }
      case "services": {
        const builders = Object.values(value as Process[]).map((one) => [one.id, this.#addProcess(one)] as const);
        return (data) => Object.fromEntries(builders.map(([id, build]) => [id, build(data)]));
      }
      case "history":
        // The history of a run that keeps none has only getters that throw.
        return Object.getOwnPropertyDescriptor(value, "calls")?.get
          ? () => value
          : this.#addFields({}, value as Data, ["calls", "operations"]);
      case "messages":
        return this.#addValue(kind, value);
      case "memory":
        // Only the condition writes its memory, so no bug of the system can damage it.
        this.memory = deepCopy(value);
        return () => deepCopy(this.memory);
      case "view":
        return this.#addView(value as Data);
    }
  }

  /** Calls the condition once, and adds the answers to its queries of the view to the data. */
  recordQueries(evaluate: (data: Data) => unknown): void {
    this.#isRecording = true;
    evaluate(this.data);
    this.#isRecording = false;
  }

  #addValue(name: string, value: unknown): Builder {
    const key = `${name}#${this.#count++}`;
    this.data[key] = value;
    return (data) => data[key];
  }

  #addProcess(process: Process): Builder {
    const { id, index, host, status, apart, config } = process;
    const suffix = machineSuffixOf(process, this.#processes);
    return this.#addFields({ id, index, host, status, apart, config }, process, this.#processFields, suffix);
  }

  #addFields(fixed: object, source: object, names: readonly string[], suffix = ""): Builder {
    const fields = names.map((name) => [name, this.#addValue(name + suffix, Reflect.get(source, name))] as const);
    return (data) => withLazyFields({ ...fixed }, fields, data);
  }

  /** A view has queries, lists of processes, and plain data. A query that was not recorded sees the end of the run. */
  #addView(view: Data): Builder {
    const ordinal = this.#count++;
    const members = Object.entries(view).map(([name, member]): readonly [string, Builder] => {
      if (Array.isArray(member)) return [name, this.add("processes", member)];
      if (typeof member !== "function") return [name, this.#addValue(name, member)];
      const query = (data: Data, given: readonly unknown[]) => {
        const key = `${name} ${given[0]}#${ordinal} ${JSON.stringify(given)}`;
        if (this.#isRecording) data[key] = member(...given);
        if (this.#isRecording && name === LOOKUP) this.removable.push(key);
        return key in data ? data[key] : member(...given);
      };
      return [
        name,
        (data) =>
          (...given: unknown[]) =>
            query(data, given),
      ];
    });
    return (data, processesMax) => withLazyFields({}, members, data, processesMax);
  }
}

/** Adds fields that are built when they are read. A user's function `damage` may assign them. */
function withLazyFields(
  built: object,
  fields: readonly (readonly [string, Builder])[],
  data: Data,
  processesMax?: number,
): object {
  for (const [name, build] of fields)
    Object.defineProperty(built, name, {
      get: () => build(data, processesMax),
      set: (value) => Object.defineProperty(built, name, { value }),
      enumerable: true,
      configurable: true,
    });
  return built;
}
