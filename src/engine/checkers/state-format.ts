/**
 * Records which format of process state each built-in property reads. On any other format, the property would find none
 * of its fields and pass vacuously, so using it there is an error.
 */

/** The parts of a process that reveal which model it runs. */
export interface ProcessSample {
  readonly config: unknown;
  /** The state of the process, or null before its first boot. */
  readonly state: unknown;
}

/** Describes and recognizes the process state of one of the built-in models. */
export interface StateFormat {
  /** A phrase for error messages that names the processes with this state, such as `a member of the Raft model`. */
  readonly owner: string;
  /** A sentence for error messages that tells the user what to do if no process has this state. */
  readonly advice: string;
  matches(process: ProcessSample): boolean;
}

/**
 * The state format of each built-in property, keyed by its `monitor` function. A copy of a property therefore keeps its
 * format, unless the user replaces the monitor.
 */
const formats = new WeakMap<object, StateFormat>();

/**
 * Registers `format` as the state format that these properties read, except for those that already have one. Returns
 * the same list.
 */
export function reading<P extends { readonly monitor: object }>(
  format: StateFormat,
  properties: readonly P[],
): readonly P[] {
  for (const { monitor } of properties) if (!formats.has(monitor)) formats.set(monitor, format);
  return properties;
}

/** Returns the state format that a property reads, or undefined if the property is not built in. */
export function formatOf({ monitor }: { readonly monitor: object }): StateFormat | undefined {
  return formats.get(monitor);
}

/**
 * Returns an error message with advice if some property needs a state format that none of the processes has. Otherwise
 * returns null.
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
