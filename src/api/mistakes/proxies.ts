/** Lets a condition read the processes of a user's machine through proxies, which report each field that it reads. */
import { isObject } from "../../../models/kernel/index.ts";
import { GuardedMachine } from "../contract/guard.ts";

export interface Process {
  readonly id: string;
  readonly host: string;
  readonly config: unknown;
  readonly state: unknown;
  readonly machine?: unknown;
}

export type AnyCondition = (...seen: readonly unknown[]) => unknown;

export interface ReadListener {
  /** @param target the process or its state */
  onRead(process: Process, target: object, name: string): void;
  /** Called if the condition may learn something without reading a field through a proxy. */
  onUnseenRead?(): void;
}

/** Returns a function to call in place of a condition. */
export function withProxies(condition: AnyCondition, listener: ReadListener): AnyCondition {
  return (processes, ...rest) => {
    try {
      const proxies = Array.isArray(processes) && processes.map((process) => proxyFor(process, listener));
      if (proxies) return condition(proxies, ...rest);
    } catch (error) {
      // structuredClone and v8.serialize refuse a proxy.
      if (!/could not be cloned/.test(String(error))) throw error;
    }
    listener.onUnseenRead?.();
    return condition(processes, ...rest);
  };
}

function proxyFor(process: Process, listener: ReadListener): Process {
  const { state, machine } = process;
  const unseen = <T>(value: T): T => {
    listener.onUnseenRead?.();
    return value;
  };
  if (!(machine instanceof GuardedMachine) || !isObject(state) || Object.getPrototypeOf(state) !== Object.prototype)
    return unseen(process);
  const get = (target: object, name: string | symbol) => {
    if (typeof name === "string") listener.onRead(process, target, name);
    return Reflect.get(target, name);
  };
  const watched = new Proxy(state, {
    get,
    has: (target, name) => unseen(name in target),
    ownKeys: (target) => unseen(Reflect.ownKeys(target)),
    getOwnPropertyDescriptor: (target, name) => unseen(Reflect.getOwnPropertyDescriptor(target, name)),
  });
  return new Proxy(process, {
    get: (target, name) => {
      const value = get(target, name);
      return name === "state" ? watched : value;
    },
  });
}
