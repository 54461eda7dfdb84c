import type { Draft, MachineTypes } from "../../../models/kernel/index.ts";
import type { Concerns, Observer } from "../simulator/system.ts";
import { joinCounts } from "./obligations.ts";
import { type Monitor, type MonitorContext, obligationsOf } from "./property.ts";

/** Returns a getter for a value that all monitors of a run share. The value is created on first use in each run. */
export function sharedByRun<T extends MachineTypes, S>(
  make: (context: MonitorContext<T>) => S,
): (context: MonitorContext<T>) => S {
  const get = (context: MonitorContext<T>): S => {
    const values = sharedValuesOf(context.processes);
    const known = values.get(get) as S | undefined;
    if (known !== undefined) return known;
    const made = make(context);
    values.set(get, made);
    return made;
  };
  return get;
}

const SHARED_VALUES = Symbol("values that the monitors of a run share");

/**
 * Returns the shared values of a run by their getters. They are stored on the array of processes, because all monitors
 * of a run get the same array. A WeakMap would keep every finished run alive until the next full garbage collection:
 * V8 treats its values as roots when it collects the young generation, and these values refer to their key.
 */
function sharedValuesOf(processes: object & { readonly [SHARED_VALUES]?: Map<object, unknown> }): Map<object, unknown> {
  if (processes[SHARED_VALUES] === undefined) Object.defineProperty(processes, SHARED_VALUES, { value: new Map() });
  return processes[SHARED_VALUES]!;
}

/**
 * Wraps a monitor that several properties of a run depend on, such as one that keeps a record of the stored objects.
 * Only the first of these properties forwards events to it. The run calls monitors in the order of their properties, so
 * the later ones see the record up to date.
 */
export class SharedMonitor<T extends MachineTypes> {
  readonly #shared: Monitor<T>;
  #isFed = false;

  constructor(shared: Monitor<T>) {
    this.#shared = shared;
  }

  /**
   * Returns the monitor `own`. On the first call, the returned monitor also forwards its events to the shared monitor.
   */
  with(own: Monitor<T> = {}): Monitor<T> {
    if (this.#isFed) return own;
    this.#isFed = true;
    return combineMonitors(this.#shared, own);
  }
}

type Hook = (a?: unknown, b?: unknown, c?: unknown, d?: unknown) => void;
type HookName = Exclude<keyof Observer<MachineTypes>, "concerns"> | "atEnd";

/** The names of all event hooks of a monitor. Declared as a record so that a missing hook is a compile error. */
const HOOKS: Record<HookName, true> = {
  onBoot: true,
  onStep: true,
  onCrash: true,
  onRequest: true,
  onRequestLost: true,
  onReply: true,
  onNote: true,
  onSend: true,
  onFault: true,
  onSync: true,
  atEnd: true,
};
const HOOK_NAMES = Object.keys(HOOKS) as HookName[];

/** Combines two monitors into one. Both receive every event that either of them subscribes to. */
export function combineMonitors<T extends MachineTypes>(first: Monitor<T>, second: Monitor<T>): Monitor<T> {
  const joined: Monitor<T> = { concerns: joinedConcerns(first, second) };
  for (const name of HOOK_NAMES) {
    const hook = inTurn(
      (first[name] as Hook | undefined)?.bind(first),
      (second[name] as Hook | undefined)?.bind(second),
    );
    if (hook !== undefined) joined[name] = hook;
  }
  const queries: Required<Omit<Monitor<T>, HookName | "concerns" | "memory" | "slowness" | "doubts">> = {
    pending: () => first.pending?.() ?? second.pending?.() ?? null,
    pendingBeforeProbes: () => first.pendingBeforeProbes?.() ?? second.pendingBeforeProbes?.() ?? null,
    pendingWithAnswers: () => first.pendingWithAnswers?.() ?? second.pendingWithAnswers?.() ?? null,
    exemptions: () => [...(first.exemptions?.() ?? []), ...(second.exemptions?.() ?? [])],
    mustRecover: () => [...(first.mustRecover?.() ?? []), ...(second.mustRecover?.() ?? [])],
    isWaiting: () => first.isWaiting?.() === true || second.isWaiting?.() === true,
    obligations: () => joinCounts([obligationsOf(first), obligationsOf(second)]),
    remarks: () => [...(first.remarks?.() ?? []), ...(second.remarks?.() ?? [])],
  };
  // Define `pending` only if one of the monitors has it, because a run waits for every monitor with this hook.
  return withHooks(joined, queries, (name) => first[name] !== undefined || second[name] !== undefined);
}

/**
 * Copies the wanted hooks to a monitor, and returns that monitor. Use this instead of `monitor.hook = () => ...`: V8
 * allocates such a function in the old generation, where it keeps its whole run alive until a full garbage collection.
 */
export function withHooks<T extends MachineTypes>(
  monitor: Monitor<T>,
  hooks: Monitor<T>,
  isWanted: (name: keyof Monitor<T>) => boolean,
): Monitor<T> {
  for (const name of Object.keys(hooks) as (keyof Monitor<T>)[])
    if (isWanted(name)) (monitor as Record<string, unknown>)[name] = hooks[name];
  return monitor;
}

function inTurn(first: Hook | undefined, second: Hook | undefined): Hook | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return (a, b, c, d) => {
    first(a, b, c, d);
    second(a, b, c, d);
  };
}

function joinedConcerns<T extends MachineTypes>(first: Monitor<T>, second: Monitor<T>): Concerns {
  const joined: Draft<Concerns> = {};
  for (const [what, hook] of [
    ["changes", "onStep"],
    ["messages", "onSend"],
    ["notes", "onNote"],
  ] as const) {
    // A monitor without the hook subscribes to no events. A monitor with the hook but no `concerns` list subscribes to
    // all of them.
    const lists = [first, second].map((monitor) => (monitor[hook] === undefined ? [] : monitor.concerns?.[what]));
    if (!lists.includes(undefined)) joined[what] = lists.flatMap((list) => list ?? []);
  }
  const received = [first, second].flatMap(({ concerns }) => concerns?.received ?? []);
  if (received.length > 0) joined.received = received;
  return joined;
}
