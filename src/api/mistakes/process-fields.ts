/** Notices that a condition takes a process for its state. `node.role === "leader"` finds no leader, and so never two. */
import { isObject } from "../../../models/kernel/index.ts";
import type { AnyCondition } from "../conditions.ts";
import { GuardedMachine } from "../contract/guard.ts";
import { isCalledByUser } from "../contract/places.ts";

/** Returns a function to call in place of a condition. It reports the fields of a state that are sought in a process. */
export function watchProcessFields(condition: AnyCondition, onMisread: (name: string) => void): AnyCondition {
  const get = (process: { readonly state: object }, name: string | symbol): unknown => {
    // Libraries of assertions look for many fields in any object.
    if (typeof name === "string" && !(name in process) && name in process.state && isCalledByUser(get)) onMisread(name);
    return Reflect.get(process, name);
  };
  return (processes, ...rest) => {
    if (!Array.isArray(processes)) return condition(processes, ...rest);
    const proxies = processes.map((one) =>
      one.machine instanceof GuardedMachine && isObject(one.state) ? new Proxy(one, { get }) : one,
    );
    return condition(proxies, ...rest);
  };
}
