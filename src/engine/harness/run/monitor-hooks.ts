/** Refuses a monitor with a hook that can have no effect. */

import type { MachineTypes } from "../../../../models/kernel/index.ts";
import type { Monitor } from "../../checkers/property.ts";
import { didYouMean } from "../../narration/nearest.ts";
import { printable } from "../../narration/text.ts";
import { ConditionError, withPlace } from "./condition-error.ts";

const HOOKS = Object.keys({
  onBoot: 0,
  onStep: 0,
  onCrash: 0,
  onRequest: 0,
  onRequestLost: 0,
  onReply: 0,
  onNote: 0,
  onSend: 0,
  onFault: 0,
  onSync: 0,
  pending: 0,
  pendingBeforeProbes: 0,
  exemptions: 0,
  mustRecover: 0,
  isWaiting: 0,
  remarks: 0,
  slowness: 0,
  doubts: 0,
  atEnd: 0,
  obligations: 0,
} satisfies Record<Exclude<keyof Monitor<MachineTypes>, "concerns" | "memory" | "pendingWithAnswers">, 0>);

/** Marks a copy of a monitor that has been checked. The copy may have the private methods of a class as fields. */
export const HAS_CHECKED_HOOKS = Symbol("has checked hooks");

const checked = new WeakSet<object>();

/**
 * Checks the first monitor of each property, and returns the monitor.
 *
 * @throws ConditionError
 */
export function checkHooks<M extends object>(property: { readonly id: string }, monitor: M): M {
  if (checked.has(property)) return monitor;
  const problem = problemOf(monitor);
  if (problem !== null) throw withPlace(new ConditionError(printable(`the monitor of ${property.id} ${problem}`)));
  checked.add(property);
  return monitor;
}

function problemOf(monitor: unknown): string | null {
  if (typeof monitor !== "object" || monitor === null || monitor instanceof Promise)
    return "is not an object with hooks, such as { onStep() {} }";
  // The fields of a class may be functions that only its methods call.
  if (Object.getPrototypeOf(monitor) !== Object.prototype || HAS_CHECKED_HOOKS in monitor) return null;
  const functions = Object.entries(monitor).filter(([, value]) => typeof value === "function");
  for (const [name, hook] of functions) {
    if (HOOKS.includes(name)) {
      if (/^Async|Generator/.test(hook.constructor.name)) return `has the hook ${name}, which must be synchronous`;
    } else if (!functions.some(([, other]) => String(other).includes(`.${name}`))) {
      const hint = didYouMean(name, HOOKS);
      if (hint !== "" || /^on[A-Z]/.test(name) || !HOOKS.some((one) => one in monitor))
        return `has the unknown hook ${name}${hint || `: expected one of ${HOOKS.join(", ")}`}`;
    }
  }
  return null;
}
