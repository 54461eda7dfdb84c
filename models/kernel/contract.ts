import type { ClockReading, Input, Machine, MachineTypes, Step } from "./machine.ts";

/** A description of one violation of the machine contract. */
export interface ContractBreach {
  /** The index of the input that exposed the violation, or -1 if the boot did. */
  readonly at: number;
  readonly breach: "not deterministic" | "mutates its arguments" | "not plain data" | "differs after a JSON round trip";
  readonly detail: string;
}

/** A test case for the machine contract: the arguments of the boot, and the inputs that follow it. */
export interface ContractCase<T extends MachineTypes> {
  readonly durable: T["durable"];
  readonly config: T["config"];
  readonly clock: ClockReading;
  readonly inputs: readonly Input<T>[];
}

/**
 * Checks a machine against the contract that every machine must satisfy. The same state and input give the same step.
 * Arguments are never mutated (all of them are deep-frozen). States, effects and disks are plain data: they survive a
 * JSON round trip, and the machine behaves the same from the copy as from the original.
 *
 * @returns the first violation, or null if the machine satisfies the contract
 */
export function contractBreach<T extends MachineTypes>(
  machine: Machine<T>,
  given: ContractCase<T>,
): ContractBreach | null {
  const { durable, config, clock, inputs } = deepFreeze(given) as ContractCase<T>;
  let disk: T["durable"] = durable;
  let current: Step<T> | null = null;
  for (let at = -1; at < inputs.length; at++) {
    const state = current?.state as T["state"];
    const run = (from: T["state"], input: Input<T> | undefined): Step<T> =>
      input === undefined ? machine.boot(durable, config, { ...clock, hostBoots: 1 }) : machine.step(from, input);
    const input = at < 0 ? undefined : inputs[at];
    let step: Step<T>;
    try {
      step = run(state, input);
    } catch (error) {
      if (!isMutation(error)) throw error;
      return { at, breach: "mutates its arguments", detail: error.message };
    }
    const again = difference(step, run(state, input), "step");
    if (again !== null) return { at, breach: "not deterministic", detail: again };
    const notPlain = difference(step, roundTrip(step), "step");
    if (notPlain !== null) return { at, breach: "not plain data", detail: notPlain };
    const copied = difference(step, run(roundTrip(state), roundTrip(input)), "step");
    if (copied !== null) return { at, breach: "differs after a JSON round trip", detail: copied };
    disk = writeAll(machine, disk, step);
    const notPlainDisk = difference(disk, roundTrip(disk), "disk");
    if (notPlainDisk !== null) return { at, breach: "not plain data", detail: notPlainDisk };
    current = deepFreeze(step);
  }
  return null;
}

/** Whether an error was caused by an attempt to mutate a frozen object. */
function isMutation(error: unknown): error is TypeError {
  return (
    error instanceof TypeError &&
    /read.?only|not extensible|Cannot (delete|redefine)|not configurable/.test(error.message)
  );
}

/** Freezes a value and all that it holds. */
export function deepFreeze<T>(value: T): T {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
}

/**
 * Describes the first difference between two values, as `path: left is not right`. Returns null if they are equal. Maps
 * and sets are compared in their order, and functions by their source.
 */
export function difference(left: unknown, right: unknown, path: string, known?: EqualItems): string | null {
  return isSameTree(left, right, 0, known) ? null : differenceBelow(left, right, path, new Map());
}

/** Returns how many items of two lists, from `start` on, are known to be equal. */
export type EqualItems = (left: readonly unknown[], right: readonly unknown[], start: number) => number;

/** {@link isSameTree} gives up at this depth, which ends a cycle. */
const TREE_DEPTH_MAX = 12;

/** Whether two values are certainly equal. This builds no paths, and knows only lists and object literals. */
function isSameTree(left: unknown, right: unknown, depth: number, known?: EqualItems): boolean {
  if (Object.is(left, right)) return true;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null) return false;
  const prototype = Object.getPrototypeOf(left);
  if (depth >= TREE_DEPTH_MAX || prototype !== Object.getPrototypeOf(right)) return false;
  if (Array.isArray(left) && Array.isArray(right)) return isSameList(left, right, depth, known);
  if (prototype !== Object.prototype) return false;
  const keys = Object.keys(left);
  const others = Object.keys(right);
  if (keys.length !== others.length) return false;
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i] as keyof object;
    if (key !== others[i] || !isSameTree(left[key], right[key], depth + 1, known)) return false;
  }
  return true;
}

function isSameList(left: readonly unknown[], right: readonly unknown[], depth: number, known?: EqualItems): boolean {
  if (left.length !== right.length || !hasOnlyItems(left) || !hasOnlyItems(right)) return false;
  for (let i = 0; i < left.length; i++) {
    const count = known?.(left, right, i) ?? 0;
    if (count > 0) i += count - 1;
    else if (!isSameTree(left[i], right[i], depth + 1, known)) return false;
  }
  return true;
}

/** Whether a list certainly has neither holes nor named fields. */
function hasOnlyItems(list: readonly unknown[]): boolean {
  return !list.includes(undefined) && Object.values(list).length === list.length;
}

/** @param open the pairs of objects whose comparison has begun, so that a cycle ends */
function differenceBelow(left: unknown, right: unknown, path: string, open: Map<object, object>): string | null {
  if (Object.is(left, right)) return null;
  if (typeof left === "function" && typeof right === "function" && String(left) === String(right)) return null;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null)
    return `${path}: ${show(left)} is not ${show(right)}`;
  if (Object.getPrototypeOf(left) !== Object.getPrototypeOf(right))
    return `${path}: ${className(left)} is not ${className(right)}`;
  if (open.get(left) === right) return null;
  open.set(left, right);
  if (left instanceof Map || left instanceof Set)
    return differenceBelow([...left], [...(right as typeof left)], path, open);
  if (Object.prototype.toString.call(left) === "[object Date]")
    return differenceBelow(Number(left), Number(right), path, open);
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  for (const key of keys) {
    const inLeft = Object.hasOwn(left, key);
    if (inLeft !== Object.hasOwn(right, key)) return `${path}.${key}: only in the ${inLeft ? "first" : "second"}`;
    const found = differenceBelow(left[key as keyof object], right[key as keyof object], `${path}.${key}`, open);
    if (found !== null) return found;
  }
  return null;
}

function writeAll<T extends MachineTypes>(machine: Machine<T>, disk: T["durable"], step: Step<T>): T["durable"] {
  let written = disk;
  for (const effect of step.effects)
    if (effect.kind === "persist")
      for (const piece of machine.disk.pieces(effect.record)) written = deepFreeze(machine.disk.write(written, piece));
  return written;
}

function roundTrip<T>(value: T): T {
  return value === undefined ? value : (JSON.parse(JSON.stringify(value)) as T);
}

function className(value: object): string {
  const prototype = Object.getPrototypeOf(value) as { readonly constructor?: { readonly name?: string } } | null;
  return prototype?.constructor?.name ?? "an object without a class";
}

function show(value: unknown): string {
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return String(value);
  }
}
