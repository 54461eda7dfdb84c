import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Concerns } from "../simulator/system.ts";
import type { Monitor, MonitorContext } from "./property.ts";

/** Shares one value among the monitors of a run. It is made on first use, and again for each run. */
export function sharedByRun<T extends MachineTypes, S>(
  make: (context: MonitorContext<T>) => S,
): (context: MonitorContext<T>) => S {
  // Every monitor of a run is given the same array of processes.
  const byRun = new WeakMap<object, S>();
  return (context) => {
    const known = byRun.get(context.processes);
    if (known !== undefined) return known;
    const made = make(context);
    byRun.set(context.processes, made);
    return made;
  };
}

/**
 * A monitor that several properties of a run need, such as one that keeps a ledger. The first of them feeds it. The run
 * calls monitors in the order of their properties, so the others find the ledger up to date.
 */
export class SharedMonitor<T extends MachineTypes> {
  readonly #shared: Monitor<T>;
  #isFed = false;

  constructor(shared: Monitor<T>) {
    this.#shared = shared;
  }

  /** The monitor `own`, which also feeds the shared one if no other does yet. */
  with(own: Monitor<T> = {}): Monitor<T> {
    if (this.#isFed) return own;
    this.#isFed = true;
    return combineMonitors(this.#shared, own);
  }
}

type Hook = (a?: unknown, b?: unknown, c?: unknown, d?: unknown) => void;

/** A record, so that the compiler refuses it when a hook is missing. */
const HOOKS: Record<
  Exclude<keyof Monitor<MachineTypes>, "concerns" | "pending" | "exemptions" | "mustRecover" | "isWaiting" | "remarks">,
  true
> = {
  onBoot: true,
  onStep: true,
  onCrash: true,
  onRequest: true,
  onRequestLost: true,
  onReply: true,
  onNote: true,
  onSend: true,
  onFault: true,
  atEnd: true,
};
const HOOK_NAMES = Object.keys(HOOKS) as (keyof typeof HOOKS)[];

/** Two monitors as one. Each hears of whatever concerns either of them. */
export function combineMonitors<T extends MachineTypes>(first: Monitor<T>, second: Monitor<T>): Monitor<T> {
  const joined: Monitor<T> = { concerns: joinedConcerns(first, second) };
  for (const name of HOOK_NAMES) {
    const hook = inTurn(
      (first[name] as Hook | undefined)?.bind(first),
      (second[name] as Hook | undefined)?.bind(second),
    );
    if (hook !== undefined) joined[name] = hook;
  }
  // A run waits only for monitors that have this hook.
  if (first.pending !== undefined || second.pending !== undefined)
    joined.pending = () => first.pending?.() ?? second.pending?.() ?? null;
  if (first.exemptions !== undefined || second.exemptions !== undefined)
    joined.exemptions = () => [...(first.exemptions?.() ?? []), ...(second.exemptions?.() ?? [])];
  if (first.mustRecover !== undefined || second.mustRecover !== undefined)
    joined.mustRecover = () => [...(first.mustRecover?.() ?? []), ...(second.mustRecover?.() ?? [])];
  if (first.isWaiting !== undefined || second.isWaiting !== undefined)
    joined.isWaiting = () => first.isWaiting?.() === true || second.isWaiting?.() === true;
  if (first.remarks !== undefined || second.remarks !== undefined)
    joined.remarks = () => [...(first.remarks?.() ?? []), ...(second.remarks?.() ?? [])];
  return joined;
}

function inTurn(first: Hook | undefined, second: Hook | undefined): Hook | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return (a, b, c, d) => {
    first(a, b, c, d);
    second(a, b, c, d);
  };
}

function joinedConcerns<T extends MachineTypes>(first: Monitor<T>, second: Monitor<T>): Concerns {
  const joined: { -readonly [K in keyof Concerns]: Concerns[K] } = {};
  for (const [what, hook] of [
    ["changes", "onStep"],
    ["messages", "onSend"],
    ["notes", "onNote"],
  ] as const) {
    // Without the hook, nothing concerns a monitor. With the hook and without a list, everything does.
    const lists = [first, second].map((monitor) => (monitor[hook] === undefined ? [] : monitor.concerns?.[what]));
    if (!lists.includes(undefined)) joined[what] = lists.flatMap((list) => list ?? []);
  }
  const received = [first, second].flatMap(({ concerns }) => concerns?.received ?? []);
  if (received.length > 0) joined.received = received;
  return joined;
}
