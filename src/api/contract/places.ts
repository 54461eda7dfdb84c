/** Finds lines of the user's code, and describes the calls of a machine for messages. */

import { type Input, type MachineTypes, StepEffects } from "../../../models/kernel/index.ts";
import { ContractError, withPlace } from "../../engine/harness/run/condition-error.ts";
import { truncate } from "../../engine/narration/text.ts";

export type FunctionName = "boot" | "step" | "disk.write" | "disk.pieces" | "disk.file";

/** The arguments of a call. Those that the function does not take are undefined. */
export type Arguments = readonly [unknown, unknown, unknown];

const OWN_FRAME =
  /api[\\/](?:contract|machines)[\\/][\w-]+\.[jt]s:|api[\\/]define-machine\.[jt]s:|kernel[\\/]turn\.[jt]s:/;
const GUARD_FRAME = /api[\\/]contract[\\/]guard\.[jt]s:/;
const LIBRARY_FRAME = /^node:|[\\/]node_modules[\\/]/;
const VALUE_LENGTH_MAX = 200;

/** Returns the positions in a stack that belong to the machine, the innermost first, as `file:line:column`. */
function framesOf(stack: unknown): readonly string[] {
  const all = [...String(stack).matchAll(/^\s+at (?:.*? \()?(.+:\d+:\d+)\)?$/gm)].map(([, frame]) => frame!);
  const guard = all.findIndex((frame) => GUARD_FRAME.test(frame));
  return all.slice(0, guard < 0 ? all.length : guard).filter((frame) => !OWN_FRAME.test(frame));
}

/** Returns the innermost position of the user's code in a stack, relative to the working directory. */
export function placeIn(stack: unknown): string | null {
  const frames = framesOf(stack).filter((frame) => !frame.startsWith("node:"));
  const frame = frames.find((one) => !LIBRARY_FRAME.test(one)) ?? frames[0];
  if (frame === undefined) return null;
  const plain = frame.replace(/\?[^:]*/, "");
  const path = plain.startsWith("file://") ? decodeURIComponent(plain.slice("file://".length)) : plain;
  const folder = String(globalThis.process?.cwd?.());
  return path.startsWith(`${folder}/`) || path.startsWith(`${folder}\\`) ? path.slice(folder.length + 1) : path;
}

/** Returns the position of the user's code that is running. */
export function currentPlace(): string | null {
  return placeIn(new Error().stack);
}

/** Returns the position of the user's code that has called a running function. */
export function placeOfCall(called: (...given: never[]) => unknown): string | null {
  const trace: { stack?: string } = {};
  Error.captureStackTrace?.(trace, called);
  return placeIn(trace.stack);
}

/** Whether the running trap was called by the user's own code, and not by a library or by Node. */
export function isCalledByUser(trap?: (...given: never[]) => unknown): boolean {
  const trace = new Error();
  if (trap !== undefined) Error.captureStackTrace?.(trace, trap);
  const [caller] = framesOf(trace.stack);
  return caller !== undefined && !LIBRARY_FRAME.test(caller);
}

/**
 * Repeats a call to find a line for a message: the line that adds an effect to a `Turn`, or else the last line that
 * reads an argument.
 *
 * @param effect the position of the effect among those of the step
 */
export function locate(call: (given: Arguments) => void, given: Arguments, effect = -1): string | null {
  let ofEffect: string | null = null;
  let ofRead: string | null = null;
  type Method = (this: StepEffects<MachineTypes>, ...values: unknown[]) => void;
  const methods = StepEffects.prototype as unknown as Record<string, Method>;
  const originals = Object.getOwnPropertyNames(methods)
    .filter((name) => name !== "constructor")
    .map((name) => [name, methods[name]!] as const);
  for (const [name, original] of originals)
    methods[name] = function (...values) {
      if (this.effects.length === effect) ofEffect = currentPlace();
      original.apply(this, values);
    };
  const get = (target: object, key: PropertyKey): unknown => {
    ofRead = currentPlace() ?? ofRead;
    return Reflect.get(target, key);
  };
  const watch = (value: unknown) =>
    value?.constructor === Object || Array.isArray(value) ? new Proxy(value as object, { get }) : value;
  try {
    call([watch(given[0]), watch(given[1]), watch(given[2])]);
  } finally {
    for (const [name, original] of originals) methods[name] = original;
  }
  return ofEffect ?? ofRead;
}

/** Describes a call, such as `the step of a for the timer "retry"`. */
export function describeCall(process: string, name: FunctionName, [first, second]: Arguments): string {
  if (name === "boot") return `the boot of ${process}`;
  if (name !== "step") return `${name} of ${process} for the record ${show(name === "disk.write" ? second : first)}`;
  const input = second as Input<MachineTypes>;
  const step = `the step of ${process} for the`;
  if (input.kind === "timer") return `${step} timer ${show(input.name)}`;
  if (input.kind === "request") return `${step} request ${show(input.body)}`;
  return `${step} message ${show(input.message)} from ${input.from}`;
}

/** Formats any value in one short line. */
export function show(value: unknown): string {
  if (typeof value === "number" || typeof value === "bigint") return String(value);
  try {
    return truncate(JSON.stringify(value) ?? String(value), VALUE_LENGTH_MAX);
  } catch {
    return "(a value that JSON cannot hold)";
  }
}

/** Creates the error for a breach of the contract. Its stack has only the user's line, which reports append. */
export function contractError(message: string, place: string | null): ContractError {
  return withPlace(new ContractError(message), place);
}
