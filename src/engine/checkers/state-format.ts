/**
 * The state that a built-in property reads. On any other state, it would find none of its fields and always hold, so it
 * is refused there.
 */
import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "./property.ts";

/** A process, as far as it shows what it runs. */
export interface ProcessSample {
  readonly config: unknown;
  /** Null before its first boot. */
  readonly state: unknown;
}

/** The state of one of the models. */
export interface StateFormat {
  /** The processes that have it: `a member of the Raft model`. */
  readonly owner: string;
  /** A sentence that says what to do instead. */
  readonly advice: string;
  matches(process: ProcessSample): boolean;
}

/** By monitor: a copy of a property keeps its format, and one with a monitor of the user's own has none. */
const formats = new WeakMap<object, StateFormat>();

/** Declares the state that these properties read, unless one has a format already. Returns the same list. */
export function reading<T extends MachineTypes>(
  format: StateFormat,
  properties: readonly Property<T>[],
): readonly Property<T>[] {
  for (const { monitor } of properties) if (!formats.has(monitor)) formats.set(monitor, format);
  return properties;
}

/** The state that a property reads; undefined if it is not built in. */
export function formatOf({ monitor }: { readonly monitor: object }): StateFormat | undefined {
  return formats.get(monitor);
}

/**
 * Why one of the properties cannot read any of the processes, with what to do; null if all can.
 *
 * @param processes called only if a property is built in
 */
export function unreadableReason(
  properties: readonly { readonly id: string; readonly monitor: object }[],
  processes: () => readonly ProcessSample[],
): string | null {
  let readable: StateFormat | undefined;
  for (const property of properties) {
    const format = formatOf(property);
    if (format === undefined || format === readable) continue;
    if (!processes().some((process) => format.matches(process)))
      return `the built-in property ${property.id} reads the state of ${format.owner}, and no process has such a state. ${format.advice}`;
    readable = format;
  }
  return null;
}
